// A cluster with too many nodes to draw: counts, the nodes that need attention, and a search for one node.
import { showDevices } from './devices.js';
import { h, set, setProse, setText, sync } from './dom.js';
import { count, plural, total } from './format.js';
import { request } from './session.js';

const REFRESH_INTERVAL = 1000;
const NODE_STATES = { Ready: 'ok', cordoned: 'warning', NotReady: 'down', dead: 'dead' };
const POD_PHASES = { Running: 'ok', Pending: 'warning', Failed: 'down', Unknown: 'dead', Succeeded: 'done' };

export class Overview {
  /** The answer to the search; null if there is none. */
  found = null;
  searches = 0;

  constructor(root, diagram, show) {
    this.root = root;
    this.diagram = diagram;
    this.showPage = show;
    [this.nodes, this.pods] = [createTally(), createTally()];
    this.title = h('h3', { role: 'status' });
    this.input = h('input', { type: 'search', placeholder: 'Find a node', 'aria-label': 'Find a node', maxlength: '253', oninput: () => this.search() });
    this.cards = h('div', { class: 'cards' });
    const listAll = () => diagram.openList('nodes', this.input.value.trim());
    this.more = h('button', { type: 'button', class: 'link', onclick: listAll });
    root.append(h('div', { class: 'tallies' }, this.nodes, this.pods), h('header', {}, this.title, this.input), this.cards, this.more);
  }

  show(objects, history) {
    this.summary = objects?.summary;
    this.root.parentElement.hidden = !this.summary;
    if (!this.summary) return;
    const { nodes, pods, notReadyPods, unscheduledPods, attention } = this.summary;
    showTally(this.nodes, 'node', nodes, NODE_STATES, []);
    showTally(this.pods, 'pod', pods, POD_PHASES,
      [notReadyPods && `${count(notReadyPods)} running but not ready`, unscheduledPods && `${count(unscheduledPods)} not scheduled yet`]);
    // The page has no record of earlier answers.
    this.input.disabled = history.isPast;
    const found = history.isPast ? null : this.found;
    const shown = this.shown = found ?? attention;
    setProse(this.title, found ? found.error ?? `${plural(found.count, 'node')} found`
      : shown.count ? `${plural(shown.count, 'node')} ${shown.count === 1 ? 'needs' : 'need'} attention` : 'No node needs attention');
    set(this.cards, 'data-single', found?.count === 1);
    sync(this.cards, shown.cards, c => c.node.name, c => this.createCard(c.node.name), (card, { node, pods, podCount }) => {
      this.diagram.showNode(card, node.dead ? 'dead' : this.diagram.stateOf(node), pods, podCount, () => 0);
      showDevices(card, node, this.diagram.openList);
      set(card.parts.button, 'aria-pressed', String(node.name === this.selected));
    });
    const rest = shown.count - shown.cards.length;
    setText(this.more, rest ? `and ${plural(rest, 'more node')}` : 'All nodes');
    this.more.hidden = !rest && found !== null;
  }

  createCard(name) {
    const button = h('button', { type: 'button', onclick: () => this.open(name) }, name);
    const parts = { button, state: h('span', { class: 'badge' }), pods: h('ul'), more: this.diagram.createMore(name) };
    const card = h('section', { class: 'node', 'aria-label': name, 'data-card': name }, h('h3', {}, button, parts.state), parts.pods, parts.more);
    card.parts = parts;
    return card;
  }

  /** Searches for the node, so that it shows all its pods, and stays when it no longer needs attention. */
  open(name) {
    this.input.value = name;
    this.search();
    if (this.processOf(name) && this.diagram.isSimulated) this.diagram.onSelect(name);
  }

  select(name) { this.selected = name; }

  /** A simulated node that is shown, in the form that `mk watch` gives the nodes of a small cluster. */
  processOf(name) {
    const node = this.summary && this.shown.cards.find(c => c.node.name === name)?.node;
    if (!node?.simulated) return undefined;
    const isReady = node.ready === 'True';
    return {
      name, kind: 'simulatedNode', node: name, state: node.dead ? 'stopped' : 'running', role: isReady ? 'Ready' : 'NotReady',
      reason: node.dead ? 'dead' : isReady ? '' : 'not Ready', numbers: {}, uptime: null, cpu: null, memory: null, address: '',
    };
  }

  /** Asks again every second, until the text changes. */
  async search() {
    clearTimeout(this.timer);
    const [name, turn] = [this.input.value.trim().toLowerCase(), ++this.searches];
    const answer = name && await request('GET', '/nodes', { name });
    if (turn !== this.searches) return;
    this.found = !answer ? null : answer.ok ? JSON.parse(answer.text) : { count: 0, cards: [], error: answer.text };
    if (name) this.timer = setTimeout(() => this.search(), REFRESH_INTERVAL);
    this.showPage();
  }
}

function createTally() {
  const parts = { title: h('b'), note: h('small'), bar: h('div', { class: 'bar', 'aria-hidden': 'true' }), legend: h('ul') };
  const tally = h('div', { class: 'tally' }, h('p', {}, parts.title, parts.note), parts.bar, parts.legend);
  tally.parts = parts;
  return tally;
}

function showTally({ parts }, noun, counts, looks, notes) {
  const present = Object.keys(looks).filter(name => counts[name]);
  setText(parts.title, plural(total(counts), noun));
  setText(parts.note, notes.filter(Boolean).join(' · '));
  sync(parts.bar, present, name => name, name => h('i', { 'data-look': looks[name] }), (part, name) => part.style.flexGrow = counts[name]);
  sync(parts.legend, present, name => name, name => h('li', {}, h('i', { class: 'dot', 'data-look': looks[name] }), h('span')),
    (item, name) => setText(item.lastChild, `${count(counts[name])} ${name}`));
}
