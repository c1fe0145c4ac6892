// Small functions to build and update the page. Text is always set as text, never as HTML.

/** Creates an element. Properties that begin with "on" are handlers, others are attributes; null and false leave them out. */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else set(element, name, value);
  }
  element.append(...children.filter(child => child !== null && child !== undefined));
  return element;
}

export function s(tag, attributes = {}) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  return element;
}

/** Sets an attribute only if it changes, so that screen readers and the browser have nothing to do otherwise. */
export function set(element, name, value) {
  if (value === null || value === undefined || value === false) {
    if (element.hasAttribute(name)) element.removeAttribute(name);
  } else {
    const text = value === true ? '' : String(value);
    if (element.getAttribute(name) !== text) element.setAttribute(name, text);
  }
}

export function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** The parts of a text, with what stands between two backticks as code. A backtick without a partner stays. */
export const prose = text => text.split(/`([^`]+)`/).map((part, i) => i % 2 ? h('code', {}, part) : part);

/** The same for an attribute, which cannot have elements. */
export const plain = text => text.replace(/`([^`]+)`/g, '$1');

export function setProse(element, text) {
  if (element.prose === text) return;
  element.prose = text;
  element.replaceChildren(...prose(text));
}

/** Keeps one child for each item: creates, updates, orders and removes them. */
export function sync(parent, items, keyOf, create, update) {
  const known = parent.known ??= new Map();
  const keys = new Set(items.map(keyOf));
  for (const [key, child] of known) {
    if (keys.has(key)) continue;
    child.remove();
    known.delete(key);
  }
  let at = parent.firstElementChild;
  for (const item of items) {
    let child = known.get(keyOf(item));
    if (!child) known.set(keyOf(item), child = create(item));
    update?.(child, item);
    if (child === at) at = at.nextElementSibling;
    else parent.insertBefore(child, at); // An element that is moved loses the focus, so only those out of order are.
  }
}
