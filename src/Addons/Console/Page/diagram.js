// The architecture: clients above, the store below. Lines are TCP connections that are open.
import { h, plain, set, setText, sync } from './dom.js';
import { condition, count, isSimulated, isSimulatedNode, latency, plural, rate, role } from './format.js';
import { BrokenPaths } from './broken-paths.js';
import { Clients } from './clients.js';
import { showDevices } from './devices.js';
import { Lines } from './lines.js';
import { Machines } from './machines.js';
import { Overview } from './overview.js';
import { Unscheduled } from './unscheduled.js';

export class Diagram {
  constructor(root, select, show, openTrace, openList) {
    this.openList = openList;
    this.openTrace = openTrace;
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
    this.host = group('host', 'Control plane', 'one process, which also simulates the nodes');
    this.machines = new Machines(group('machines', 'Machines', 'each runs pods; those of the control plane also have an API server and a member of the store'), this);
    this.overview = new Overview(group('overview', 'Nodes and pods', 'too many to draw each one'), this, show);
    this.overview.show(null);
    this.root = root;
    this.allServices = h('button', { type: 'button', class: 'link', onclick: () => openList('services', '') });
    root.querySelector('.services h2').append(this.allServices);
    this.unscheduled = new Unscheduled(this);
    root.append(this.unscheduled.root);
    this.lines = new Lines(root);
    this.brokenPaths = new BrokenPaths(root);
  }

  show(view, objects, history) {
    set(this.root, 'data-machines', view.machines.length > 0);
    if (isSimulated(view) && !this.isSimulated) this.simulate();
    set(this.root, 'data-large', Boolean(objects?.summary));
    this.clients.show(objects, history);
    this.overview.show(objects, history);
    if (view.machines.length) this.machines.show(view, objects, history);
    else this.showLayers(view, objects, history);
    const hasMoreServices = objects?.serviceCount > objects?.services.length;
    setText(this.allServices, hasMoreServices ? `List ${plural(objects.serviceCount, 'Service')}` : '');
    this.unscheduled.show(objects);
    this.lines.show(view, flows(objects, history));
    this.brokenPaths.show(view);
  }

  /** A simulated cluster has one process instead of the layers, and no traffic. */
  simulate() {
    this.isSimulated = true;
    set(this.root, 'data-simulated', true);
    setText(this.root.querySelector('.services small'), 'with their ready pods');
  }

  showLayers(view, objects, history) {
    const kind = (...kinds) => view.processes.filter(p => kinds.includes(p.kind));
    this.showBoxes(this.loops, kind('scheduler', 'controllerManager', 'cloudControllerManager'), history);
    this.showBoxes(this.balancer, kind('loadBalancer'), history);
    this.showBoxes(this.servers, kind('apiServer'), history);
    this.showBoxes(this.stores, kind('store'), history);
    this.showBoxes(this.host, kind('host'), history);
    this.showNodes(view, objects, history);
  }

  showBoxes(parent, processes, history) {
    sync(parent, processes, p => p.name, p => this.createBox(p), (box, p) => this.updateBox(box, p, factsOf(p, history)));
  }

  select(name) {
    this.overview.select(name);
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
    set(box, 'title', plain(process.reason) || null);
    setText(box.parts.name, isSimulatedNode(process) ? 'simulated kubelet' : process.node ? shortName(process) : process.name);
    setText(box.parts.badge, state === 'ok' ? role(process) : state === 'warning' ? weakness(process) : process.state);
    set(box, 'aria-label', process.node ? `${process.name}, ${state === 'warning' ? 'unhealthy' : process.state}` : null);
    const shown = state !== 'ok' && state !== 'warning' ? [] : facts.filter(Boolean);
    sync(box.parts.facts, shown.map((text, i) => ({ text, i })), f => f.i, () => h('span'), (e, f) => setText(e, f.text));
  }

  showNodes(view, objects, history) {
    const names = [...new Set(view.processes.filter(p => p.node).map(p => p.node))];
    sync(this.nodes, names, name => name, name => this.createNode(name), (card, name) => {
      this.showBoxes(card.parts.agents, view.processes.filter(p => p.node === name), history);
      this.updateNode(card, name, objects, history);
    });
    set(this.nodes, 'data-many', names.length > 4);
  }

