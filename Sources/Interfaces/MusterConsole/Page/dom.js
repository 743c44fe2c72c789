// Builds and updates the page. Text is never parsed as HTML.

const svg = 'http://www.w3.org/2000/svg';
const drawn = new Set(['svg', 'rect', 'circle', 'line', 'path', 'g', 'text', 'title']);

/** Creates an element: `h('a.number', {href: '#/'}, 'Home')`. Attributes that are null or false are omitted. */
export function h(name, attributes, ...children) {
  const [tag, ...classes] = name.split('.');
  const element = drawn.has(tag) ? document.createElementNS(svg, tag) : document.createElement(tag);
  if (classes.length) element.setAttribute('class', classes.join(' '));
  for (const [key, value] of Object.entries(attributes ?? {})) {
    if (value === null || value === undefined || value === false) continue;
    if (key === 'class') element.classList.add(...String(value).split(' ').filter(Boolean));
    else if (key === 'style') for (const [name, text] of Object.entries(value)) element.style.setProperty(name, text);
    else element.setAttribute(key, value === true ? '' : value);
  }
  element.append(...flat(children));
  return element;
}

function flat(children) {
  return children.flat(Infinity).filter(child => child !== null && child !== undefined && child !== false);
}

/** Updates the children of an element to match new ones. Equal elements are kept, with focus and selection. */
export function show(parent, ...children) {
  patchChildren(parent, flat(children).map(child => typeof child === 'object' ? child : new Text(child)));
}

function patchChildren(parent, fresh) {
  const old = [...parent.childNodes];
  fresh.forEach((node, index) => {
    if (index < old.length) patch(old[index], node);
    else parent.append(node);
  });
  for (const node of old.slice(fresh.length)) node.remove();
}

function patch(old, fresh) {
  if (old.nodeName !== fresh.nodeName || old.dataset?.key !== fresh.dataset?.key) return old.replaceWith(fresh);
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== fresh.data) old.data = fresh.data;
    return;
  }
  // The user may have opened details or filled in fields. These changes are kept.
  for (const {name} of [...old.attributes]) {
    if (!fresh.hasAttribute(name) && name !== 'open') old.removeAttribute(name);
  }
  for (const {name, value} of [...fresh.attributes]) {
    if (old.getAttribute(name) === value || name === 'open') continue;
    old.setAttribute(name, value);
    // After the user has changed a field, its attributes are only default values.
    if (name === 'value' && document.activeElement !== old) old.value = value;
    if (name === 'selected' || name === 'checked') old[name] = true;
  }
  patchChildren(old, [...fresh.childNodes]);
}

// Time. All times are based on the clock of the server, not of the browser.

let ahead = 0;

/** Sets the clock of the page to the time of the server. */
export function setClock(text) { ahead = Date.parse(text) - Date.now(); }
export function now() { return Date.now() + ahead; }

/** Formats a duration with one or two units: `1 h 5 min`. */
export function length(milliseconds) {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return minutes < 10 && seconds % 60 ? `${minutes} min ${seconds % 60} s` : `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return minutes % 60 ? `${hours} h ${minutes % 60} min` : `${hours} h`;
  return `${Math.floor(hours / 24)} days`;
}

/** Formats a date and time in UTC, like all other output of Muster. */
export function date(text) { return `${new Date(text).toISOString().slice(0, 19).replace('T', ' ')} UTC`; }

/** A sentence of the server. Its timestamps are shown like all others. */
export function prose(text) {
  const parts = String(text ?? '').split(/(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)/);
  return parts.map((part, index) => index % 2 ? at(part) : part);
}

/** The time since an event. `tick` updates it. */
export function ago(text) {
  return text ? h('time', {datetime: text, title: date(text), 'data-form': 'ago'}, form('ago', text)) : '–';
}

/** The time until a deadline. `tick` updates it. */
export function until(text) {
  return h('time', {datetime: text, title: date(text), 'data-form': 'until'}, form('until', text));
}

/** The time of day, after the date if it is not today. */
export function at(text) {
  const whole = date(text);
  const isToday = whole.startsWith(new Date(now()).toISOString().slice(0, 10));
  return h('time', {datetime: text, title: whole}, isToday ? whole.slice(11) : whole);
}

function form(kind, text) {
  const distance = Date.parse(text) - now();
  if (kind === 'until') return distance > 0 ? `in ${length(distance)}` : 'now';
  return distance > -1500 ? 'just now' : `${length(-distance)} ago`;
}

/** Updates all relative times and progress bars on the page. */
export function tick() {
  for (const element of document.querySelectorAll('time[data-form]')) {
    const text = form(element.dataset.form, element.dateTime);
    if (element.textContent !== text) element.textContent = text;
  }
  for (const bar of document.querySelectorAll('[data-since][data-due]')) {
    const [since, due] = [Date.parse(bar.dataset.since), Date.parse(bar.dataset.due)];
    const part = due > since ? Math.min(1, Math.max(0, (now() - since) / (due - since))) : 1;
    bar.style.setProperty('--part', part);
  }
}

/** Formats a number with its noun: `1 node`, `2 nodes`. */
export function count(number, word) { return `${number.toLocaleString()} ${word}${number === 1 ? '' : 's'}`; }
