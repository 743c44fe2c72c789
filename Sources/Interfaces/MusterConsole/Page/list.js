// What the console shows of a list of members: who is ready, and who was ready when.
import {h, ago, at, count, date, now} from './dom.js';
import {get} from './api.js';
import {badge, labels, names, view, watched} from './parts.js';

export const laneHeight = 22;
export const lanesMax = 24;

/** The kind of a period or of a node, for its colour. */
function kind({ready, notReady}) {
  return ready ? 'ready' : {notMember: 'joining', notSynced: 'joining', down: 'failed', silent: 'failed'}[notReady] ?? 'withheld';
}

/** The table of the nodes, beginning with the ready ones. `isPast`: it shows a past state. */
export function members(cluster, nodes, isPast = false) {
  if (!nodes.length) return h('p.empty', null, 'No nodes yet. They appear when they report a start.');
  const rank = node => node.ready ? 0 : node.membership === 'removed' ? 2 : 1;
  const tone = node => node.membership === 'member' ? {ready: 'good', failed: 'bad'}[kind(node)] ?? 'warning' : '';
  const rows = nodes.toSorted((a, b) => rank(a) - rank(b) || names.compare(a.node, b.node));
  const columns = [
    ['Ready', node => badge(node.membership === 'removed' ? 'removed' : node.readyLabel, tone(node))],
    ['Address', node => node.address && h('code', null, node.address)], ['Labels', labels], ['Zone', node => node.zone, 'wide'],
    ['Status', node => [node.condition, node.conditionSince && [', ', (isPast ? at : ago)(node.conditionSince)], node.heldUntil && ', held'], 'wide quiet'],
    ['Watched', watched, 'wide quiet'],
  ].filter(([, value]) => rows.some(value));
  return h('div.scroll', {tabindex: '0', role: 'region', 'aria-label': 'Members'}, h('table.list', null,
    h('thead', null, h('tr', null, h('th', {scope: 'col'}, 'Node'), columns.map(([text, , style]) => h('th', {scope: 'col', class: style}, text)))),
    h('tbody', null, rows.map(node => h('tr', {'data-key': node.node, class: node.membership === 'removed' ? 'removed' : null},
      h('th', {scope: 'row'}, h('a', {href: view(cluster, 'node', node.node)}, node.node)),
      columns.map(([, value, style]) => h('td', {class: style}, value(node))))))));
}

/** The bar of a period in a lane. A ready node has a thick one, so that it does not depend on the colour. */
export function bar(period, row, from, to) {
  const height = period.ready ? 12 : 4;
  return h('rect', {class: kind(period), 'data-node': period.node, x: from, width: to - from, y: row * laneHeight + (laneHeight - height) / 2, height},
    h('title', null, `${period.node} ready: ${period.readyLabel}, from ${date(period.from)}${period.to ? ` to ${date(period.to)}` : ''}`));
}

export const readinessKey = [['ready', 'ready'], ['joining', 'gets the data'], ['withheld', 'drained or not ready'], ['failed', 'down or silent']];

/** A legend of colours, from pairs of a class and its meaning. */
export function key(entries) {
  return h('ul.legend', {'aria-hidden': 'true'}, entries.map(([style, text]) => h('li', null, h('span.stroke', {class: style}), text)));
}

const hour = 3_600_000;

/**
 * Who was ready in the last hour. The server reads the whole journal for that. So it is asked only after a decision,
 * for at most a tenth of the time, and the page does not wait long for the answer.
 */
export function readiness(cluster) {
  let told = null;
  let askAgain = 0;
  async function ask(seq) {
    const began = performance.now();
    askAgain = Infinity;
    try {
      told = {seq, ...await get('readiness', {cluster, since: '1h'})};
    } catch (problem) {
      told = {problem};
    }
    askAgain = began + 10 * (performance.now() - began);
  }
  return {
    async load(seq) {
      if (told?.seq !== seq && performance.now() >= askAgain) await Promise.race([ask(seq), new Promise(done => setTimeout(done, 300))]);
    },
    render() {
      return h('section.sheet', {id: 'readiness'}, h('h2', null, 'Who was ready when'),
        told?.periods?.length ? chart(cluster, told.periods) : h('p.empty', null, told ? told.problem?.message ?? 'There was no member in the last hour.' : 'The journal is being read.'));
    },
  };
}

function chart(cluster, periods) {
  const end = now();
  const start = Math.max(end - hour, periods.reduce((first, period) => Math.min(first, Date.parse(period.from)), end - 1000));
  const place = time => Math.min(1000, Math.max(0, 1000 * ((time ? Date.parse(time) : end) - start) / (end - start)));
  const lanes = [...Map.groupBy(periods, period => period.node)].sort(([a], [b]) => names.compare(a, b));
  const isEventful = ([, own]) => own.some(period => !period.ready || period.to);
  const shown = lanes.length > lanesMax ? [...lanes.filter(isEventful), ...lanes.filter(lane => !isEventful(lane))].slice(0, lanesMax) : lanes;
  const height = shown.length * laneHeight;
  // A short failure stays visible: it has a least width, and lies above the bars of readiness.
  const bars = ([, own], row) => own.toSorted((a, b) => b.ready - a.ready)
    .map(period => bar(period, row, place(period.from), Math.max(place(period.to), place(period.from) + 2)));
  return [
    h('div.timeline', null,
      h('ol.names', null, shown.map(([name]) => h('li', null, h('a', {href: view(cluster, 'node', name), title: name}, name)))),
      h('div', null,
        h('svg', {viewBox: `0 0 1000 ${height}`, height, preserveAspectRatio: 'none', role: 'img', 'aria-label': 'Periods of readiness'}, shown.map(bars)),
        h('div.axis', null, [0, 1, 2, 3].map(part => h('span', {style: {left: `${25 * part}%`}}, at(new Date(start + part * (end - start) / 4).toISOString()))))),
      lanes.length > shown.length && h('p.quiet', null, `${count(lanes.length - shown.length, 'more node')}: “muster readiness --cluster ${cluster}” lists all.`)),
    key(readinessKey),
  ];
}
