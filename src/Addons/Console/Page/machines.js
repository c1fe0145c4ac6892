// A cluster of several machines: a column for each, with its pods above and its member of the store below.
import { h, set, setProse, setText, sync } from './dom.js';

/** The rows of a column below its pods, with the kinds of process in each. */
const ROWS = {
  agents: ['kubelet', 'containerd', 'proxy', 'agent', 'resolver', 'console'],
  controllers: ['scheduler', 'controllerManager', 'cloudControllerManager'],
  balancer: ['loadBalancer'],
  server: ['apiServer'],
  store: ['store'],
};

export class Machines {
  constructor(root, diagram) {
    this.root = root;
    this.diagram = diagram;
  }

  show(view, objects, history) {
    sync(this.root, view.machines, m => m.name, m => this.create(m), (card, machine) => {
      const { about, failure, rows } = card.parts;
      set(card, 'data-down', machine.down);
      setText(about, [machine.address, machine.controlPlane ? 'control plane' : 'worker', machine.version].filter(Boolean).join(' · '));
      setProse(failure, machine.failure ? machine.reason : '');
      this.diagram.updateNode(card, machine.name, objects, history);
      const own = view.processes.filter(p => p.node === machine.name);
      for (const [row, kinds] of Object.entries(ROWS))
        this.diagram.showBoxes(rows[row], kinds.flatMap(kind => own.filter(p => p.kind === kind)), history);
    });
  }

  create({ name, local }) {
    const rows = Object.fromEntries(Object.keys(ROWS).map(row => [row, h('div', { class: row === 'agents' ? row : '', 'data-row': row })]));
    const parts = {
      state: h('span', { class: 'badge' }), about: h('p', { class: 'more' }), failure: h('p', { class: 'reason' }),
      pods: h('ul'), more: this.diagram.createMore(name), rows,
    };
    const title = h('h3', { onclick: () => this.diagram.onSelect(`kubelet-${name}`) }, name, local ? h('small', {}, 'this machine') : null, parts.state);
    const card = h('section', { class: 'node machine', 'aria-label': name, 'data-node': name },
      h('div', {}, title, parts.about, parts.failure), h('div', {}, parts.pods, parts.more), ...Object.values(rows));
    card.parts = parts;
    return card;
  }
}
