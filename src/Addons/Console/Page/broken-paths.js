// Draws each path that a problem names as broken, between its two ends: processes, nodes or machines.
import { s, set, sync } from './dom.js';

/** Boxes that are closer than this leave no room for a straight line with its mark. */
const MIN_GAP = 24;

export class BrokenPaths {
  paths = [];

  constructor(root) {
    this.root = root;
    this.svg = s('svg', { class: 'broken-paths', 'aria-hidden': 'true' });
    root.append(this.svg);
    new ResizeObserver(() => this.draw()).observe(root);
  }

  show(view) {
    this.paths = view.problems.flatMap(problem => problem.paths ?? []);
    this.draw();
  }

  draw() {
    const boxes = this.paths.length ? this.boxes() : new Map();
    const lines = new Map();
    for (const { from, to } of this.paths) {
      // Both directions are one line. The problem's text names the paths whose ends are not drawn.
      const names = [from, to].sort();
      if (from !== to && names.every(name => boxes.has(name))) lines.set(names.join(' '), names.map(name => boxes.get(name)));
    }
    const ends = new Set([...lines.values()].flat());
    for (const box of new Set([...this.root.querySelectorAll('[data-broken]'), ...ends])) set(box, 'data-broken', ends.has(box));
    sync(this.svg, [...lines], ([key]) => key, ([key]) => create(key), (line, [, [a, b]]) => update(line, this.route(a, b)));
  }

  /** The visible boxes by name. A simulated node is both a process and a card, and the card comes last. */
  boxes() {
    const named = key => [...this.root.querySelectorAll(`[data-${key}]`)].map(box => [box.dataset[key], box]);
    return new Map(['process', 'node', 'card'].flatMap(named).filter(([, box]) => box.checkVisibility()));
  }

  /** The four points of a Bézier curve. A process is joined to the title of its own card, or of one beside that. */
  route(first, second) {
    const partOf = (box, other) => {
      const [own, others] = [this.place(box), this.place(other)];
      const surrounds = own.top < others.top && own.bottom > others.bottom;
      return (surrounds && !other.matches('.node') && box.querySelector('h3')) || box;
    };
    const [a, b] = [partOf(first, second), partOf(second, first)].map(box => this.place(box));
    if (a.bottom <= b.top) return downward(a, b);
    if (b.bottom <= a.top) return downward(b, a);
    return a.x < b.x ? sideways(a, b) : sideways(b, a);
  }

  place(box) {
    const [origin, r] = [this.root, box].map(element => element.getBoundingClientRect());
    const left = r.left - origin.left + this.root.scrollLeft;
    const top = r.top - origin.top + this.root.scrollTop;
    return { left, top, right: left + r.width, bottom: top + r.height, x: left + r.width / 2, y: top + r.height / 2, width: r.width };
  }
}

/** Keeps away from the middle of a box, where the connections that work are drawn. */
const toward = (box, other) => box.x + (other.x < box.x - 1 ? -1 : 1) * box.width / 4;

function downward(upper, lower) {
  const passesBox = lower.top - upper.bottom > 2 * MIN_GAP;
  if (passesBox && Math.abs(upper.right - lower.right) < 1) return beside(upper, lower);
  const [start, end] = [toward(upper, lower), toward(lower, upper)];
  const middle = (upper.bottom + lower.top) / 2;
  return [[start, upper.bottom], [start, middle], [end, middle], [end, lower.top]];
}

/** An arc beside a column, so that it passes the boxes in between. */
function beside(upper, lower) {
  const outside = upper.right + 12;
  return [[upper.right, upper.y], [outside, upper.y], [outside, lower.y], [lower.right, lower.y]];
}

/** A straight line between neighbours, or else an arc below the boxes, so that it passes those in between. */
function sideways(left, right) {
  const gap = right.left - left.right;
  const areNeighbours = gap < Math.min(left.width, right.width);
  if (areNeighbours && gap >= MIN_GAP) return [[left.right, left.y], [left.right, left.y], [right.left, right.y], [right.left, right.y]];
  const inset = box => areNeighbours ? Math.min(MIN_GAP, box.width / 2) : box.width * .4;
  const [start, end] = [left.right - inset(left), right.left + inset(right)];
  const below = Math.max(left.bottom, right.bottom) + (areNeighbours ? 16 : 26);
  return [[start, left.bottom], [start, below], [end, below], [end, right.bottom]];
}

function create(key) {
  const line = s('g', { 'data-path': key });
  const mark = s('g', { class: 'mark' });
  mark.append(s('circle', { r: 8 }), s('path', { d: 'M-3.5 -3.5l7 7m0 -7l-7 7' }));
  line.append(s('path', { class: 'way' }), s('circle', { r: 3.5 }), s('circle', { r: 3.5 }), mark);
  return line;
}

function update(line, points) {
  const [way, start, end, mark] = line.children;
  const [first, ...others] = points.map(point => point.map(n => n.toFixed(1)).join(' '));
  const middle = [0, 1].map(axis => (points[0][axis] + 3 * points[1][axis] + 3 * points[2][axis] + points[3][axis]) / 8);
  set(way, 'd', `M${first}C${others.join(' ')}`);
  set(start, 'transform', `translate(${first})`);
  set(end, 'transform', `translate(${others.at(-1)})`);
  set(mark, 'transform', `translate(${middle.map(n => n.toFixed(1)).join(' ')})`);
}
