// The trace of a pod: a list of its steps, which can be played on the diagram.
import { h, prose, set, setProse, setText, sync } from './dom.js';
import { latency, plural, span } from './format.js';
import { request } from './session.js';
import { TraceMarker } from './trace-marker.js';

const MAX_STEPS = 1000;
const STEP_INTERVAL = 1400;
const PAUSE = 2000;
const MAX_PAUSE = 15000;

export class Trace {
  constructor(root, diagram) {
    this.root = root;
    this.marker = new TraceMarker(diagram);
    this.steps = [];
    const button = (text, onclick, label = null) => h('button', { type: 'button', class: 'quiet', 'aria-label': label, onclick }, text);
    this.title = h('h2');
    this.summary = h('p', { class: 'outcome', role: 'status' });
    this.reason = h('p', { class: 'why' });
    this.play = h('button', { type: 'button', class: 'primary', onclick: () => this.player ? this.pause() : this.start() }, 'Play');
    this.all = button('All steps', () => this.open(this.pod, !this.showsAll));
    this.position = h('small');
    this.controls = h('div', { class: 'controls' }, this.play, button('←', () => this.move(-1), 'Previous step'),
      button('→', () => this.move(1), 'Next step'), this.position, this.all);
    this.list = h('ol');
    this.more = h('button', { type: 'button', class: 'link', onclick: () => this.showMore() });
    this.command = h('code');
    root.append(h('header', {}, this.title, button('✕', () => this.close(), 'Close')), this.summary, this.reason, this.controls, this.list, this.more,
      this.command);
  }

  get isOpen() { return !this.root.hidden; }

  get index() { return this.steps.findIndex(step => step.id === this.current); }

  open(pod, showsAll = false) {
    this.close();
    this.pod = pod;
    this.showsAll = showsAll;
    this.limit = MAX_STEPS;
    this.root.hidden = false;
    set(this.all, 'aria-pressed', String(showsAll));
    setText(this.title, `Trace of ${pod.name}`);
    setText(this.command, `${this.shell ?? ''}mk trace pod/${pod.name} -n ${pod.namespace}`);
    this.show({ summary: 'Reading the recorded steps…' });
    this.load(this.visit = {});
  }

  close() {
    this.pause();
    clearTimeout(this.timer);
    this.visit = null;
    this.root.hidden = true;
    this.select(null);
  }

  /** Reads the trace again until it is done and has stopped growing. The answer to an earlier visit is dropped. */
  async load(visit) {
    if (document.hidden) return this.loadLater(visit);
    const { ok, text } = await request('GET', '/trace', { namespace: this.pod.namespace, pod: this.pod.name, all: this.showsAll });
    if (visit !== this.visit) return;
    const result = ok ? JSON.parse(text) : { exitCode: 1, output: text };
    if (result.exitCode !== 0 && visit.steps) return this.loadLater(visit);
    if (result.exitCode !== 0) return this.show({ summary: 'There is no trace.', reason: result.output.replace(/^error: /, '') });
    const trace = JSON.parse(result.output);
    this.show(trace);
    const isFinal = ['done', 'failed', 'refused'].includes(trace.state) && trace.allSteps === visit.steps && trace.steps.every(step => step.took !== null);
    if (trace.allSteps !== visit.steps) visit.pause = 0;
    visit.steps = trace.allSteps;
    if (!isFinal) this.loadLater(visit);
  }

  /** Each reading starts a process, so the pauses grow while nothing happens. */
  loadLater(visit) {
    visit.pause = Math.min((visit.pause ?? 0) + PAUSE, MAX_PAUSE);
    this.timer = setTimeout(() => this.load(visit), visit.pause);
  }

  showMore() {
    this.limit += MAX_STEPS;
    this.show(this.shown);
  }

  show(trace) {
    const { state = null, summary, reason, steps = [], incomplete = [] } = this.shown = trace;
    this.steps = steps.slice(0, this.limit);
    set(this.root, 'data-outcome', state);
    setProse(this.summary, summary);
    setProse(this.reason, [reason, incomplete.length > 0 && `Steps may be missing: there was no room for all in ${incomplete.join(', ')}.`]
      .filter(Boolean).join(' '));
    setText(this.more, steps.length > this.limit ? `and ${plural(steps.length - this.limit, 'more step')}` : '');
    this.controls.hidden = steps.length === 0;
    sync(this.list, this.steps, step => `${step.id} ${step.took} ${step.times} ${step.cause}`, step => this.createStep(step));
    if (this.index >= 0) this.mark();
    else this.select((state !== 'done' && this.steps.findLast(step => step.problem)) || this.steps[0]);
  }

  createStep(step) {
    const onclick = () => {
      this.pause();
      this.select(step);
    };
    return h('li', { 'data-id': step.id, 'data-cause': step.cause, 'data-step': step.name, 'data-part': step.isPart, 'data-failed': step.problem !== null },
      h('button', { type: 'button', onclick },
        h('time', {}, duration(step.at)),
        h('span', { class: 'who' }, h('b', {}, step.name), h('small', { class: 'process' }, step.process),
          h('small', { class: 'took' }, step.took === null ? 'not ended' : duration(step.took))),
        h('span', { class: 'text' }, ...prose(step.text), step.times > 1 ? ` (${step.times} times)` : ''),
        ...step.details.map(detail => h('small', { class: 'detail' }, ...prose(detail))),
        step.problem && h('span', { class: 'problem' }, ...prose(step.problem)),
        h('code', {}, step.source)));
  }

  select(step) {
    this.current = step?.id;
    this.mark();
    this.list.children[this.index]?.scrollIntoView({ block: 'center' });
  }

  mark() {
    const index = this.index;
    [...this.list.children].forEach((item, i) => set(item, 'aria-current', i === index && 'step'));
    setText(this.position, `${index + 1} of ${this.steps.length}`);
    this.marker.show(this.steps.slice(0, index + 1));
  }

  move(by) {
    this.pause();
    this.select(this.steps[this.index + by] ?? this.steps[this.index]);
  }

  start() {
    if (this.index === this.steps.length - 1) this.select(this.steps[0]);
    setText(this.play, 'Pause');
    this.player = setInterval(() => this.index + 1 < this.steps.length ? this.select(this.steps[this.index + 1]) : this.pause(), STEP_INTERVAL);
  }

  pause() {
    clearInterval(this.player);
    this.player = null;
    setText(this.play, 'Play');
  }
}

const duration = ms => ms < 0.995 ? `${ms.toFixed(2)} ms` : ms < 120000 ? latency(ms / 1000) : span(ms / 1000);
