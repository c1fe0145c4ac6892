// The pods that wait for a node, each with the scheduler's reason.
import { h, setProse, setText, sync } from './dom.js';
import { plural } from './format.js';

export class Unscheduled {
  constructor(diagram) {
    this.diagram = diagram;
    this.title = h('h2');
    this.list = h('ul');
    this.more = h('button', { type: 'button', class: 'link', onclick: () => diagram.openList('pods', 'node:') });
    this.root = h('section', { class: 'layer pending', 'aria-label': 'Pods without a node', hidden: true }, this.title, this.list, this.more);
  }

  show(objects) {
    const pods = objects?.unscheduled ?? [];
    this.root.hidden = pods.length === 0;
    if (this.root.hidden) return;
    const rest = objects.unscheduledCount - pods.length;
    setText(this.title, `${plural(objects.unscheduledCount, 'pod')} not scheduled yet`);
    sync(this.list, pods, pod => `${pod.namespace}/${pod.name}`, pod => this.create(pod), (item, pod) => setProse(item.lastChild, pod.reason ?? ''));
    setText(this.more, `and ${plural(rest, 'more pod')}`);
    this.more.hidden = rest === 0;
  }

  create(pod) {
    return h('li', {}, h('span', {}, this.diagram.createPod(pod), h('small', {}, pod.namespace)), h('span', { class: 'why' }));
  }
}
