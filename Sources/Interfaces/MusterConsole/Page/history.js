// The history of a cluster: the membership after any decision, its reasons, and the differences between two decisions.
import {h, at, count, date, prose} from './dom.js';
import {address, get} from './api.js';
import {badge, decisions, feed, isOfList, matrix, removals, tone, view} from './parts.js';
import {heading} from './cluster.js';
import {members} from './list.js';
import {timeline, timelineKey} from './timeline.js';

const span = 120;
let moving = null;

export function history(name, options, {go}) {
  let data = null;
  const show = changes => go(view(name, 'history', {...options, ...changes}), {isQuiet: true});
  return {
    title: `History of ${name}`, trail: [[name, view(name)], ['history', view(name, 'history')]],
    isAbout: changed => changed.has(name) && !options.at,
    async load(signal) {
      const only = {cluster: name};
      const [status, past] = await Promise.all([get('status', only, signal), get(['at', options.at ?? 'now'], only, signal)]);
      const here = Number(past.seq);
      const newest = Math.max(here, Number(status.clusters[0].seq));
      const from = Math.max(1, Math.min(here - span / 2, newest - span + 1));
      const [log, why, before, diff] = await Promise.all([
        get('log', {...only, from, limit: span}, signal), get(['why', past.seq], only, signal), get(['at', from], only, signal),
        options.with ? get(['diff', options.with, past.seq], only, signal) : null]);
      const {periods} = isOfList(past) ? await get('readiness', {...only, since: before.at, until: log.at(-1)?.time}, signal) : {};
      data = {periods, newest, past, here, why: why.decisions.find(each => each.seq === past.seq), all: decisions(log), before, diff};
    },
    render() {
      const {past, here, newest, all, before, diff, why, periods} = data;
      const place = all.findIndex(each => each.seq === past.seq);
      return [
        heading(name, isOfList(past), 'history'),
        h('section.sheet', {'aria-label': 'Timeline'},
          h('div.moment', null, h('h2', {role: 'status'}, date(past.appended), ' ', h('span.quiet', null, `decision ${here.toLocaleString()} of ${newest.toLocaleString()}`)),
            h('button', {'data-do': 'step', 'data-by': '-1', disabled: here <= 1}, 'Earlier'), h('button', {'data-do': 'step', 'data-by': '1', disabled: here >= newest}, 'Later'),
            h('button', {'data-do': 'newest', disabled: !options.at}, 'Now')),
          timeline(name, all, before.nodes, {here, marked: diff?.from.seq, periods}), timelineKey(isOfList(past)),
          h('input', {type: 'range', id: 'seq', min: 1, max: newest, value: here, 'data-do': 'move', 'aria-label': 'Decision', 'aria-valuetext': `decision ${here}, ${date(past.appended)}`}),
          h('div.fields', null,
            h('label', null, 'Go to a time (UTC)', h('input', {type: 'datetime-local', step: '1', 'data-do': 'jump', value: field(past.appended)})),
            h('label', null, 'Compare with decision', h('input', {type: 'number', min: 1, max: newest, value: options.with ?? '', placeholder: 'none', 'data-do': 'compare'})),
            diff ? h('button', {'data-do': 'stop'}, 'Stop comparing') : h('button', {'data-do': 'keep', title: 'Then move to another decision'}, `Compare with this one (${here})`))),
        diff && h('section.sheet', null, h('h2', null, `What changed from decision ${diff.from.seq} to ${diff.to.seq}`), differences(diff)),
        h('div.split', null,
          h('div', null,
            h('section.sheet', null, h('h2', null, `Membership after decision ${past.seq}`),
              past.frozen && h('p.refusal', null, prose(past.frozen)), isOfList(past) ? members(name, past.nodes, true) : matrix(name, past.nodes, past.groups, true),
              h('p', null, 'Download as CSV: ', report(name, 'these members', {at: past.seq}), ', or ',
                report(name, 'all periods of membership', {since: '1970-01-01T00:00:00Z'}))),
            past.removals.length > 0 && h('section.sheet', null, h('h2', null, 'Removals at that time'), removals(name, past.removals, {moment: past.at}))),
          h('div', null,
            h('section.sheet', null, h('h2', null, `Why decision ${past.seq}`), reasons(why)),
            h('section.sheet', null, h('h2', null, 'Decisions before and after'), feed(all.slice(Math.max(0, place - 5), place + 6), {here: past.seq})))),
      ];
    },
    actions: {
      move(element) {
        clearTimeout(moving);
        moving = setTimeout(() => show({at: element.value}), 80);
      },
      step(element) { show({at: data.here + Number(element.dataset.by)}); },
      newest() { show({at: null}); },
      jump(element) { if (element.value) show({at: `${element.value}Z`}); },
      compare(element) { show({at: data.here, with: element.value}); },
      keep() { show({at: data.here, with: data.here}); },
      stop() { show({with: null}); },
      pick(element) { show({at: element.dataset.seq}); },
    },
  };
}

