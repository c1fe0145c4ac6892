// The architecture: clients above, the store below. Lines are TCP connections that are open.
import { h, set, setText, sync } from './dom.js';
import { condition, count, latency, plural, rate, role } from './format.js';
import { Clients } from './clients.js';
import { Lines } from './lines.js';

const MAX_PODS = 7;

export class Diagram {
  constructor(root, select) {
    this.onSelect = select;
    this.boxes = new Map();
    const group = (kind, title, note) => {
      const content = h('div', { class: 'boxes' });
      root.append(h('section', { class: `layer ${kind}`, 'aria-label': title }, h('h2', {}, title, h('small', {}, note)), content));
      return content;
    };
    this.clients = new Clients(group('clients', 'A client of the API', 'last 30 s'), group('services', 'Services', 'with their ready pods, and the connections that the nodes have counted'));
    this.loops = group('loops', 'Controllers', 'the leader holds a Lease');
    this.nodes = group('nodes', 'Nodes', 'run the pods');
    this.balancer = group('balancer', 'Load balancer', 'HTTPS');
    this.servers = group('servers', 'API servers', 'all equal, without state');
    this.stores = group('stores', 'Store', 'Raft: a majority decides');
    this.pending = h('p', { class: 'pending' });
    this.loops.after(this.pending);
    this.lines = new Lines(root);
  }

  show(view, objects, history) {
    const kind = (...kinds) => view.processes.filter(p => kinds.includes(p.kind));
    const boxes = (parent, processes, facts) =>
      sync(parent, processes, p => p.name, p => this.createBox(p), (box, p) => this.updateBox(box, p, facts(p)));
    boxes(this.loops, kind('scheduler', 'controllerManager', 'cloudControllerManager'), () => []);
    boxes(this.balancer, kind('loadBalancer'), () => ['the one address for kubectl and everything above']);
    boxes(this.servers, kind('apiServer'), p => p.numbers.requests === undefined ? [] :
      [`${rate(history.rateOf(p.name))} requests/s`, `${count(p.numbers.watches ?? 0)} watches`]);
    boxes(this.stores, kind('store'), p => p.numbers.logIndex === undefined ? [] :
      [`term ${p.numbers.term}`, `log ${count(p.numbers.logIndex)}`, `disk ${latency(p.numbers.diskSeconds ?? 0)}`]);
    this.clients.show(objects, history);
    this.showNodes(view, objects, history);
    this.lines.show(view, flows(objects, history));
  }

  select(name) {
    for (const [key, box] of this.boxes) set(box, 'aria-pressed', String(key === name));
  }

  focus(name) { this.boxes.get(name)?.focus(); }

  createBox(process) {
    const parts = { name: h('b'), badge: h('span', { class: 'badge' }), facts: h('span', { class: 'facts' }) };
    const box = h('button', { type: 'button', class: 'box', 'aria-pressed': 'false', onclick: () => this.onSelect(process.name) },
      h('span', { class: 'name' }, h('i', { class: 'dot' }), parts.name, parts.badge), parts.facts);
    box.parts = parts;
    box.dataset.process = process.name;
    this.boxes.set(process.name, box);
    return box;
  }

  updateBox(box, process, facts) {
    const state = condition(process);
    set(box, 'data-state', state);
    set(box, 'data-role', state === 'ok' ? role(process) : null);
    set(box, 'title', process.reason || null);
    setText(box.parts.name, process.name);
    setText(box.parts.badge, state === 'ok' ? role(process) : state === 'warning' ? weakness(process) : process.state);
    set(box, 'aria-label', process.node ? `${process.name}, ${state === 'warning' ? 'unhealthy' : process.state}` : null);
    const shown = state === 'down' || state === 'paused' ? [] : facts.filter(Boolean);
    sync(box.parts.facts, shown.map((text, i) => ({ text, i })), f => f.i, () => h('span'), (e, f) => setText(e, f.text));
  }

