// What clients see: the requests that the console sends itself, and the traffic of the Services.
import { h, plain, s, set, setText, sync } from './dom.js';
import { count, latency, rate } from './format.js';

const TICKS = 30;
const STATES = ['ok', 'warning', 'down'];

/** After this many milliseconds without an outcome, a client waits for a response. That of a Service is reported a second late. */
const OVERDUE = 2500;
const SERVICE_OVERDUE = 3500;

export class Clients {
  constructor(api, services) {
    this.api = api;
    this.services = services;
  }

  show(objects, history) {
    sync(this.api, [['writes', 'Writes'], ['reads', 'Reads']], c => c[0],
      ([name, title]) => h('div', { class: 'client', 'data-client': name }, h('b', {}, title), ticks(), h('span', { class: 'verdict' })),
      (row, [name]) => showClient(row, name, history, OVERDUE));
    sync(this.services, objects?.services ?? [], service => service.key, createService, (box, service) => showService(box, service, history));
  }
}

function createService({ key }) {
  return h('div', { class: 'service', role: 'group', 'aria-label': `Service ${key}`, title: key, 'data-service': key },
    h('div', { class: 'name' }, h('b', {}, key.replace(/^(default|kube-system)\//, '')), h('span', { class: 'pods', title: 'Pods that are ready' })),
    h('div', { class: 'client' }, h('span', { class: 'rate' }), ticks(), h('span', { class: 'verdict' })));
}

function showService(box, { key, endpoints, ready, total }, history) {
  const traffic = history.trafficOf(endpoints);
  setText(box.querySelector('.pods'), `${count(ready)}/${count(total)}`);
  set(box.querySelector('.pods'), 'data-short', ready < total || !ready);
  setText(box.querySelector('.rate'), !ready ? 'no ready pod' : traffic ? `${rate(traffic)} conn/s` : 'no traffic');
  set(box.querySelector('.rate'), 'data-short', !ready);
  set(box, 'data-flows', traffic > 0);
  showClient(box.lastChild, key, history, SERVICE_OVERDUE);
}

function showClient(row, name, history, overdue) {
  const judged = history.recent(TICKS).map(({ view, clients }) => judge(clients?.[name], view.time, overdue));
  const { state, text, error } = judged.at(-1) ?? {};
  set(row, 'data-state', state);
  set(row, 'title', error);
  setText(row.querySelector('.verdict'), text ?? '');
  for (const path of row.querySelector('svg').children)
    set(path, 'd', judged.map((j, i) => j.state === path.dataset.state ? `M${TICKS - judged.length + i} 0h.7v1h-.7z` : '').join(''));
}

function judge(outcome, now, overdue) {
  if (!outcome) return {};
  if (outcome.error) return { state: 'down', text: 'fail', error: plain(outcome.error) };
  if (Date.parse(now) - Date.parse(outcome.sent) - outcome.seconds * 1000 > overdue) return { state: 'warning', text: 'wait' };
  return outcome.isStale ? { state: 'warning', text: 'cached' } : { state: 'ok', text: latency(outcome.seconds) };
}

/** One mark for each of the last seconds. */
function ticks() {
  const svg = s('svg', { viewBox: `0 0 ${TICKS} 1`, preserveAspectRatio: 'none', 'aria-hidden': 'true' });
  svg.append(...STATES.map(state => s('path', { 'data-state': state })));
  return svg;
}
