// Shows a step of a trace on the diagram: its process, an arrow from where the change came, and the processes that it has passed.
import { h, s, set, setText } from './dom.js';

export class TraceMarker {
  constructor(root) {
    this.root = root;
    this.steps = [];
    this.arrow = s('path', { class: 'arrow', 'marker-end': 'url(#trace-head)' });
    const head = s('marker', { id: 'trace-head', viewBox: '0 0 8 8', refX: 6, refY: 4, markerWidth: 4, markerHeight: 4, orient: 'auto' });
    head.append(s('path', { d: 'M0 0L8 4L0 8z' }));
    const svg = s('svg', { class: 'trace-lines', 'aria-hidden': 'true' });
    svg.append(head, this.arrow);
    this.label = h('span', { class: 'trace-label', 'aria-hidden': 'true', hidden: true });
    root.append(svg, this.label);
    new ResizeObserver(() => this.draw()).observe(root);
  }

  /** The last of the steps is the current one. */
  show(steps) {
    this.steps = steps;
    this.draw();
  }

  draw() {
    const step = this.steps.at(-1);
    const boxes = new Map([...this.root.querySelectorAll('[data-process]')].map(box => [box.dataset.process, box]));
    const passed = new Set(this.steps.map(earlier => earlier.process));
    for (const [name, box] of boxes) set(box, 'data-trace', name === step?.process ? 'current' : passed.has(name) && 'passed');
    set(this.root, 'data-tracing', step && (step.problem ? 'failed' : 'ok'));
    const [from, to] = [this.senderOf(step), step].map(at => boxes.has(at?.process) && this.place(boxes.get(at.process)));
    set(this.arrow, 'd', from && to && curve(from, to));
    this.label.hidden = !to;
    if (!to) return;
    setText(this.label, `${this.steps.length}  ${step.name}`);
    // Above a stacked box, the label would hide the name of another.
    const [width, height] = [this.label.offsetWidth, this.label.offsetHeight];
    this.label.style.left = `${to.isStacked ? to.left + to.width + 6 : Math.min(to.left - 2, this.root.clientWidth - width - 4)}px`;
    this.label.style.top = `${to.top - height + (to.isStacked ? 3 : -3)}px`;
  }

  /** The nearest cause in another process. */
  senderOf(step) {
    let cause = step;
    while (cause && cause.process === step.process) cause = this.steps.find(earlier => earlier.id === cause.cause);
    return cause;
  }

  place(box) {
    const [origin, r] = [this.root, box].map(element => element.getBoundingClientRect());
    const [left, top] = [r.left - origin.left, r.top - origin.top + this.root.scrollTop];
    return { left, top, width: r.width, height: r.height, isStacked: box.closest('.loops') !== null };
  }
}

/** Where an arrow meets a box, and the point that gives it its direction. Stacked boxes are met at their side. */
function port(box, other) {
  if (box.isStacked) return [4, 90].map(d => `${box.left + box.width + d} ${box.top + box.height / 2}`);
  const [y, sign] = other.top > box.top ? [box.top + box.height, 1] : [box.top, -1];
  return [4, Math.abs(other.top - box.top) / 3].map(d => `${box.left + box.width * .7} ${y + sign * d}`);
}

function curve(from, to) {
  const [[start, leaving], [end, arriving]] = [port(from, to), port(to, from)];
  return `M${start}C${leaving} ${arriving} ${end}`;
}
