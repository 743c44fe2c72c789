// The view of the replicas: how many each node has, what moves, and which groups are not as they should be.
import {h, ago, count, prose, until} from './dom.js';
import {get} from './api.js';
import {badge, view} from './parts.js';
import {heading} from './cluster.js';

/** The number of moves and problems that are shown. There may be thousands. */
const rowsMax = 50;
const uses = {ready: '', full: 'gets no more now', drained: 'drained', leaving: 'leaving'};
const kinds = {short: 'too few replicas', surplus: 'too many replicas', crowded: 'a crowded zone', unreported: 'no report'};
const numbers = new Set(['Nodes', 'Replicas', 'Leads', 'Coming', 'Going', 'Groups that stop without it']);
const names = new Intl.Collator('en', {numeric: true});
const reasons = {
  missing: 'too few replicas', lost: 'replica lost or leaving', surplus: 'too many replicas', zones: 'more zones', load: 'more even nodes',
  leaders: 'more even leaders', request: 'asked for',
};

export function placement(name) {
  let data = null;
  return {
    title: `Replicas of ${name}`, every: 2000, trail: [[name, view(name)], ['replicas', view(name, 'replicas')]],
    isAbout: changed => changed.has(name),
    async load(signal) {
      const fresh = await get('placement', {cluster: name}, signal);
      // Only the list of nodes tells whether the server of a silent agent works.
      const silent = fresh.nodes.filter(node => node.status !== 'up');
      const listed = silent.length ? (await get('nodes', {cluster: name}, signal)).nodes : [];
      for (const node of silent) node.status = listed.find(each => each.node === node.node)?.statusLabel ?? node.status;
      data = fresh;
    },
    render() {
      if (data.groups === 0) return [heading(name, false, 'replicas'), h('p.empty', null, 'This cluster has no groups, so Muster places no replicas.')];
      const most = Math.max(1, ...data.nodes.map(node => node.replicas));
      const nodes = data.nodes.toSorted((a, b) => names.compare(a.zone ?? '', b.zone ?? '') || names.compare(a.node, b.node));
      return [
        heading(name, false, 'replicas'),
        h('section.sheet', null, h('h2', null, data.replicas ? `${count(data.groups, 'group')}, ${count(data.replicas, 'replica')} each` : 'Replicas'),
          h('p', null, prose(data.sentence)), summary(data),
          data.notes.length > 0 && h('ul.notes', null, data.notes.map(text => h('li', null, prose(text)))), map(name, nodes)),
        data.zones.length > 0 && h('section.sheet', null, h('h2', null, 'Zones'), zones(data.zones)),
        data.problems.length > 0 && h('section.sheet', null, h('h2', null, `Problems (${data.problems.length})`), problems(data.problems)),
        data.moves.length > 0 && h('section.sheet', null, h('h2', null, `Moves (${data.moves.length})`), moves(name, data.moves)),
        nodes.length > 0 && h('section.sheet', null, h('h2', null, 'Nodes'), h('div.scroll', null, h('table.rows', null,
          head(['Node', 'Zone', 'Replicas', '', 'Leads', 'Coming', 'Going']), h('tbody', null, nodes.map(node => row(name, node, most)))))),
      ];
    },
  };
}

function head(texts) { return h('thead', null, h('tr', null, texts.map(text => h('th', {scope: 'col', style: numbers.has(text) && {'text-align': 'right'}}, text)))); }

function summary({nodes, problems}) {
  const range = key => [...new Set([Math.min, Math.max].map(pick => pick(...nodes.map(node => node[key]))))].join(' to ');
  const silent = nodes.filter(node => node.status === 'agent silent').length;
  const away = nodes.filter(node => node.status !== 'up').length - silent;
  const down = nodes.filter(node => node.isServerDown).length;
  return h('p.chips', null, badge(count(nodes.length, 'node')), nodes.length > 0 && [badge(`${range('replicas')} replicas each`), badge(`${range('leads')} leaders each`)],
    away > 0 && badge(`${away} not up`, 'bad'), down > 0 && badge(`${count(down, 'server')} down`, 'bad'),
    silent > 0 && badge(`${count(silent, 'agent')} silent`, 'warning'),
    Object.entries(kinds).map(([kind, text]) => {
      const number = problems.filter(each => each.kind === kind).length;
      return number > 0 && badge(`${count(number, 'group')} with ${text}`, kind === 'short' ? 'bad' : 'warning');
    }));
}

