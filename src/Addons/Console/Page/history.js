// The states that the page shows: the latest one, or an earlier one. The console keeps those from before the page was loaded.
import { request } from './session.js';

const MAX = 600;
const MAX_TIMES = 2600;
const MAX_LEADING = 60;

/** A state that is later than this after a time may not be the first one, because the page was not connected. */
const MAX_GAP = 2500;

const timeOf = state => Date.parse(state.view.time);

export class History {
  states = [];
  /** The times of the states that the page can go to, also of those that only the console has. */
  times = [];
  /** What arrives between two views, and is kept with the next one. */
  latest = { objects: null, traffic: {}, clients: {} };
  /** The states up to the earlier one that is shown; null in the present. */
  past = null;
  /** A note on the earlier state. */
  note = '';

  add(view) {
    this.states.push({ view, ...this.latest });
    if (this.states.length > MAX) this.states.shift();
    this.addTimes([Date.parse(view.time)]);
  }

  async loadTimes() {
    const { ok, text } = await request('GET', '/past/times');
    if (ok) this.addTimes(JSON.parse(text));
  }

  addTimes(times) {
    this.times = [...new Set([...this.times, ...times])].sort((a, b) => a - b).slice(-MAX_TIMES);
  }

  get isPast() { return this.past !== null; }

  get shown() {
    return this.past?.at(-1) ?? { view: this.states.at(-1)?.view, ...this.latest };
  }

  /** The states up to the first one at or after a time, or up to the latest one if there is none yet. */
  async find(time) {
    const index = this.states.findIndex(state => timeOf(state) >= time);
    const own = this.states.slice(0, index < 0 ? undefined : index + 1).slice(-MAX_LEADING);
    if (own.length && timeOf(own.at(-1)) - time <= MAX_GAP && timeOf(own[0]) <= time) return own;
    const { ok, text } = await request('GET', '/past', { time });
    const kept = ok ? JSON.parse(text).map(state => ({ objects: null, traffic: {}, clients: {}, ...state })) : [];
    return kept.length ? kept : own;
  }

  /** Shows the last of the states that `find` has returned. Without any, it returns to the present. */
  goTo(states, note = '') {
    this.past = states.length ? states : null;
    this.note = note;
  }

  /** The last states up to the shown one. */
  recent(length) {
    return (this.past ?? this.states).slice(-length);
  }

  /** The values of a process up to the shown state, for a chart. */
  series(name, valueOf) {
    return this.recent(60).map(s => s.view.processes.find(p => p.name === name)).map(p => p && valueOf(p));
  }

  /** The connections per second to these endpoints, averaged over ten seconds. */
  trafficOf(endpoints) {
    const [states, addresses] = [this.recent(10), endpoints.flatMap(e => e.addresses)];
    return states.flatMap(s => addresses.map(a => s.traffic[a] ?? 0)).reduce((sum, rate) => sum + rate, 0) / Math.max(1, states.length);
  }

  /** The growth of a number per second, averaged over five seconds; undefined if it is not known. */
  rateOf(name, number = 'requests') {
    const states = this.recent(6);
    const [now, before] = [states.at(-1), states[0]];
    const [a, b] = [before, now].map(s => s?.view.processes.find(p => p.name === name)?.numbers[number]);
    const seconds = (Date.parse(now?.view.time) - Date.parse(before?.view.time)) / 1000;
    return a === undefined || b === undefined || b < a || !(seconds > 0) ? undefined : (b - a) / seconds;
  }
}
