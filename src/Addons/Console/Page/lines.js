// Draws the connections between the boxes of the diagram.
import { s, set, sync } from './dom.js';

export class Lines {
  constructor(root) {
    this.root = root;
    this.svg = s('svg', { class: 'lines', 'aria-hidden': 'true' });
    root.prepend(this.svg);
    new ResizeObserver(() => this.draw()).observe(root);
  }

  show(view, flows) {
    this.view = view;
    this.flows = flows;
    this.draw();
  }

  draw() {
    if (!this.view) return;
    const origin = this.root.getBoundingClientRect();
    const place = element => {
      const r = element.getBoundingClientRect();
      const [left, top] = [r.left - origin.left, r.top - origin.top + this.root.scrollTop];
      return { left, top, right: left + r.width, bottom: top + r.height, x: left + r.width / 2, y: top + r.height / 2 };
    };
    const places = new Map();
    for (const box of this.root.querySelectorAll('[data-process]')) places.set(box.dataset.process, place(box));
    const cards = new Map([...this.root.querySelectorAll('[data-node]')].map(card => [card.dataset.node, place(card)]));
    const kinds = new Map(this.view.processes.map(p => [p.name, p]));
    const paths = new Map();
    for (const { from, to, count } of this.view.connections) {
      const [a, b] = [kinds.get(from), kinds.get(to)];
      const d = a && b && (this.view.machines.length ? betweenMachines(a, b, places) : path(a, b, places, cards));
      if (d) paths.set(d, { d, kind: a.kind === 'store' ? 'peer' : b.kind === 'store' ? 'store' : 'api', count: (paths.get(d)?.count ?? 0) + count });
    }
    const services = new Map([...this.root.querySelectorAll('[data-service]')].map(box => [box.dataset.service, place(box)]));
    for (const { service, node, rate } of this.flows.filter(flow => cards.has(flow.node))) {
      const d = curve(services.get(service), cards.get(node));
      paths.set(d, { d, kind: 'flow', count: 4 + 10 * rate });
    }
    sync(this.svg, [...paths.values()], p => p.d, p => s('path', { d: p.d }), (line, p) => {
      set(line, 'class', p.kind);
      set(line, 'stroke-width', Math.min(3, 1 + Math.log10(p.count)).toFixed(1));
    });
  }
}

/** Where the line between two processes runs; null if the diagram does not show it. */
function path(from, to, places, cards) {
  const [a, b] = [from.node ? cards.get(from.node) : places.get(from.name), places.get(to.name)];
  if (!a || !b) return null;
  if (from.kind === 'store' && to.kind === 'store') return peers(a, b);
  if (to.kind === 'loadBalancer') return from.node ? down(a.x, a.bottom, b.top) : bus(a, b);
  if (from.kind === 'loadBalancer' && to.kind === 'apiServer') return down(b.x, a.bottom, b.top);
  if (from.kind === 'apiServer' && to.kind === 'store') return curve(a, b);
  return null;
}

/** The processes of a machine all use its balancer, so only the lines from there on are drawn. */
function betweenMachines(from, to, places) {
  const [a, b] = [places.get(from.name), places.get(to.name)];
  if (!a || !b) return null;
  if (from.kind === 'store' && to.kind === 'store') return peers(a, b);
  return (from.kind === 'loadBalancer' && to.kind === 'apiServer') || (from.kind === 'apiServer' && to.kind === 'store') ? curve(a, b) : null;
}

const down = (x, top, bottom) => `M${x.toFixed(1)} ${top.toFixed(1)}V${bottom.toFixed(1)}`;

/** Boxes that stand on top of each other share a line beside them. */
const bus = (a, b) => `M${a.right.toFixed(1)} ${a.y.toFixed(1)}h6q6 0 6 6V${b.top.toFixed(1)}`;

function curve(a, b) {
  const middle = (a.bottom + b.top) / 2;
  return `M${a.x.toFixed(1)} ${a.bottom.toFixed(1)}C${a.x.toFixed(1)} ${middle.toFixed(1)} ${b.x.toFixed(1)} ${middle.toFixed(1)} ${b.x.toFixed(1)} ${b.top.toFixed(1)}`;
}

/** Both directions are one line: below the boxes, so that it passes those in between. */
function peers(a, b) {
  const [left, right] = a.x < b.x ? [a, b] : [b, a];
  const gap = right.left - left.right;
  if (gap < (left.right - left.left)) return `M${left.right.toFixed(1)} ${left.y.toFixed(1)}H${right.left.toFixed(1)}`;
  return `M${left.x.toFixed(1)} ${left.bottom.toFixed(1)}v4q0 8 8 8H${(right.x - 8).toFixed(1)}q8 0 8 -8V${right.bottom.toFixed(1)}`;
}