  showNodes(view, objects, history) {
    const names = [...new Set(view.processes.filter(p => p.node).map(p => p.node))];
    const isSystem = pod => Number(pod.namespace === 'kube-system');
    const podsOf = name => (objects?.pods ?? []).filter(p => p.node === name).sort((a, b) => isSystem(a) - isSystem(b));
    const endpoints = (objects?.services ?? []).flatMap(service => service.endpoints);
    const trafficOf = pod => history.trafficOf(endpoints.filter(e => e.pod === `${pod.namespace}/${pod.name}`));
    sync(this.nodes, names, name => name, name => this.createNode(name), (card, name) => {
      const node = objects?.nodes.find(o => o.name === name);
      const state = !node ? '' : node.ready !== 'True' ? 'NotReady' : node.unschedulable ? 'cordoned' : 'Ready';
      set(card, 'data-ready', state);
      setText(card.parts.state, state);
      sync(card.parts.agents, view.processes.filter(p => p.node === name), p => p.name, p => this.createBox(p), (box, p) => {
        this.updateBox(box, p, []);
        setText(box.parts.name, p.kind);
      });
      const pods = podsOf(name);
      sync(card.parts.pods, pods.slice(0, pods.length > MAX_PODS ? MAX_PODS - 1 : MAX_PODS), p => `${p.namespace}/${p.name}`,
        () => h('li', {}, h('i', { class: 'dot' }), h('span'), h('small')), (item, pod) => this.updatePod(item, pod, trafficOf(pod)));
      setText(card.parts.more, pods.length > MAX_PODS ? `and ${plural(pods.length - MAX_PODS + 1, 'more pod')}` : pods.length ? '' : 'no pods');
    });
    set(this.nodes, 'data-many', names.length > 4);
    const waiting = podsOf('').length;
    setText(this.pending, waiting ? `${plural(waiting, 'pod')} not scheduled yet` : '');
  }

  createNode(name) {
    const parts = { state: h('span', { class: 'badge' }), agents: h('div', { class: 'agents' }), pods: h('ul'), more: h('p', { class: 'more' }) };
    const card = h('section', { class: 'node', 'aria-label': name }, h('h3', { onclick: () => this.onSelect(`kubelet-${name}`) }, name, parts.state), parts.agents, parts.pods, parts.more);
    card.dataset.node = name;
    card.parts = parts;
    return card;
  }

  updatePod(item, pod, traffic) {
    const [, name, note] = item.children;
    setText(name, pod.name);
    setText(note, pod.state !== 'Running' ? pod.state : !pod.ready ? 'not ready' : traffic >= 0.05 ? `${rate(traffic)}/s` : '');
    set(item, 'data-system', pod.namespace === 'kube-system');
    set(item, 'title', `${pod.namespace}/${pod.name}: ${pod.state}${pod.restarts ? `, restarted ${plural(pod.restarts, 'time')}` : ''}`);
    set(item, 'data-state', pod.ready || pod.state === 'Succeeded' ? 'ok' : /Running|Pending|Creating|Terminating/.test(pod.state) ? 'warning' : 'down');
  }
}

/** From each Service to each node that gets some of its connections. */
const flows = (objects, history) => (objects?.services ?? []).flatMap(({ key, endpoints }) => [...new Set(endpoints.map(e => e.node))]
  .map(node => ({ service: key, node, rate: history.trafficOf(endpoints.filter(e => e.node === node)) }))).filter(flow => flow.rate > 0);

/** An API server that has lost its store still answers reads from its cache. */
const weakness = process => process.kind === 'apiServer' && process.reason.includes('etcd') ? 'reads only'
  : process.reason.includes('NOSPACE') ? 'no space' : process.reason.includes('cut off') ? 'cut off' : process.reason.includes('is slow') ? 'slow disk'
  : role(process) === 'no leader' ? 'no leader' : 'unhealthy';
