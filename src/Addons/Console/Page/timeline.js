// What has happened, the latest first. An entry takes the whole page back to its time.
import { h, set, setText, sync } from './dom.js';
import { clock } from './format.js';

const MAX = 1000;
const MAX_SHOWN = 300;

const KINDS = {
  fault: 'Fault', end: 'Process ended', start: 'Started', election: 'Election', lease: 'Lease', health: 'Health', refusal: 'Refused writes',
  outage: 'Outage', recovery: 'Recovery', eviction: 'Eviction', event: 'Event', failure: 'Failed requests', success: 'Requests succeed',
};

/** The last entries. Any tenant can write Events, so they have a limit of their own. */
function latest(entries, max) {
  const isEvent = e => e.kind === 'event' || e.kind === 'eviction';
  const kept = new Set([...entries.filter(isEvent).slice(-max), ...entries.filter(e => !isEvent(e)).slice(-max)]);
  return entries.filter(e => kept.has(e));
}

export class Timeline {
  entries = [];
  selected = null;
  isPaused = false;

  constructor(root, history, show) {
    this.history = history;
    this.show = show;
    this.pauseButton = h('button', { type: 'button', class: 'quiet', 'aria-pressed': 'false', onclick: () => this.pause(!this.isPaused) }, 'Pause');
    this.title = h('h2', {}, 'Timeline');
    this.list = h('ol');
    this.empty = h('p', { class: 'empty' });
    this.slider = h('input', { type: 'range', min: '0', max: '0', value: '0', 'aria-label': 'Go back in time', oninput: () => this.slide() });
    this.moment = h('span');
    this.earlier = h('output');
    root.append(h('header', {}, this.title, this.pauseButton, h('button', { type: 'button', class: 'quiet', onclick: () => this.export() }, 'Export')),
      h('div', { class: 'past' }, this.slider, this.moment), this.earlier, this.empty, this.list);
    this.root = root;
    this.moved();
  }

  add(entries, isAll) {
    this.entries = latest((isAll ? entries : [...this.entries, ...entries]).sort((a, b) => Date.parse(a.time) - Date.parse(b.time)), MAX);
    if (!this.isPaused) this.draw();
  }

  select(name) {
    this.selected = name;
    this.showTitle();
    this.draw();
  }

  /** Stops the list and the diagram, while the page goes on recording. */
  pause(isPaused, time = null) {
    this.isPaused = isPaused;
    this.history.goTo(isPaused ? time ?? Date.now() : null);
    const oldest = this.history.states[0]?.view;
    setText(this.earlier, time !== null && time < Date.parse(oldest?.time) ? `This page has seen the cluster since ${clock(oldest.time)}. `
      + `The store knows more: ${oldest.shell}mk get pods -A -o wide --at ${new Date(time).toISOString().slice(0, 19)}Z` : '');
    set(this.pauseButton, 'aria-pressed', String(isPaused));
    setText(this.pauseButton, isPaused ? 'Continue' : 'Pause');
    this.showTitle();
    this.moved();
    this.draw();
    this.show();
  }

  showTitle() {
    setText(this.title, `${this.selected ? 'Last events' : 'Timeline'}${this.isPaused ? ', paused' : ''}`);
  }

  /** A state was added, or another one is shown. */
  moved() {
    const { states, past } = this.history;
    this.slider.max = String(Math.max(0, states.length - 1));
    const at = past ? states.indexOf(past) : states.length - 1;
    this.slider.value = String(Math.max(0, at));
    setText(this.moment, past ? clock(past.view.time) : 'now');
    set(this.slider, 'aria-valuetext', this.moment.textContent);
  }

  slide() {
    const at = Number(this.slider.value);
    const isNow = at >= this.history.states.length - 1;
    this.pause(!isNow, isNow ? null : Date.parse(this.history.states[at].view.time));
  }

  draw() {
    const end = this.history.past ? Date.parse(this.history.past.view.time) : Infinity;
    const shown = latest(this.entries.filter(e => !this.selected || e.process === this.selected || (!e.process && e.kind !== 'event')), MAX_SHOWN).reverse();
    // The entries stay the same elements, so that the keyboard keeps its place when others are added.
    sync(this.list, shown, e => e, e => this.create(e), (item, e) => set(item, 'data-later', Date.parse(e.time) > end));
    setText(this.empty, this.selected ? `Nothing has happened to ${this.selected} yet.` : 'Nothing has happened yet. Select a box and kill it, or run a drill.');
    this.empty.hidden = shown.length > 0;
  }

  create({ time, kind, text, observer }) {
    return h('li', { 'data-kind': kind },
      h('button', { type: 'button', title: `${KINDS[kind] ?? kind}: ${text}`, onclick: () => this.pause(true, Date.parse(time) + 1) },
        h('time', { datetime: time }, clock(time)), h('span', {}, text), observer ? h('small', {}, `seen by ${observer}`) : null));
  }

  export() {
    const content = JSON.stringify({ exported: new Date().toISOString(), entries: this.entries }, null, 2);
    const url = URL.createObjectURL(new Blob([content], { type: 'application/json' }));
    h('a', { href: url, download: `minikube-timeline-${new Date().toISOString().slice(0, 19).replaceAll(':', '')}.json` }).click();
    setTimeout(() => URL.revokeObjectURL(url), 10000);
  }
}
