// Mysteries: choose one, read the report, ask for hints, and check the repair. While one is unsolved, it covers the rest of the page.
import { h, plain, prose, set } from './dom.js';
import { request } from './session.js';

const INTERVAL = 1000;
const BUSY = { start: 'Setting up the mystery. This can take a minute…', check: 'Checking…', end: 'Restoring the cluster…' };

const panel = h('section', { id: 'mystery', 'aria-label': 'Mystery', hidden: true });
const content = h('div');
const verdict = h('p', { role: 'status' });
const actions = h('footer');
const dialog = h('dialog', { id: 'mystery-list', 'aria-label': 'Mysteries' });
const opener = h('button', { id: 'mysteries', type: 'button', class: 'primary', 'aria-haspopup': 'dialog', onclick: showList }, 'Solve a mystery');

/** What `mk mystery status` prints; null if there is no mystery. */
let mystery = null;

/** The command that this page is waiting for, and why the last one has failed. */
let busy = null;
let error = '';

/** What is on the screen, so that a selection in it lasts while nothing changes. */
let shown = '';
let latestRequest = 0;

const commands = (title, lines) => [h('h3', {}, title), ...lines.map(line => h('pre', {}, line))];
const isOpen = () => Boolean(mystery?.isSolved || mystery?.solution);
const isSpoiled = () => mystery !== null && sessionStorage.getItem('spoiled') === mystery.started;

const button = (verb, text, { kind = 'quiet', onclick = () => run(verb) } = {}) =>
  h('button', { type: 'button', class: kind, 'data-mystery-verb': verb, disabled: busy !== null, onclick }, text);

async function showList() {
  const { ok, text } = await request('GET', '/mystery', { verb: 'list' });
  const all = ok ? JSON.parse(text) : [];
  const card = ({ name, title, needs }) => h('li', {},
    h('button', { type: 'button', 'data-mystery': name, disabled: needs !== null, title: needs && plain(needs), onclick: () => run('start', name) },
      h('b', {}, title), h('code', {}, name), needs && h('small', {}, 'Needs ', ...prose(needs.split(';')[0]))));
  dialog.replaceChildren(
    h('header', {}, h('h2', {}, 'Mysteries'), h('button', { type: 'button', class: 'quiet', 'aria-label': 'Close', onclick: () => dialog.close() }, '✕')),
    h('p', { class: 'note' }, ...prose(ok ? 'Each one breaks this cluster for real, and tells you only what a user would report. You mend it in a terminal.' : text)),
    ...[...new Set(all.map(m => m.grade))].flatMap(grade =>
      [h('h3', {}, grade), h('ul', { class: 'drills' }, ...all.filter(m => m.grade === grade).map(card))]),
    h('footer', {}, h('code', {}, 'mk mystery start'), button('start', 'Draw one', { kind: 'primary' })));
  if (!dialog.open) dialog.showModal();
}

async function run(verb, name = '') {
  dialog.close();
  [busy, error] = [verb, ''];
  show();
  const { ok, text } = await request('POST', '/mystery', { verb, name });
  await refresh();
  [busy, error] = [null, ok ? '' : text];
  show();
  (actions.querySelector(`[data-mystery-verb=${verb}]`) ?? actions.firstChild)?.focus({ preventScroll: true });
}

function toggleSpoilers() {
  sessionStorage.setItem('spoiled', isSpoiled() ? '' : mystery.started);
  show();
  actions.querySelector('[data-mystery-verb=spoil]').focus();
}

function dismiss() {
  error = '';
  show();
}

function story() {
  if (!mystery?.isPlayable) return [h('h2', {}, 'Mystery')];
  const { title, name, grade, seed, report, hints, allHints, solution } = mystery;
  return [
    h('h2', {}, title), h('small', {}, `${name} · ${grade} · seed ${seed}`), h('blockquote', {}, ...prose(report)),
    h('p', { class: 'note' }, isOpen() ? '' : 'Find the cause in a terminal, with kubectl, mk ssh, crictl, etcdctl and logs. Mend it, and then check.'),
    ...hints.map((hint, i) => h('p', { 'data-hint': i + 1 }, h('b', {}, `Hint ${i + 1} of ${allHints}. `), ...prose(hint))),
    ...solution ? [h('h3', {}, 'What happened'), h('p', {}, ...prose(solution.cause)),
      ...commands('How to find it', solution.investigation), ...commands('How to repair it', solution.repair)] : [],
  ];
}

function buttons() {
  if (!mystery) return busy ? [] : [button('close', 'Close', { onclick: dismiss })];
  const { isPlayable, hints, allHints, solution } = mystery;
  return [
    isPlayable && button('check', 'Check my repair', { kind: 'primary' }),
    isPlayable && !isOpen() && hints.length < allHints && button('hint', 'Hint'),
    isPlayable && !solution && button('reveal', 'Reveal the solution'),
    !isOpen() && button('spoil', isSpoiled() ? 'Hide the cluster' : 'Show the cluster (may spoil it)', { onclick: toggleSpoilers }),
    button('end', 'End and restore'),
  ].filter(Boolean);
}

/** The state of the line above the buttons, and its text. */
function outcome() {
  if (BUSY[busy]) return ['busy', BUSY[busy]];
  if (error || !mystery) return ['failed', error];
  if (!mystery.isPlayable) return ['busy', 'The mystery is being started or ended. If that was interrupted, end it.'];
  return mystery.isSolved ? ['solved', '✓ Solved'] : ['failed', mystery.reason ? `✗ Not solved. ${mystery.reason}` : ''];
}

function show() {
  const state = JSON.stringify([mystery, busy, error, isSpoiled()]);
  if (state === shown) return;
  shown = state;
  const isRunning = mystery !== null || busy === 'start';
  set(document.body, 'data-cover', !isRunning ? 'none' : isOpen() || isSpoiled() ? 'lifted' : 'full');
  panel.hidden = !isRunning && !error;
  content.replaceChildren(...story());
  (content.querySelector('h3') ?? content.querySelector('[data-hint]:last-child'))?.scrollIntoView();
  actions.replaceChildren(...buttons());
  const [kind, text] = outcome();
  set(verdict, 'data-outcome', kind);
  verdict.replaceChildren(...prose(text));
}

async function refresh() {
  const number = ++latestRequest;
  const { ok, text } = await request('GET', '/mystery', { verb: 'status' });
  if (ok && number === latestRequest) mystery = JSON.parse(text);
}

async function follow() {
  if (!busy) await refresh();
  show();
  setTimeout(follow, INTERVAL);
}

panel.append(content, verdict, actions);
document.querySelector('aside').prepend(panel);
document.getElementById('drills').after(opener);
document.body.append(dialog);
follow();
