// The states of the last ten minutes, so that the page can go back to what it has seen.
const MAX = 600;

export class History {
  states = [];
  /** What arrives between two views, and is kept with the next one. */
  latest = { objects: null, traffic: {}, clients: {} };
  past = null;

  add(view) {
    this.states.push({ view, ...this.latest });
    if (this.states.length > MAX) this.states.shift();
  }

  get isPast() { return this.past !== null; }

  get shown() {
    return this.past ?? { view: this.states.at(-1)?.view, ...this.latest };
  }

  /** Goes to the last state before a time; null returns to the present. */
  goTo(time) {
    this.past = time === null ? null : this.states.findLast(s => Date.parse(s.view.time) <= time) ?? this.states[0] ?? null;
  }

  /** The last states up to the shown one. */
  recent(length) {
    const end = this.past ? this.states.indexOf(this.past) + 1 : this.states.length;
    return this.states.slice(Math.max(0, end - length), end);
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
    const end = this.past ? this.states.indexOf(this.past) : this.states.length - 1;
    const [now, before] = [this.states[end], this.states[Math.max(0, end - 5)]];
    const [a, b] = [before, now].map(s => s?.view.processes.find(p => p.name === name)?.numbers[number]);
    const seconds = (Date.parse(now?.view.time) - Date.parse(before?.view.time)) / 1000;
    return a === undefined || b === undefined || b < a || !(seconds > 0) ? undefined : (b - a) / seconds;
  }
}
