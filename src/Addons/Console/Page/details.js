// What is known of the selected process, and the commands that break or repair it.
import { h, s, set, setProse, setText, sync } from './dom.js';
import { bytes, condition, count, isSimulatedNode, latency, rate, role, span } from './format.js';
import { address } from './session.js';

const MAX_LOG = 60000;
const LOG_INTERVAL = 1000;

const COMMANDS = {
  kill: { text: 'Kill it without warning', when: p => p.pid },
  pause: { text: 'Freeze it', when: p => p.state === 'running' },
  resume: { text: 'Continue it', when: p => p.state === 'paused' },
  stop: { text: 'Stop it', when: p => p.pid },
  start: { text: 'Start it', when: p => !p.pid },
  cut: { text: 'Cut it off from', when: p => p.pid, hasOther: true },
  'fill-disk': { text: 'Fill its disk', when: p => p.pid && p.kind === 'store' },
  'slow-disk': { text: 'Slow its disk', when: p => p.pid && p.kind === 'store' },
  heal: { text: 'End its faults', when: p => p.reason.includes('mk heal') },
};

/** These apply to the node of a process, with its containers. */
const NODE_COMMANDS = {
  kill: { text: 'Kill its whole node', when: p => p.pid },
  cut: { text: 'Cut its node off', when: p => p.pid },
  start: { text: 'Start its node', when: p => !p.pid },
};

const SIMULATED_NODE_COMMANDS = {
  kill: { text: 'Kill it', when: p => p.state === 'running' },
  start: { text: 'Start it', when: p => p.state === 'stopped' },
};

/** A machine is not offered to be killed: that would end this console, too. */
const MACHINE_COMMANDS = {
  cut: { text: 'Cut this machine off', when: p => !p.reason.includes('the machine is cut off') },
};

export class Details {
  constructor(root, history, run, close) {
    this.root = root;
    this.history = history;
    this.run = run;
    this.title = h('h2');
    this.reason = h('p', { class: 'reason' });
    this.facts = h('dl', { class: 'facts' });
    this.charts = h('div', { class: 'charts' });
    this.commands = h('div', { class: 'commands', role: 'group', 'aria-label': 'Commands' });
    this.elsewhere = h('p', { class: 'note' });
    this.result = h('output');
    this.log = h('pre', { tabindex: '0', 'aria-label': 'Log' });
    root.append(h('header', {}, this.title, h('button', { type: 'button', class: 'quiet', 'aria-label': 'Close', onclick: close }, '✕')),
      this.reason, this.facts, this.charts, this.commands, this.elsewhere, this.result, this.log);
  }

  select(name, process) {
    this.name = name;
    this.root.hidden = !name;
    this.log.textContent = '';
    setProse(this.result, '');
    clearTimeout(this.timer);
    const hasNoLog = process && (process.remote || isSimulatedNode(process));
    if (name && !hasNoLog) this.readLog(name, -1);
  }

  show(view, process) {
    if (!process) return;
    this.commands.hidden = this.history.isPast;
    set(this.root, 'data-state', condition(process));
    setText(this.title, process.name);
    setProse(this.reason, process.reason);
    sync(this.facts, facts(process, this.history), f => f[0], ([name]) => h('div', {}, h('dt', {}, name), h('dd')), (e, f) => setText(e.lastChild, f[1]));
    sync(this.charts, charts(process, this.history), c => c.title, c => h('figure', {}, h('figcaption', {}, c.title), chart()), (e, c) => draw(e.lastChild, c.values));
    const others = view.processes.filter(p => p.name !== this.name && !p.remote).map(p => p.name);
    const possible = (commands, name) => view.verbs.filter(verb => commands[verb]?.when(process)).map(verb => ({ verb, name, ...commands[verb] }));
    const ofNode = process.node ? possible(view.machines.length ? MACHINE_COMMANDS : NODE_COMMANDS, process.node) : [];
    setText(this.elsewhere, process.remote ? `To see its log, or to break or repair it, use mk or the console on ${process.node}.` : '');
    sync(this.commands, process.remote ? [] : isSimulatedNode(process) ? possible(SIMULATED_NODE_COMMANDS, this.name) : [...possible(COMMANDS, this.name), ...ofNode],
      c => `${c.verb} ${c.name}`, c => this.createCommand(c, others, view.shell));
  }