function condition(node) { return node.isServerDown ? 'server down' : node.status ?? 'unknown'; }

function toneOfAbsence(node) { return condition(node) === 'agent silent' ? 'warning' : 'bad'; }

/** One square for each node. */
function map(name, nodes) {
  return h('div.map', null, nodes.map(node => {
    const text = `${node.node}: ${condition(node)}, ${count(node.replicas, 'replica')}, ${node.coming} coming, ${node.going} going`;
    const tone = condition(node) !== 'up' ? toneOfAbsence(node) : node.use !== 'ready' || node.coming || node.going ? 'warning' : null;
    return h('a', {href: view(name, 'node', node.node), class: tone, title: text, 'aria-label': text});
  }));
}

function zones(all) {
  return [
    h('div.scroll', null, h('table.rows', null, head(['Zone', 'Nodes', 'Replicas', 'Leads', 'Groups that stop without it']),
      h('tbody', null, all.toSorted((a, b) => b.crowded - a.crowded).slice(0, rowsMax).map(zone => h('tr', {'data-key': zone.zone}, h('th', {scope: 'row'}, zone.zone),
        [zone.nodes, zone.replicas, zone.leads, zone.crowded || '–'].map(value => h('td.number', null, value))))))),
    more(all),
  ];
}

/** Groups with the same problem share a line. The most serious kinds come first. */
function problems(all) {
  const order = Object.keys(kinds);
  const lines = new Map();
  for (const each of all.toSorted((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind))) {
    if (!lines.has(each.sentence)) lines.set(each.sentence, []);
    lines.get(each.sentence).push(each.group);
  }
  return [
    h('ul.notes', null, [...lines].slice(0, rowsMax).map(([sentence, groups]) => h('li.bad', null,
      h('strong', null, groups.slice(0, 3).join(', '), groups.length > 3 && ` and ${groups.length - 3} more`), ': ', prose(sentence)))),
    more([...lines]),
  ];
}

function row(name, node, most) {
  const isAway = condition(node) !== 'up';
  return h('tr', {'data-key': node.node},
    h('th', {scope: 'row'}, h('a', {href: view(name, 'node', node.node)}, node.node), ' ', isAway && badge(condition(node), toneOfAbsence(node)), uses[node.use] && badge(uses[node.use], 'warning')),
    h('td', null, node.zone ?? '–'), h('td.number', null, node.replicas),
    h('td.why', null, h('div.bar.load', {style: {'--part': node.replicas / most}, 'aria-hidden': 'true'})),
    h('td.number', null, node.leads), h('td.number', null, node.coming || '–'), h('td.number', null, node.going || '–'));
}

/** The moves that work come before those that wait. */
function moves(name, listed) {
  const rank = move => !move.waitsFor ? 0 : move.waitsFor.startsWith('its turn') ? 2 : 1;
  const all = listed.toSorted((a, b) => rank(a) - rank(b));
  return [
    h('div.scroll', null, h('table.rows', null, head(['Group', 'From', 'To', 'Why', 'Since', 'Copied', 'Waits for']),
      h('tbody', null, all.slice(0, rowsMax).map(move => h('tr', {'data-key': move.group}, h('th', {scope: 'row'}, move.group), h('td', null, move.from ?? '–'), h('td', null, move.to ?? '–'),
        h('td', null, reasons[move.why] ?? move.why), h('td', null, ago(move.began)),
        h('td', null, move.copied === undefined ? '–' : `${move.copied} %`, move.end && [', ends ', until(move.end)]), h('td.why', null, move.waitsFor ? prose(move.waitsFor) : '')))))),
    more(all),
  ];
}

function more(all) { return all.length > rowsMax && h('p.quiet', null, `and ${all.length - rowsMax} more`); }
