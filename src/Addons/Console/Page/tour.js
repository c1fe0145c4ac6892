// A drill as a guided tour: choose it, predict what will happen, watch it, and compare.
import { h, prose, set, setProse, setText, sync } from './dom.js';
import { count } from './format.js';
import { request } from './session.js';

export class Tour {
  drills = [];

  /** What a user types before `mk`. */
  shell = '';

  /** The drill that runs or last ran, in any page. */
  drill = null;

  /** The drill that this page has started, with the answer that was chosen. */
  mine = JSON.parse(sessionStorage.getItem('prediction'));

  /** The panel shows the progress beside the diagram; the dialog everything else. */
  constructor(panel, dialog) {
    this.panel = panel;
    this.dialog = dialog;
    this.title = h('h2');
    this.button = h('button', { type: 'button', class: 'quiet', onclick: () => this.drill.state === 'ended' ? this.dismiss() : this.stop() });
    this.note = h('p', { class: 'note' });
    this.steps = h('ol', { class: 'steps', role: 'log', tabindex: '0', 'aria-label': 'Steps of the drill' });
    this.result = h('button', { type: 'button', class: 'primary', onclick: () => this.showVerdict() }, 'Show the verdict');
    panel.append(h('header', {}, this.title, this.button), this.note, this.steps, this.result);
  }

  async load() {
    if (this.drills.length) return '';
    const { ok, text } = await request('GET', '/drills');
    if (ok) this.drills = JSON.parse(text);
    return ok ? '' : text;
  }

  open(title, ...content) {
    const heading = h('h2', { id: 'tour-title', tabindex: '-1' }, title);
    const close = h('button', { type: 'button', class: 'quiet', 'aria-label': 'Close', onclick: () => this.dialog.close() }, '✕');
    this.dialog.replaceChildren(h('header', {}, heading, close), ...content.filter(Boolean));
    if (!this.dialog.open) this.dialog.showModal();
    heading.focus();
  }

  async showList() {
    const error = await this.load();
    this.open('Drills', h('p', { class: 'note' }, ...prose(error || 'Each drill breaks this cluster for real, under load, and repairs it. Can you predict what happens?')),
      h('ul', { class: 'drills' }, ...this.drills.map(drill => h('li', {},
        h('button', { type: 'button', 'data-drill': drill.name, onclick: () => this.ask(drill) }, h('b', {}, drill.title), h('code', {}, drill.name))))));
  }

  ask(drill) {
    const output = h('output', { 'data-failed': true });
    const submit = async event => {
      event.preventDefault();
      this.mine = { name: drill.name, answer: Number(new FormData(event.target).get('answer')), after: this.drill?.started };
      sessionStorage.setItem('prediction', JSON.stringify(this.mine));
      const { ok, text } = await request('POST', '/drill', { name: drill.name });
      if (!ok) setProse(output, text);
      else if (output.isConnected) this.dialog.close();
    };
    this.open(drill.title, h('form', { onsubmit: submit },
      h('fieldset', {}, h('legend', {}, ...prose(drill.question)), ...drill.answers.map((answer, i) =>
        h('label', { class: 'answer' }, h('input', { type: 'radio', name: 'answer', value: i, required: true }), h('span', {}, ...prose(answer))))),
      output,
      h('footer', {}, h('button', { type: 'button', class: 'quiet', onclick: () => this.showList() }, 'All drills'),
        h('code', {}, `${this.shell}mk drill run ${drill.name}`), h('button', { class: 'primary' }, 'Run it and watch'))));
  }

  async update(drill) {
    const hasEnded = this.drill && this.drill.state !== 'ended' && drill.state === 'ended';
    this.drill = drill;
    await this.load();
    this.showProgress();
    if (hasEnded && this.prediction !== undefined) this.showVerdict();
  }

  get known() { return this.drills.find(d => d.name === this.drill.name); }

  get verdict() { return this.drill.progress.at(-1)?.verdict; }

  /** The answer that was chosen in this page for this run, if any. */
  get prediction() { return this.mine?.name === this.drill.name && this.mine.after !== this.drill.started ? this.mine.answer : undefined; }

  showProgress() {
    const { name, started, state, progress, error } = this.drill;
    const predicted = this.known?.answers[this.prediction];
    this.panel.hidden = sessionStorage.getItem('dismissed') === started;
    set(this.panel, 'data-state', state);
    setText(this.title, this.known?.title ?? name);
    setText(this.button, state === 'ended' ? 'Close' : 'Stop');
    this.button.disabled = state === 'stopping';
    setProse(this.note, state === 'stopping' ? 'Repairing the cluster…' : state === 'ended' && !this.verdict ? error
      : !progress.length ? 'Starting three web servers and their clients…' : predicted ? `You predict: ${predicted}` : '');
    const steps = progress.map(p => p.step).filter(Boolean);
    sync(this.steps, steps, step => `${started} ${step.at} ${step.text}`, createStep);
    this.result.hidden = state !== 'ended' || !this.verdict;
    this.steps.scrollTop = this.steps.scrollHeight;
  }

  showVerdict() {
    const { verdict, known, prediction } = this;
    if (!verdict || !known) return;
    const answers = known.answers.map((answer, i) => h('li', { class: 'answer', 'data-right': i === known.correct, 'data-chosen': i === prediction },
      h('span', {}, ...prose(answer)), h('small', {}, [i === prediction && 'your prediction', i === known.correct && 'correct'].filter(Boolean).join(', '))));
    this.open(known.title, h('p', { class: 'question' }, ...prose(known.question)), h('ul', {}, ...answers),
      h('p', {}, ...prose(known.expected)),
      h('h3', { class: 'outcome', 'data-passed': verdict.passed }, verdict.passed ? '✓ The drill has passed' : '✗ The drill has failed'),
      verdict.problems.length > 0 && h('ul', { class: 'problems' }, ...verdict.problems.map(p => h('li', {}, ...prose(p)))),
      h('dl', { class: 'numbers' }, ...numbers(verdict).map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value)))),
      h('ul', { class: 'note' }, ...verdict.served.map(r => h('li', {},
        `${r.name}: ${count(r.failed)} of ${count(r.total)} failed${r.failed ? ` (${r.errors})` : ''}`)), ...verdict.guarantees.map(g => h('li', {}, ...prose(g)))),
      h('footer', {}, h('button', { type: 'button', class: 'quiet', onclick: () => this.dialog.close() }, 'Back to the timeline'),
        h('button', { type: 'button', class: 'primary', onclick: () => this.showList() }, 'Another drill')));
  }

  async stop() {
    const { ok, text } = await request('DELETE', '/drill');
    if (!ok) setProse(this.note, text);
  }

  dismiss() {
    sessionStorage.setItem('dismissed', this.drill.started);
    this.panel.hidden = true;
  }
}

const seconds = value => value === null ? '–' : `${value.toFixed(1)} s`;

const createStep = ({ kind, text, after }) => h('li', { 'data-step': kind }, h('b', {}, kind),
  h('span', {}, ...text.startsWith('mk ') ? [h('code', {}, text)] : prose(text), after === null ? null : h('small', {}, ` after ${seconds(after)}`)));

const numbers = verdict => [
  ['until it was noticed', seconds(verdict.detected)],
  ['until it recovered', seconds(verdict.recovered)],
  [`of ${count(verdict.acknowledged)} acknowledged writes lost`, count(verdict.lost)],
  ['pods restarted without cause', count(verdict.restartedPods)],
];
