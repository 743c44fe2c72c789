// Finds the view for the address, loads it, and keeps it up to date.
import {follow, get, post, Problem} from './api.js';
import {at, h, now, setClock, show, tick} from './dom.js';
import {clusters} from './clusters.js';
import {cluster, node} from './cluster.js';
import {history} from './history.js';
import {placement} from './placement.js';
import {trial} from './trial.js';
import {tone} from './parts.js';

const main = document.getElementById('main');
const context = {go, server: {allowsRequests: false}};
/** Information about the server. It is loaded together with the first view, which reports errors. */
const greeting = get('server').then(server => {
  context.server = server;
  setClock(server.now);
}, () => {});
let view = null;
let drawn = null;
let loading = null;
let changed = new Set();
let timer = null;
let debounce = null;
let frame = null;
/** The time at which the view was loaded. */
let loaded = 0;
/** Whether the user has opened this view and it is not visible yet. */
let isAwaited = false;
/** Whether the stream of decisions is open, and whether the last query was answered. */
const link = {isOpen: false, isAnswered: true};

/** Returns the view for an address such as `#/orders/history?at=41`. */
function find(hash) {
  const [path, query] = hash.replace(/^#?\/?/, '').split('?');
  const parts = path.split('/').filter(Boolean).map(decodeURIComponent);
  const options = Object.fromEntries(new URLSearchParams(query ?? ''));
  if (!parts.length) return clusters();
  const [name, kind, id] = parts;
  if (!kind) return cluster(name, context);
  if (kind === 'history') return history(name, options, context);
  if (kind === 'replicas') return placement(name);
  if (kind === 'try') return trial(name, options, context);
  if (kind === 'node' && id) return node(name, id);
  return null;
}

async function open({isQuiet = false} = {}) {
  const next = find(location.hash);
  if (!next) return show(main, h('h1', {tabindex: '-1'}, 'Page not found'), h('p', null, h('a', {href: '#/'}, 'All clusters')));
  view = next;
  document.title = next.title === 'Clusters' ? 'Muster' : `${next.title} – Muster`;
  show(document.getElementById('trail'), (next.trail ?? []).map(([text, href]) => h('a', {href}, text)));
  isAwaited ||= !isQuiet;
  await refresh(signal => next.load(signal));
}

/** Moves to the top of a new view. This happens only once, because afterwards the user controls the focus. */
function arrive() {
  if (!isAwaited) return;
  isAwaited = false;
  window.scrollTo(0, 0);
  main.querySelector('h1')?.focus();
}

/** Opens a view. `isQuiet`: it is the same view with other settings, so the focus does not move. */
function go(hash, options) {
  window.history[options?.isQuiet ? 'replaceState' : 'pushState'](null, '', hash);
  open(options);
}

/** Loads and draws the view. Calls during the load cause one more load afterwards, so that many decisions cannot delay the view. */
async function refresh(load) {
  if (loading?.view === view) {
    loading.next = load;
    return;
  }
  loading?.abort();
  clearTimeout(timer);
  const current = loading = Object.assign(new AbortController(), {view, next: null});
  let pause = view.every;
  try {
    await Promise.all([load(current.signal), greeting]);
    if (current.signal.aborted) return;
    loaded = now();
    showLink({isAnswered: true});
    showAge(null);
    draw();
  } catch (error) {
    if (current.signal.aborted) return;
    pause = 2000;
    // If the server or the log does not answer, the page keeps the old state and shows its age.
    const isTemporary = !(error instanceof Problem) || error.status >= 500;
    showLink({isAnswered: !isTemporary});
    if (isTemporary && drawn === view) showAge(error);
    else showProblem(error);
  }
  loading = null;
  if (current.next) return refresh(current.next);
  if (pause) timer = setTimeout(poll, pause);
}

function showProblem(error) {
  show(main, h('h1', {tabindex: '-1'}, error.status === 404 ? 'Not found' : 'No answer'), h('p', null, error.message), error.advice && h('p.quiet', null, error.advice));
  arrive();
}

/** Shows that the state is old, and why. Without an error, it hides this message. */
function showAge(error) {
  const element = document.getElementById('stale');
  element.hidden = !error;
  if (error) show(element, error instanceof Problem ? error.message : 'The server does not answer', '. This is the state of ', at(new Date(loaded).toISOString()), '.');
}

function poll() {
  if (!document.hidden) refresh(signal => view.load(signal));
}

function draw() {
  const isFirst = drawn !== view;
  drawn = view;
  show(main, ...view.render(isFirst));
  tick();
  arrive();
  // The rest of a long list is drawn after its beginning is visible.
  if (isFirst && view.isPartial) requestAnimationFrame(() => requestIdleCallback(() => drawn === view && draw(), {timeout: 500}));
}

// Actions of the user

async function act(event) {
  const element = event.target.closest('[data-do]');
  const isField = element?.matches('input, select');
  if (!element || isField !== (event.type === 'input' || event.type === 'change')) return;
  // Search fields and sliders act on every input, other fields only when the input is complete.
  if (isField && (event.type === 'input') !== element.matches('[type="search"], [type="range"]')) return;
  const action = view.actions?.[element.dataset.do] ?? requests[element.dataset.do];
  await action?.call(view, element, {ask});
  // An action may open another view. That view is drawn after it is loaded.
  if (view === drawn) draw();
}

const requests = {
  cancel: element => announce(element, ask(['cancel', element.dataset.node], {cluster: element.dataset.cluster, reason: 'asked for in the console'})),
  extend: element => announce(element, ask(['extend', element.dataset.node], {cluster: element.dataset.cluster, by: '5m', reason: 'asked for in the console'})),
};

async function announce(button, answer) {
  button.disabled = true;
  const {sentence} = await answer;
  button.disabled = false;
  if (sentence) document.getElementById('news').textContent = sentence;
  poll();
}

/** Sends a request with the operator's token, which stays in this tab. */
async function ask(path, options) {
  const token = sessionStorage.getItem('token') ?? prompt('Enter your token for requests');
  if (!token) return {sentence: 'No request was sent, because requests need a token.', isRefused: true};
  try {
    const answer = await post(path, {...options, 'no-wait': false, timeout: '10s'}, token.trim());
    sessionStorage.setItem('token', token.trim());
    return answer;
  } catch (error) {
    if (error.status === 401) sessionStorage.removeItem('token');
    return {sentence: error.message, isRefused: true};
  }
}

// Events of the server

function onDecision(rows) {
  for (const row of rows) changed.add(row.cluster);
  const news = rows.filter(row => tone(row.event) === 'bad').map(row => row.sentence);
  if (news.length) document.getElementById('news').textContent = news.join('. ');
  // Draws at most once per frame, even if there are many decisions.
  if (drawn === view && view.take?.(rows)) frame ??= requestAnimationFrame(() => {
    frame = null;
    if (drawn === view) draw();
  });
  debounce ??= setTimeout(() => {
    debounce = null;
    const clusters = changed;
    changed = new Set();
    if (!view || (view.isAbout && !view.isAbout(clusters))) return;
    refresh(signal => view.update ? view.update(clusters, signal) : view.load(signal));
  }, 30);
}

/** Shows whether the page is up to date: it needs the stream and answers to its queries. */
function showLink(change) {
  Object.assign(link, change);
  const element = document.getElementById('link');
  element.textContent = !link.isOpen ? 'no connection' : link.isAnswered ? 'live' : 'no answer';
  element.classList.toggle('lost', !link.isOpen || !link.isAnswered);
}

addEventListener('hashchange', () => open());
for (const type of ['click', 'input', 'change']) document.addEventListener(type, act);
document.addEventListener('keydown', event => {
  if (event.key !== '/' || event.target.matches('input, select, textarea')) return;
  const filter = document.getElementById('filter');
  if (filter) {
    event.preventDefault();
    filter.focus();
  }
});
setInterval(tick, 1000);

// The address of a demonstration contains a token. It is stored for this tab and removed from the address.
const given = new URLSearchParams(location.hash.split('?')[1]);
if (given.has('token')) {
  sessionStorage.setItem('token', given.get('token'));
  window.history.replaceState(null, '', location.hash.split('?')[0]);
}

open();
follow({onDecision, onReset: poll, onState: isOpen => showLink({isOpen})});
