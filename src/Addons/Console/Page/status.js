// Says what does not work, since when, what still works, and how to repair it.
import { h, set, setText, sync } from './dom.js';
import { clock, span } from './format.js';

export class Status {
  constructor(root, run) {
    this.root = root;
    this.run = run;
    this.state = h('span', {}, 'Connecting…');
    // The list changes every second, so screen readers get only the titles of its problems.
    this.titles = h('span', { class: 'unseen' });
    this.list = h('ul');
    root.append(h('p', { class: 'headline', role: 'status' }, this.state, this.titles), this.list);
  }

  show(view, isPast) {
    const outages = view.problems.filter(p => p.outage);
    set(this.root, 'data-state', outages.length ? 'outage' : view.problems.length ? 'degraded' : 'ok');
    const state = outages.length ? 'Something does not work'
      : `The cluster's components are working${view.problems.length ? ', with reduced redundancy' : ''}`;
    setText(this.state, isPast ? `${state} (as of ${clock(view.time)})` : state);
    setText(this.titles, view.problems.map(p => `. ${p.title}`).join(''));
    sync(this.list, view.problems, p => p.id + p.outage, () => this.create(), (item, problem) => this.update(item, problem, view, isPast));
  }

  disconnected(isFinal) {
    set(this.root, 'data-state', 'outage');
    setText(this.titles, '');
    setText(this.state, isFinal
      ? 'This page is no longer signed in, or too many are open. `mk console` prints its address.'
      : 'The console does not respond, and what you see is old. `mk status` says why.');
    this.list.replaceChildren();
    this.list.known = undefined;
  }

  create() {
    const parts = { title: h('strong'), since: h('span', { class: 'since' }), fails: h('dd'), works: h('dd'), code: h('code'), elsewhere: h('code'), result: h('output', { 'data-failed': true }) };
    parts.button = h('button', { type: 'button', class: 'command', onclick: () => this.repair(parts) }, h('b', {}, 'Repair it'), parts.code);
    const item = h('li', {}, h('div', {}, parts.title, parts.since),
      h('dl', {}, h('div', {}, h('dt', {}, 'Does not work'), parts.fails), h('div', {}, h('dt', {}, 'Still works'), parts.works)), h('div', { class: 'repairs' }, parts.button, parts.elsewhere), parts.result);
    item.parts = parts;
    return item;
  }

  update(item, problem, { time: now, shell }, isPast) {
    const { title, since, fails, works, code, elsewhere, button } = item.parts;
    setText(title, problem.title);
    setText(since, `since ${clock(problem.since)}, for ${span((Date.parse(now) - Date.parse(problem.since)) / 1000)}`);
    setText(fails, problem.fails);
    setText(works, problem.works);
    setText(code, problem.repair.split(' && ').map(command => shell + command).join(' && '));
    setText(elsewhere, problem.repairElsewhere);
    set(item, 'data-outage', problem.outage);
    button.hidden = isPast || !problem.repair;
  }

  async repair({ code, button, result }) {
    button.disabled = true;
    for (const command of code.textContent.split(' && ')) {
      const [, verb, ...names] = command.slice(command.indexOf('mk ')).split(' ');
      const { exitCode, output } = await this.run(verb, names);
      setText(result, exitCode === 0 ? '' : output);
      if (exitCode !== 0) break;
    }
    button.disabled = false;
  }
}