  /** What the API says of a node and its pods. */
  updateNode(card, name, objects, history) {
    const endpoints = (objects?.services ?? []).flatMap(service => service.endpoints);
    const trafficOf = pod => history.trafficOf(endpoints.filter(e => e.pod === `${pod.namespace}/${pod.name}`));
    const pods = podsOf(objects, name);
    const node = objects?.nodes.find(o => o.name === name);
    showDevices(card, node, this.openList);
    this.showNode(card, this.stateOf(node), pods, node?.podCount ?? 0, trafficOf);
  }

  stateOf(node) { return !node ? '' : node.ready !== 'True' ? 'NotReady' : node.unschedulable ? 'cordoned' : 'Ready'; }

  /** Fills the card of a node with the first of its pods. */
  showNode(card, state, pods, podCount, trafficOf) {
    set(card, 'data-ready', state);
    setText(card.parts.state, state);
    sync(card.parts.pods, pods, p => `${p.namespace}/${p.name}`,
      pod => h('li', {}, h('i', { class: 'dot' }), this.createPod(pod), h('small')), (item, pod) => this.updatePod(item, pod, trafficOf(pod)));
    setText(card.parts.more, podCount > pods.length ? `and ${plural(podCount - pods.length, 'more pod')}` : podCount ? '' : 'no pods');
    card.parts.more.disabled = podCount === 0;
  }

  /** Leads to all pods of a node. */
  createMore(node) {
    return h('button', { type: 'button', class: 'link more-pods', onclick: () => this.openList('pods', `node:${node}`) });
  }

  createPod(pod) {
    return h('button', { type: 'button', class: 'pod', 'data-pod': `${pod.namespace}/${pod.name}`, onclick: () => this.openTrace(pod) }, pod.name);
  }

  createNode(name) {
    const parts = { state: h('span', { class: 'badge' }), agents: h('div', { class: 'agents' }), pods: h('ul'), more: this.createMore(name) };
    const card = h('section', { class: 'node', 'aria-label': name }, h('h3', { onclick: () => this.onSelect(this.isSimulated ? name : `kubelet-${name}`) }, name, parts.state), parts.agents, parts.pods, parts.more);
    card.dataset.node = name;
    card.parts = parts;
    return card;
  }

  updatePod(item, pod, traffic) {
    const note = item.lastChild;
    setText(note, pod.state !== 'Running' ? pod.state : !pod.ready ? 'not ready' : traffic >= 0.05 ? `${rate(traffic)}/s` : '');
    set(item, 'data-system', pod.namespace === 'kube-system');
    set(item, 'title', `${pod.namespace}/${pod.name}: ${pod.state}${pod.restarts ? `, restarted ${plural(pod.restarts, 'time')}` : ''}. Click for its trace.`);
    set(item, 'data-state', pod.ready || pod.state === 'Succeeded' ? 'ok' : /Running|Pending|Creating|Terminating/.test(pod.state) ? 'warning' : 'down');
  }
}

/** Inside the card of its node, a process needs no more than its kind. */
const shortName = ({ name, node }) => name.endsWith(`-${node}`) ? name.slice(0, -node.length - 1) : name;

const podsOf = (objects, node) => (objects?.pods ?? []).filter(p => p.node === node);

const factsOf = ({ name, kind, node, numbers, components }, history) =>
  kind === 'host' ? [components.join(', '), `${rate(history.rateOf(name))} requests/s`, `${count(numbers.watches ?? 0)} watches`]
  : kind === 'loadBalancer' && !node ? ['the one address for kubectl and everything above']
  : numbers.requests !== undefined ? [`${rate(history.rateOf(name))} requests/s`, `${count(numbers.watches ?? 0)} watches`]
  : numbers.logIndex !== undefined ? [`term ${numbers.term}`, `log ${count(numbers.logIndex)}`, `disk ${latency(numbers.diskSeconds ?? 0)}`]
  : [];

/** From each Service to each node that gets some of its connections. */
const flows = (objects, history) => (objects?.services ?? []).flatMap(({ key, endpoints }) => [...new Set(endpoints.map(e => e.node))]
  .map(node => ({ service: key, node, rate: history.trafficOf(endpoints.filter(e => e.node === node)) }))).filter(flow => flow.rate > 0);

/** An API server that has lost its store still answers reads from its cache. */
const weakness = process => process.kind === 'apiServer' && process.reason.includes('etcd') ? 'reads only'
  : process.reason.includes('NOSPACE') ? 'no space' : process.reason.includes('cut off') ? 'cut off' : process.reason.includes('is slow') ? 'slow disk'
  : role(process) === 'no leader' ? 'no leader' : 'unhealthy';
