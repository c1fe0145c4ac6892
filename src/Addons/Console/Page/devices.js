// The devices in the card of a node: a line for each driver or extended resource, which opens to show who holds what.
import { h, set, setText, sync } from './dom.js';
import { count } from './format.js';

export function showDevices(card, groups = []) {
  if (!card.parts.devices) card.parts.more.after(card.parts.devices = h('div', { class: 'devices' }));
  sync(card.parts.devices, groups, group => group.name, createGroup, updateGroup);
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
