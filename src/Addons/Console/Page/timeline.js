// What has happened, the latest first. An entry takes the whole page back to its time.
import { h, plain, prose, set, setText, sync } from './dom.js';
import { clock } from './format.js';

const MAX = 1000;
const MAX_SHOWN = 300;

/** A state that is later than this after its entry may show more than the effect of the entry. */
const MAX_DELAY = 5000;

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

/** Says so if the console has no state from the time of an entry. */
function noteOn(entry, view) {
  if (Date.parse(view.time) - Date.parse(entry.time) <= MAX_DELAY) return '';
  const command = `${view.shell}mk get pods -A -o wide --at ${new Date(entry.time).toISOString().slice(0, 19)}Z`;
  return `This happened at ${clock(entry.time)}, and the console first saw it at ${clock(view.time)}. The store knows more: \`${command}\``;
}

export class Timeline {
  entries = [];
  selected = null;
  isPaused = false;
  showsAll = false;
  /** The entry that was clicked. */
  current = null;
  /** The time that the page is going to, and that of the entry which leads there; null if it has arrived. */
  target = null;

  constructor(root, history, show) {
    this.history = history;
    this.show = show;
    this.pauseButton = h('button', { type: 'button', class: 'quiet', 'aria-pressed': 'false', onclick: () => this.isPaused ? this.resume() : this.goTo(this.history.times.at(-1)) }, 'Pause');
    this.title = h('h2', {}, 'Timeline');
    this.list = h('ol');
    this.empty = h('p', { class: 'empty' });
    this.slider = h('input', { type: 'range', min: '0', max: '0', value: '0', 'aria-label': 'Go back in time', oninput: () => this.slide() });
    this.moment = h('span');
    this.more = h('button', { type: 'button', class: 'link', hidden: true, onclick: () => this.showAll() }, 'Show earlier entries');
    root.append(h('header', {}, this.title, this.pauseButton, h('button', { type: 'button', class: 'quiet', onclick: () => this.export() }, 'Export')),
      h('div', { class: 'past' }, this.slider, this.moment), this.empty, this.list, this.more);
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

  showAll() {
    this.showsAll = true;
    this.draw();
  }

  /** Stops the list and the diagram at a time, while the page goes on recording. The slider asks for many, so one is read at a time. */
  async goTo(time, entry = null) {
    if (time === undefined) return;
    const target = this.target = { time, entry };
    await this.reading;
    if (target !== this.target) return;
    const states = await (this.reading = this.history.find(time));
    if (target !== this.target) return;
    this.target = null;
    this.history.goTo(states, entry && states.length ? noteOn(entry, states.at(-1).view) : '');
    this.arrive(entry);
  }

  resume() {
    this.target = null;
    this.history.goTo([]);
    this.arrive(null);
  }

  async open(entry) {
    await this.goTo(Date.parse(entry.seen ?? entry.time), entry);
    // In a narrow window, the diagram is above the timeline.
    document.getElementById('status').scrollIntoView({ block: 'nearest' });
  }

  arrive(entry) {
    const isPaused = this.isPaused = this.history.isPast;
    this.current = entry;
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
    const { times, isPast, shown } = this.history;
    const time = this.target?.time ?? (isPast ? Date.parse(shown.view.time) : Infinity);
    this.slider.max = String(Math.max(0, times.length - 1));
    this.slider.value = String(Math.max(0, times.findLastIndex(t => t <= time)));
    setText(this.moment, isPast ? clock(shown.view.time) : 'now');
    set(this.slider, 'aria-valuetext', this.moment.textContent);
  }

  slide() {
    const at = Number(this.slider.value);
    if (at >= this.history.times.length - 1) this.resume();
    else this.goTo(this.history.times[at]);
  }

  draw() {
    const end = this.history.isPast ? Date.parse(this.history.shown.view.time) : Infinity;
    const all = this.entries.filter(e => !this.selected || e.process === this.selected || (!e.process && e.kind !== 'event'));
    const shown = latest(all, this.showsAll ? MAX : MAX_SHOWN).reverse();
    // The entries stay the same elements, so that the keyboard keeps its place when others are added.
    sync(this.list, shown, e => e, e => this.create(e), (item, e) => {
      set(item, 'data-later', e !== this.current && Date.parse(e.time) > end);
      set(item, 'aria-current', e === this.current && 'true');
    });
    this.more.hidden = shown.length === all.length;
    setText(this.empty, this.selected ? `Nothing has happened to ${this.selected} yet.` : 'Nothing has happened yet. Select a box and kill it, or run a drill.');
    this.empty.hidden = shown.length > 0;
  }

  create(entry) {
    const { time, kind, text, observer } = entry;
    return h('li', { 'data-kind': kind },
      h('button', { type: 'button', title: `${KINDS[kind] ?? kind}: ${plain(text)}`, onclick: () => this.open(entry) },
        h('time', { datetime: time }, clock(time)), h('span', {}, ...prose(text)), observer ? h('small', {}, `seen by ${observer}`) : null));
  }

  export() {
    const content = JSON.stringify({ exported: new Date().toISOString(), entries: this.entries }, null, 2);
    const url = URL.createObjectURL(new Blob([content], { type: 'application/json' }));
    h('a', { href: url, download: `minikube-timeline-${new Date().toISOString().slice(0, 19).replaceAll(':', '')}.json` }).click();
    setTimeout(() => URL.revokeObjectURL(url), 10000);
  }
}
