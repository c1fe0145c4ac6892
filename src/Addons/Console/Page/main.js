// Receives the state of the cluster and hands it to the parts of the page.
import { setText } from './dom.js';
import { isSimulated, isSimulatedNode, plural, rate, total } from './format.js';
import { History } from './history.js';
import { Diagram } from './diagram.js';
import { Details } from './details.js';
import { List } from './list.js';
import { Status } from './status.js';
import { Timeline } from './timeline.js';
import { Tour } from './tour.js';
import { Trace } from './trace.js';
import { address, request } from './session.js';

const MAX_SILENCE = 6000;

const byId = id => document.getElementById(id);
const history = new History();
const status = new Status(byId('status'), run, () => timeline.resume());
const diagram = new Diagram(byId('diagram'), select, show, openTrace, openList);
const list = new List(byId('list'), history, openTrace);
const trace = new Trace(byId('trace'), byId('diagram'));
const details = new Details(byId('details'), history, run, () => select(null));
const timeline = new Timeline(byId('timeline'), history, show);
const tour = new Tour(byId('tour'), document.querySelector('dialog'));
let selected = null;

/** Runs a command of mk, and returns what it printed. */
async function run(verb, names, from = null) {
  const { ok, text } = await request('POST', '/run', {}, JSON.stringify({ verb, names, from }));
  return ok ? JSON.parse(text) : { exitCode: 1, output: text };
}

function openTrace(pod) {
  if (selected) select(selected);
  trace.open(pod);
}

function openList(kind, search) {
  if (selected) select(selected);
  trace.close();
  list.open(kind, search);
}

function select(name) {
  trace.close();
  list.close();
  const before = selected;
  selected = name === selected ? null : name;
  diagram.select(selected);
  details.select(selected, selectedProcess());
  timeline.select(selected);
  show();
  if (selected === null) diagram.focus(before);
}

function selectedProcess() {
  return history.shown.view?.processes.find(p => p.name === selected) ?? diagram.overview.processOf(selected);
}

/** Draws the latest state, or the one that the timeline has gone back to. */
function show() {
  const { view, objects } = history.shown;
  if (!view) return;
  tour.shell = view.shell;
  byId('drills').hidden = view.machines.length > 0 || isSimulated(view);
  status.show(history.shown, history);
  diagram.show(view, objects, history);
  trace.shell = view.shell;
  if (trace.isOpen) trace.marker.draw();
  const process = selectedProcess();
  details.show(view, process);
  // The search has moved on from the selected node.
  if (selected && !process && objects?.summary && isSimulated(view)) return select(selected);
  const requests = view.processes.reduce((sum, p) => sum + (history.rateOf(p.name) ?? 0), 0);
  const processes = view.processes.filter(p => !isSimulatedNode(p));
  setText(byId('summary'), [
    isSimulated(view) && 'simulated',
    `${processes.filter(p => p.state === 'running').length} of ${processes.length} processes run`,
    objects?.summary ? `${plural(total(objects.summary.nodes), 'node')}, ${plural(total(objects.summary.pods), 'pod')}`
      : objects && `${plural(objects.nodes.length, 'node')}, ${plural(objects.podCount, 'pod')}`,
    `${rate(requests)} requests/s`,
  ].filter(Boolean).join(' · '));
}

function connect() {
  const updates = new EventSource(address('/updates'));
  let silence;
  updates.addEventListener('view', e => {
    // A console that is frozen keeps the connection open.
    clearTimeout(silence);
    silence = setTimeout(() => status.disconnected(false), MAX_SILENCE);
    history.add(JSON.parse(e.data));
    if (!history.isPast) show();
    timeline.moved();
  });
  updates.addEventListener('objects', e => {
    history.latest.objects = JSON.parse(e.data);
    if (!history.isPast) show();
  });
  for (const name of ['traffic', 'clients']) updates.addEventListener(name, e => history.latest[name] = JSON.parse(e.data));
  updates.addEventListener('drill', e => tour.update(JSON.parse(e.data)));
  let isFirst = true;
  updates.addEventListener('timeline', e => {
    timeline.add(JSON.parse(e.data), isFirst);
    isFirst = false;
  });
  updates.onopen = () => {
    isFirst = true;
    history.loadTimes().then(() => timeline.moved());
  };
  updates.onerror = () => status.disconnected(updates.readyState === EventSource.CLOSED);
}

function setTheme(theme) {
  document.documentElement.style.colorScheme = theme;
  localStorage.setItem('theme', theme);
}

byId('theme').addEventListener('click', () => {
  const isDark = (localStorage.getItem('theme') ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light')) === 'dark';
  setTheme(isDark ? 'light' : 'dark');
});
if (localStorage.getItem('theme')) setTheme(localStorage.getItem('theme'));
byId('find').addEventListener('click', () => openList('pods', ''));
byId('drills').addEventListener('click', () => {
  if (selected) select(selected);
  trace.close();
  tour.showList();
});
addEventListener('keydown', e => {
  if (e.key === 'Escape' && !document.querySelector('dialog[open]')) (trace.isOpen ? trace : list).close();
  if (e.key === 'Escape' && selected && !tour.dialog.open) select(selected);
});
connect();