/** A link that downloads the result of `muster members`. */
function report(cluster, text, options) {
  return h('a', {href: address('members', {cluster, ...options, output: 'csv'}), download: ''}, text);
}

/** A time as the value of a field. */
function field(text) { return new Date(text).toISOString().slice(0, 19); }

function reasons(why) {
  if (!why) return h('p.empty', null, 'The reasons for this decision are not available.');
  return [
    h('p', null, why.principal ? h('strong', null, why.cause) : why.cause, ' ', h('span.quiet', null, at(why.at))),
    why.sender && h('p.quiet', null, `sent by ${why.sender}`),
    why.events.map(event => h('div.countdown', null,
      h('p', {class: tone(event.event) === 'bad' ? 'refusal' : null}, h('strong', null, prose(event.sentence))),
      event.rule && h('p.why', null, event.rule), event.outcome && h('p.quiet', null, `outcome: ${event.outcome}`))),
    why.heard.length > 0 && h('details', null, h('summary', null, 'Evidence for the decision'), h('ul', null, why.heard.map(text => h('li.why', null, text)))),
  ];
}

// Differences

/** Whether a change only helps to find the cause of a problem. */
const isDetail = change => ['saga', 'tombstone'].includes(change.kind)
  || /^(store|boot|start|term|configuration|desired|closed|flap score|copy of .*)$/.test(change.aspect);

function differences(diff) {
  const [details, main] = [diff.changes.filter(isDetail), diff.changes.filter(change => !isDetail(change))];
  const between = h('p.quiet', null, `${count(diff.decisions, 'decision')} between them`);
  if (!diff.changes.length) return [between, h('p.empty', null, 'The membership is the same.')];
  return [
    between, main.length ? things(main) : h('p', null, 'The membership is the same.'),
    details.length > 0 && h('details', null, h('summary', null, count(details.length, 'technical change')), things(details)),
  ];
}

/** What people see instead of the words for programs. */
const plainWords = new Map([['saga', 'change of'], ['tombstone', 'removed disk'], ['store', 'disk'], ['boot', 'process'], ['damped', 'unstable'],
  ['configuration', 'members as of term.entry']]);
const plain = word => plainWords.get(word) ?? word;

/** The changes by object: a node, a group or the policy. */
function things(changes) {
  const found = Map.groupBy(changes, change => `${plain(change.kind)} ${change.name}`);
  return h('dl.changes', null, [...found].map(([thing, list]) => {
    const isNew = list.some(change => change.aspect === 'membership' && !change.from);
    return [h('dt', null, thing, isNew && [' ', badge('new', 'good')]), h('dd', null, list.map(change => h('p', null, h('span.quiet', null, plain(change.aspect)), ' ',
      change.from && [h('del', null, prose(change.from)), ' → '], change.to ? h('ins', null, prose(change.to)) : h('span.quiet', null, 'none'))))];
  }));
}