  /** The shell is what a user types before `mk`. */
  createCommand({ verb, name, text, hasOther }, others, shell) {
    const code = h('code', {}, `${shell}mk ${verb} ${name}`);
    const choice = hasOther && h('select', {
      'aria-label': 'Cut it off from',
      onchange: () => setText(code, `${shell}mk ${verb} ${name}${choice.value && ` --from ${choice.value}`}`),
    }, h('option', { value: '' }, 'everything'), ...others.map(o => h('option', {}, o)));
    const button = h('button', {
      type: 'button', class: 'command', 'data-verb': verb, onclick: async () => {
        button.disabled = true;
        this.report(this.name, await this.run(verb, [name], choice?.value || null));
        button.disabled = false;
      },
    }, h('b', {}, text), code);
    return choice ? h('div', { class: 'choice' }, button, choice) : button;
  }

  report(name, { exitCode, output }) {
    if (name !== this.name) return;
    set(this.result, 'data-failed', exitCode !== 0);
    setProse(this.result, output);
  }

  async readLog(name, after) {
    try {
      const response = await fetch(address('/log', { name, after }));
      const part = response.ok ? await response.json() : { text: '', end: after };
      if (name !== this.name) return;
      if (part.text) this.addLog(part.text);
      after = part.end;
    } catch {
      // The console does not respond; the status says so.
    }
    if (name === this.name) this.timer = setTimeout(() => this.readLog(name, after), LOG_INTERVAL);
  }

  addLog(text) {
    const follows = this.log.scrollTop + this.log.clientHeight > this.log.scrollHeight - 20;
    const all = this.log.textContent + text;
    this.log.textContent = all.length > MAX_LOG ? all.slice(all.indexOf('\n', all.length - MAX_LOG) + 1) : all;
    if (follows) this.log.scrollTop = this.log.scrollHeight;
  }
}

function facts(process, history) {
  const n = process.numbers;
  return [
    ['State', process.state],
    [isSimulatedNode(process) ? 'Status' : 'Role', role(process)],
    ['Term', n.term !== undefined && count(n.term)],
    ['Log index', n.logIndex !== undefined && count(n.logIndex)],
    ['Disk write', n.diskSeconds !== undefined && latency(n.diskSeconds)],
    ['Free disk', n.diskFree !== undefined && bytes(n.diskFree)],
    ['Data', n.size !== undefined && bytes(n.size)],
    ['Requests/s', n.requests !== undefined && rate(history.rateOf(process.name))],
    ['Watches', n.watches !== undefined && count(n.watches)],
    ['Refused writes', n.refusedWrites !== undefined && count(n.refusedWrites)],
    ['Failed requests', n.failedRequests !== undefined && count(n.failedRequests)],
    ['Up for', process.uptime !== null && span(process.uptime)],
    ['Restarts', process.restarts > 0 && count(process.restarts)],
    ['CPU', process.cpu !== null && `${process.cpu.toFixed(1)}%`],
    ['Memory', process.memory !== null && bytes(process.memory)],
    ['Process', process.pid && String(process.pid)],
    ['Address', process.address.replace(/^unix:.*\//, '')],
  ].filter(([, value]) => value);
}

function charts(process, history) {
  const series = valueOf => history.series(process.name, valueOf);
  const growth = name => series(p => p.numbers[name]).map((v, i, all) => i && v >= all[i - 1] ? v - all[i - 1] : undefined);
  return [
    process.kind === 'store' && { title: 'Disk write', values: series(p => p.numbers.diskSeconds) },
    ['apiServer', 'host'].includes(process.kind) && { title: 'Requests', values: growth('requests') },
    !isSimulatedNode(process) && { title: 'CPU', values: series(p => p.cpu) },
  ].filter(Boolean);
}

const chart = () => {
  const svg = s('svg', { viewBox: '0 0 120 28', preserveAspectRatio: 'none', 'aria-hidden': 'true' });
  svg.append(s('path'));
  return svg;
};

/** A gap in the values is a gap in the line. */
function draw(svg, values) {
  const most = Math.max(...values.filter(v => v !== undefined && v !== null), 1e-9);
  let path = '';
  let isOpen = false;
  values.forEach((value, i) => {
    const isKnown = value !== undefined && value !== null;
    if (isKnown) path += `${isOpen ? 'L' : 'M'}${(120 - (values.length - 1 - i) * 2).toFixed(1)} ${(26 - 24 * value / most).toFixed(1)}`;
    isOpen = isKnown;
  });
  set(svg.firstChild, 'd', path);
}
