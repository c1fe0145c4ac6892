// Says what does not work, since when, what still works, and how to repair it.
import { h, plain, set, setProse, setText, sync } from './dom.js';
import { clock, span } from './format.js';

export class Status {
  constructor(root, run, resume) {
    this.root = root;
    this.run = run;
    this.state = h('span', {}, 'Connecting…');
    // The list changes every second, so screen readers get only the titles of its problems.
    this.titles = h('span', { class: 'unseen' });
    this.back = h('button', { type: 'button', class: 'quiet', hidden: true, onclick: resume }, 'Back to now');
    this.expander = h('button', { type: 'button', class: 'quiet', hidden: true, 'aria-expanded': 'false', onclick: () => this.toggle() });
    this.note = h('p', { class: 'note' });
    this.list = h('ul');
    const headline = h('p', { class: 'headline' }, h('span', { role: 'status' }, this.state, this.titles), this.back, this.expander);
    root.append(headline, this.note, this.list);
  }

  show({ view, clients }, { isPast, note }) {
    const problems = [...view.problems, ...problemsOfClients(clients, view)].sort((a, b) => b.outage - a.outage);
    const hasOutage = problems.some(p => p.outage);
    set(this.root, 'data-state', hasOutage ? 'outage' : problems.length ? 'degraded' : 'ok');
    const state = hasOutage ? 'Something does not work'
      : `The cluster's components are working${problems.length ? ', with reduced redundancy' : ''}`;
    setProse(this.state, isPast ? `${state} (as of ${clock(view.time)})` : state);
    setText(this.titles, problems.map(p => `. ${plain(p.title)}`).join(''));
    setProse(this.note, note);
    this.back.hidden = !isPast;
    sync(this.list, problems, p => p.id + p.outage, () => this.create(), (item, problem) => this.update(item, problem, view, isPast));
    this.showExpander();
  }

  get isExpanded() { return this.expander.ariaExpanded === 'true'; }

  toggle() {
    set(this.expander, 'aria-expanded', String(!this.isExpanded));
    this.showExpander();
  }

  /** The list leaves room for the diagram, so it may not show all that it has. */
  showExpander() {
    const count = this.list.children.length;
    const isCut = this.list.scrollHeight > this.list.clientHeight + 1;
    this.expander.hidden = count === 0 || !(isCut || this.isExpanded);
    setText(this.expander, this.isExpanded ? 'Show less' : count > 1 ? `Show all ${count} problems` : 'Show all');
  }

  disconnected(isFinal) {
    set(this.root, 'data-state', 'outage');
    setText(this.titles, '');
    setProse(this.state, isFinal
      ? 'This page is no longer signed in, or too many are open. `mk console` prints its address.'
      : 'The console does not respond, and what you see is old. `mk status` says why.');
    this.list.replaceChildren();
    this.list.known = undefined;
    this.showExpander();
  }

  create() {
    const parts = {
      title: h('strong'), since: h('span', { class: 'since' }), fails: h('dd'), works: h('dd'), paths: h('dd'), remedy: h('dd'),
      code: h('code'), result: h('output', { 'data-failed': true }),
    };
    parts.button = h('button', { type: 'button', class: 'command', onclick: () => this.repair(parts) }, h('b', {}, 'Repair it'), parts.code);
    const row = (name, title) => h('div', { 'data-row': name }, h('dt', {}, title), parts[name]);
    const rows = h('dl', {}, row('fails', 'Does not work'), row('paths', 'Broken paths'), row('works', 'Still works'), row('remedy', 'To repair it'));
    const item = h('li', {}, h('div', {}, parts.title, parts.since), rows, parts.button, parts.result);
    item.parts = parts;
    return item;
  }

  update(item, problem, { time: now, shell }, isPast) {
    const { title, since, fails, works, paths, code, remedy, button } = item.parts;
    const duration = span((Date.parse(now) - Date.parse(problem.since)) / 1000);
    setProse(title, problem.title);
    setText(since, problem.mayBeOlder ? `first seen at ${clock(problem.since)}, for at least ${duration}`
      : `since ${clock(problem.since)}, for ${duration}`);
    showRow(fails, problem.fails);
    showRow(works, problem.works);
    showRow(paths, (problem.paths ?? []).map(({ from, to }) => `${from} → ${to}`).join(', '));
    showRow(remedy, asProse(problem.repairElsewhere));
    setText(code, problem.repair.split(' && ').map(command => shell + command).join(' && '));
    set(item, 'data-outage', problem.outage);
    button.hidden = isPast || !problem.repair;
  }

  async repair({ code, button, result }) {
    button.disabled = true;
    for (const command of code.textContent.split(' && ')) {
      const [, verb, ...names] = command.slice(command.indexOf('mk ')).split(' ');
      const { exitCode, output } = await this.run(verb, names);
      setProse(result, exitCode === 0 ? '' : output);
      if (exitCode !== 0) break;
    }
    button.disabled = false;
  }
}

function showRow(value, text) {
  setProse(value, text);
  value.parentElement.hidden = !text;
}

/** Some remedies are a bare command, such as "on m2: mk start store-m2". */
const asProse = remedy => /^(on \S+: )?(sudo )?mk [^`]*$/.test(remedy) ? `\`${remedy}\`` : remedy;

/** The console's own requests that fail, unless the view explains them. Any outage is taken to explain those to the API. */
function problemsOfClients(clients, view) {
  const outages = view.problems.filter(p => p.outage);
  const names = problem => problem.title.split(/[^\w/-]+/);
  const isExplained = client => client.includes('/') ? outages.some(p => names(p).includes(client)) : outages.length > 0;
  return Object.entries(clients).filter(([client, { failure }]) => failure && !isExplained(client))
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([client, { failure: { title, error, since, mayBeOlder } }]) =>
      ({ id: `client ${client}`, outage: true, title, fails: error, works: '', repair: '', repairElsewhere: '', since, mayBeOlder }));
}
