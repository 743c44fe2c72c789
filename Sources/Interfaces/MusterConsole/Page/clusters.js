// The view of all clusters, the least healthy first.
import {h, ago, count, prose} from './dom.js';
import {get} from './api.js';
import {findings} from './findings.js';
import {health, healths, isOfList, view} from './parts.js';

const rank = Object.keys(healths);
/** The number of rows of a long list that are drawn before the first paint. */
const firstRows = 100;
const state = {filter: '', health: null};

export function clusters() {
  let status = null;
  return {
    title: 'Clusters', every: 15000,
    async load(signal) { status = await get('status', {}, signal); },

    /** Loads only the changed clusters, so that a decision is visible immediately even if there are many clusters. */
    async update(changed, signal) {
      if (!status || changed.size > 4 || status.clusters.length < 20) return this.load(signal);
      for (const cluster of changed) {
        const fresh = await get('status', {cluster}, signal);
        const others = list => list.filter(each => each.cluster !== cluster);
        for (const key of ['clusters', 'findings']) status[key] = [...others(status[key]), ...fresh[key].filter(each => each.cluster === cluster)];
      }
    },

    render(isFirst) {
      // The worst finding of a cluster comes first.
      const reasons = new Map(status.findings.toReversed().map(finding => [finding.cluster, finding]));
      const all = status.clusters.toSorted((a, b) => rank.indexOf(a.health) - rank.indexOf(b.health) || a.cluster.localeCompare(b.cluster));
      const counts = rank.map(word => [word, all.filter(each => each.health === word).length]).filter(([, count]) => count);
      const text = state.filter.toLowerCase();
      const shown = all.filter(each => (!state.health || each.health === state.health) && (!text || each.cluster.toLowerCase().includes(text)));
      this.isPartial = isFirst && shown.length > firstRows;
      return [
        h('div.head', null, h('h1', {tabindex: '-1'}, count(all.length, 'cluster')),
          h('div.chips', {role: 'group', 'aria-label': 'Only clusters that are'}, counts.map(([word, number]) =>
            h('button', {'data-do': 'health', 'data-word': word, 'aria-pressed': String(state.health === word)}, `${number.toLocaleString()} `, health(word, all.some(isOfList))))),
          h('label', null, h('span.unseen', null, 'Filter by name'), h('input', {type: 'search', id: 'filter', placeholder: 'Filter by name  /', value: state.filter, 'data-do': 'filter'}))),
        findings(status.findings.filter(finding => !finding.cluster)),
        status.quarantined > 0 && h('ul.notes', null, h('li', null, prose(status.quarantine))),
        all.length > 20 && h('div.map', {'aria-hidden': 'true'}, all.map(each =>
          h('a', {href: view(each.cluster), tabindex: '-1', title: `${each.cluster}: ${each.health === 'lost' && isOfList(each) ? 'outage' : healths[each.health][1]}`, class: healths[each.health][0]}))),
        h('section.sheet', null, shown.length ? table(this.isPartial ? shown.slice(0, firstRows) : shown, reasons) : h('p.empty', null,
          all.length ? 'No cluster matches.' : 'The log contains no clusters yet. Start an agent, or set a policy with “muster configure --cluster NAME”.')),
      ];
    },

    actions: {
      filter(element) { state.filter = element.value; },
      health(element) { state.health = state.health === element.dataset.word ? null : element.dataset.word; },
    },
  };
}

function reason(finding) {
  return finding && [prose(finding.cause), ' ', h('code', null, finding.code)];
}

function table(clusters, reasons) {
  const hasGroups = !clusters.every(isOfList);
  const head = [['Health'], ['Cluster'], ['', 'why wide'], ['Muster', 'number'], ['Nodes up', 'number'], ...hasGroups ? [['Groups', 'number']] : [], ['Changes', 'number'], ['Removals', 'number'], ['Last decision', 'number']];
  return h('table.rows', null, h('thead', null, h('tr', null, head.map(([text, kind]) => h('th', {scope: 'col', class: kind}, text || h('span.unseen', null, 'Why'))))),
    h('tbody', null, clusters.map(each => h('tr', {'data-key': each.cluster},
      h('td', null, health(each.health, isOfList(each))), h('th', {scope: 'row'}, h('a', {href: view(each.cluster)}, each.cluster)),
      h('td.why', null, each.health === 'well' ? '' : reason(reasons.get(each.cluster))),
      h('td.number', null, each.activity),
      h('td.number', null, each.workingLabel ?? 'not known'), hasGroups && h('td.number', null, isOfList(each) ? '–' : each.groups),
      h('td.number', null, each.changes || '–'), h('td.number', null, each.removals || '–'), h('td.number', null, ago(each.at))))));
}
