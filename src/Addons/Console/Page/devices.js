// The devices in the card of a node: a line for each driver or extended resource, which opens to show who holds what.
import { h, set, setText, sync } from './dom.js';
import { count } from './format.js';

export function showDevices(card, node, openList) {
  const { parts } = card;
  if (!parts.devices) {
    const onclick = () => openList('devices', `node:${card.ariaLabel}`);
    parts.devices = h('div', { class: 'devices' });
    parts.allDevices = h('button', { type: 'button', class: 'link', onclick }, 'All devices');
    parts.more.after(parts.devices, parts.allDevices);
  }
  sync(parts.devices, node?.devices ?? [], group => group.name, createGroup, updateGroup);
  parts.allDevices.hidden = !node?.hasMoreDevices;
}

function createGroup({ name }) {
  const parts = { use: h('small'), problem: h('em'), list: h('dl') };
  const details = h('details', {}, h('summary', {}, name, ' ', parts.use, ' ', parts.problem), parts.list);
  details.parts = parts;
  return details;
}

function updateGroup({ parts }, group) {
  setText(parts.use, `${count(group.used)} of ${count(group.count)} in use`);
  setText(parts.problem, group.unavailable ? `${count(group.unavailable)} unavailable` : '');
  sync(parts.list, [...group.devices.entries()], ([i]) => i, () => h('div', {}, h('dt'), h('dd', {}, h('span'), ' ', h('em'))), (row, [, device]) => {
    set(row, 'data-free', !device.holders);
    setText(row.firstChild, device.name);
    setText(row.lastChild.firstChild, device.holders || (device.problem ? '' : 'free'));
    setText(row.lastChild.lastChild, device.problem);
  });
}
