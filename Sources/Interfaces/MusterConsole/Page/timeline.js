// A diagram of the decisions of a cluster. It shows when each node was up, silent or down (in a list: ready), and the decisions about it.
// The story of one node tells in words what has led to its state.
import {h, at, length, prose} from './dom.js';
import {get} from './api.js';
import {bar, key, laneHeight, lanesMax, readinessKey} from './list.js';
import {names, tone, view} from './parts.js';

/** The state of a node after an event. */
const says = {
  nodeStarted: 'up', nodeReturned: 'up', nodeSeenUp: 'up', nodeSuspected: 'suspect', nodeDown: 'down', nodeRemoved: 'gone', nodeForgotten: 'gone',
};

/**
 * The lanes of the nodes. `spans` contain the states of a node between two decisions, `marks` the decisions about it.
 * `nodes` are the nodes before the first decision. In a list, the spans are its `periods` of readiness.
 */
function lanes(ordered, nodes, periods) {
  const found = new Map(nodes.filter(node => node.membership !== 'removed').map(node => [node.node, {spans: [{from: 0, state: node.status}], marks: []}]));
  const common = {spans: [], marks: []};
  ordered.forEach(({events}, place) => {
    for (const {event, node, sentence} of events) {
      if (node && !found.has(node)) found.set(node, {spans: [], marks: []});
      const lane = found.get(node) ?? common;
      if (tone(event)) lane.marks.push({place, tone: tone(event), sentence});
      const last = lane.spans.at(-1);
      if (!says[event] || last?.state === says[event]) continue;
      if (last) last.to = place;
      lane.spans.push({from: place, state: says[event]});
    }
  });
  if (periods) usePeriods(found, ordered, periods);
  const rows = [...found].sort(([a], [b]) => names.compare(a, b));
  const isEventful = ([, lane]) => lane.marks.length > 0 || lane.spans.some(span => span.state !== 'up' && !span.period?.ready);
  const shown = rows.length > 9 ? rows.filter(isEventful).slice(0, lanesMax) : rows;
  return {shown: [...common.marks.length ? [[null, common]] : [], ...shown], rest: rows.length - shown.length};
}

function usePeriods(found, ordered, periods) {
  for (const lane of found.values()) lane.spans = [];
  /** The place of the first decision from this number on. */
  const place = seq => ordered.filter(each => Number(each.seq) < Number(seq ?? Infinity)).length;
  for (const period of periods) {
    const [from, to] = [place(period.decision), place(period.endDecision)];
    if (from < to) found.get(period.node)?.spans.push({from, to, period});
  }
}

/** The decisions around the selected one. `all` begins with the newest; `marked` is the decision for the comparison. */
export function timeline(cluster, all, nodes, {here, marked, periods}) {
  const ordered = all.toReversed();
  const {shown, rest} = lanes(ordered, nodes, periods);
  const width = ordered.length;
  const height = shown.length * laneHeight;
  const column = (seq, kind) => {
    const place = ordered.findIndex(each => each.seq === String(seq));
    return place >= 0 && h('rect', {class: kind, x: place, y: 0, width: 1, height});
  };
  const lane = ([, {spans, marks}], row) => [
    spans.filter(span => span.state !== 'gone').map(({from, to = width, state, period}) => {
      if (period) return bar(period, row, from, to);
      const thickness = {up: 2, suspect: 6, down: 10}[state] ?? 2;
      return h('rect', {class: state, x: from, y: row * laneHeight + (laneHeight - thickness) / 2, width: to - from, height: thickness});
    }),
    marks.map(({place, tone}) => h('rect', {class: `mark ${tone}`, x: place + (periods ? 0 : .2), y: row * laneHeight + 3, width: periods ? width / 400 : .6, height: laneHeight - 6})),
  ];
  return h('div.timeline', null,
    h('ol.names', null, shown.map(([name]) => h('li', null, name ? h('a', {href: view(cluster, 'node', name), title: name}, name) : 'cluster'))),
    h('div', null,
      h('svg', {viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: 'none', 'aria-hidden': 'true', height},
        column(marked, 'marked'), column(here, 'here'), shown.map(lane),
        ordered.map((decision, place) => h('rect', {class: 'pick', x: place, y: 0, width: 1, height, 'data-do': 'pick', 'data-seq': decision.seq},
          h('title', null, `${decision.seq}: ${decision.events.map(event => event.sentence).slice(0, 4).join('\n')}`)))),
      axis(ordered)),
    rest > 0 && h('p.quiet', null, `${rest.toLocaleString()} more nodes are not shown.`));
}

/** The times below the decisions. All decisions have the same width, so a long pause is shown as text. */
function axis(ordered) {
  const count = Math.min(6, ordered.length);
  const places = Array.from({length: count}, (_, index) => Math.floor(index * ordered.length / count));
  return h('div.axis', null, places.map((place, index) => {
    const pause = index ? Date.parse(ordered[place].time) - Date.parse(ordered[places[index - 1]].time) : 0;
    return h('span', {style: {left: `${100 * place / ordered.length}%`}}, at(ordered[place].time), pause >= 60_000 && h('small', null, ` +${length(pause)}`));
  }));
}

/** The legend of the colours. */
export function timelineKey(isList) {
  const states = isList ? readinessKey : [['up', 'up'], ['suspect', 'silent'], ['down', 'down']];
  return key([...states, ['mark good', 'improvement'], ['mark warning', 'warning'], ['mark bad', 'problem or rejection']]);
}

const storyAgeMax = 10_000;

/** The story of a node, as the command `why` tells it. It is read from the journal, so it is loaded less often than the node. */
export function nodeStory(cluster, node) {
  let told = null;
  const line = ({at: time, sentence, decisions, refusal}) => h('li', null,
    h('span', null, at(time), h('br'), h('a.number', {href: view(cluster, 'history', {at: decisions[0]})}, decisions[0])),
    h('p', null, prose(sentence), refusal && [' ', h('code.quiet', null, refusal)]));
  return {
    /** `events` are the latest events of the node. */
    async load(events, signal) {
      const version = events.map(event => event.seq).join();
      if (told?.version === version && Date.now() - told.loaded < storyAgeMax) return;
      try {
        const {summary, episode} = await get(['why', `node/${node}`], {cluster}, signal);
        told = {summary, episode, version, loaded: Date.now()};
      } catch (problem) {
        // A node without decisions has no story.
        if (problem.status !== 404) throw problem;
      }
    },
    render() {
      return told && h('section.sheet', null,
        h('h2', null, 'What happened'), h('p', null, prose(told.summary)), h('ol.feed', null, told.episode.map(line)));
    },
  };
}
