// All pods, Services, nodes or devices, with a search. Whatever the diagram has no room for leads here.
import { h, set, setProse, setText, sync } from './dom.js';
import { count, plural } from './format.js';
import { request } from './session.js';

const REFRESH_INTERVAL = 2000;
const NOUNS = { pods: 'pod', services: 'Service', nodes: 'node', devices: 'device' };
const TITLES = { pods: 'Pods', services: 'Services', nodes: 'Nodes', devices: 'Devices' };

export class List {
  offset = 0;
  reads = 0;

  constructor(root, history, openTrace) {
    this.root = root;
    this.history = history;
    this.openTrace = openTrace;
    const button = (text, onclick, attributes = {}) => h('button', { type: 'button', class: 'quiet', onclick, ...attributes }, text);
    this.tabs = Object.entries(TITLES).map(([kind, title]) => button(title, () => this.open(kind, ''), { 'data-list': kind }));
    this.input = h('input', {
      type: 'search', placeholder: 'Name, node, state or reason', 'aria-label': 'Search', maxlength: '300', oninput: () => this.turnTo(0),
    });
    this.found = h('span', { role: 'status' });
    this.previous = button('←', () => this.turnTo(this.offset - this.size), { 'aria-label': 'Previous page', hidden: true });
    this.next = button('→', () => this.turnTo(this.offset + this.size), { 'aria-label': 'Next page', hidden: true });
    this.items = h('ul');
    root.append(h('header', {}, ...this.tabs, button('✕', () => this.close(), { 'aria-label': 'Close' })), this.input,
      h('p', { class: 'found' }, this.found, this.previous, this.next), this.items);
  }

  open(kind, search) {
    this.kind = kind;
    this.input.value = search;
    this.root.hidden = false;
    for (const tab of this.tabs) set(tab, 'aria-pressed', String(tab.dataset.list === kind));
    this.show({ count: 0, offset: 0, size: 0, items: [] }, 'Searching…');
    this.input.focus();
    this.turnTo(0);
  }

  close() {
    clearTimeout(this.timer);
    this.reads++;
    this.root.hidden = true;
  }

  turnTo(offset) {
    this.offset = offset;
    this.items.scrollTop = 0;
    this.read();
  }

  /** Asks again and again, until the search changes. */
  async read() {
    clearTimeout(this.timer);
    const turn = ++this.reads;
    const { ok, text } = await request('GET', '/list', { kind: this.kind, search: this.input.value, offset: this.offset });
    if (turn !== this.reads) return;
    if (ok) this.show(JSON.parse(text));
    else setProse(this.found, text);
    this.timer = setTimeout(() => this.read(), REFRESH_INTERVAL);
  }

  show({ count: total, offset, size, items }, message = null) {
    this.offset = offset;
    this.size = size;
    const range = total > size ? `${count(offset + 1)}–${count(offset + items.length)} of ` : '';
    setProse(this.found, message ?? `${range}${plural(total, NOUNS[this.kind])}${this.history.isPast ? ', as of now' : ''}`);
    this.previous.hidden = this.next.hidden = total <= size;
    this.previous.disabled = offset === 0;
    this.next.disabled = offset + size >= total;
    // The devices of a plugin have no names, so two can look the same.
    const keyOf = item => `${this.kind} ${item.group}/${item.name} ${this.kind === 'devices' ? items.indexOf(item) : ''}`;
    sync(this.items, items, keyOf, item => this.create(item), (row, item) => this.update(row, item));
  }

  create({ group, name }) {
    const onclick = () => this.openTrace({ namespace: group, name });
    const title = this.kind === 'pods' ? h('button', { type: 'button', class: 'link', title: 'Click for its trace', onclick }, name) : h('b', {}, name);
    const parts = { state: h('span', { class: 'badge' }), place: h('small'), detail: h('p') };
    const row = h('li', { 'data-item': group ? `${group}/${name}` : name }, h('i', { class: 'dot' }), title, parts.state, parts.place, parts.detail);
    row.parts = parts;
    return row;
  }

  update(row, { group, node, state, detail, isWell }) {
    set(row, 'data-state', isWell ? 'ok' : 'warning');
    setText(row.parts.state, state);
    setText(row.parts.place, [group, this.kind !== 'nodes' && node].filter(Boolean).join(' · '));
    setProse(row.parts.detail, detail);
  }
}
