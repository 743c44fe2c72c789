// The views of the current state of a cluster and of a node.
import {h, ago, at, count, prose, until} from './dom.js';
import {get} from './api.js';
import {findings} from './findings.js';
import {badge, changes, decisions, feed, health, isOfList, labels, matrix, refusal, removals, view, watched} from './parts.js';
import {members, readiness} from './list.js';
import {nodeStory} from './timeline.js';

/** The heading of every view of a cluster, with links to the other views. A list of members has no replicas. */
export function heading(name, isList, here, title, ...facts) {
  const tabs = [['now', 'Now', view(name)], ['replicas', 'Replicas', view(name, 'replicas')], ['history', 'History', view(name, 'history')], ['try', 'Try a change', view(name, 'try')]]
    .filter(([key]) => !isList || key !== 'replicas');
  return [
    h('div.head', null, h('h1', {tabindex: '-1'}, title ?? name), facts),
    h('nav.tabs', {'aria-label': name}, tabs.map(([key, text, href]) => h('a', {href, 'aria-current': key === here ? 'page' : null}, text))),
  ];
}

export function cluster(name, context) {
  const past = readiness(name);
  let data = null;
  return {
    title: name, every: 2000, trail: [[name, view(name)]],
    isAbout: changed => changed.has(name),
    async load(signal) {
      const options = {cluster: name};
      const [status, nodes, groups, pending, state] = await Promise.all([
        get('status', options, signal), get('nodes', {...options, lag: true}, signal), get('groups', options, signal),
        get('removals', options, signal), get('changes', options, signal)]);
      const seq = Number(status.clusters[0].seq);
      if (isOfList(status.clusters[0])) await past.load(seq);
      // The stream may have delivered newer decisions in the meantime.
      const log = data?.seq >= seq ? data.log : await get('log', {...options, from: Math.max(1, seq - 24), limit: 25}, signal);
      data = {status, seq: Math.max(seq, data?.log === log ? data.seq : 0), log, nodes: nodes.nodes, groups: groups.groups, removals: pending.removals, changes: state.changes};
    },

    /** Shows a decision immediately. Its consequences are loaded afterwards. */
    take(rows) {
      if (rows[0]?.cluster !== name || Number(rows[0].seq) !== data?.seq + 1) return false;
      data.log = [...data.log.slice(-100), ...rows];
      data.seq += 1;
      return true;
    },
    render() {
      const state = data.status.clusters[0];
      return [
        heading(name, isOfList(state), 'now', null, health(state.health, isOfList(state)), h('ul.facts', null,
          state.workingLabel && h('li', null, h('b', null, state.workingLabel), ' nodes up'),
          isOfList(state) && h('li', null, h('b', null, `${state.ready} of ${state.members}`), ' members ready'),
          state.serversDown > 0 && h('li', null, h('b', null, state.serversDown), state.serversDown === 1 ? ' server down' : ' servers down'),
          state.listVersion ? h('li', null, 'version ', h('b', null, state.listVersion)) : h('li', null, h('b', null, state.groups), state.groups === 1 ? ' group' : ' groups'),
          h('li', null, 'Muster ', h('b', null, state.activity)),
          h('li', null, 'decision ', h('b', null, state.seq), ', ', ago(state.at)), state.pausedUntil && h('li', null, 'automation is paused, ends ', until(state.pausedUntil)))),
        findings(data.status.findings),
        h('div.split.now', null,
          h('div.urgent', null,
            data.removals.length > 0 && h('section.sheet', {id: 'removals'}, h('h2', null, 'Removals'), removals(name, data.removals, {isAllowed: context.server.allowsRequests})),
            data.changes.length > 0 && h('section.sheet', null, h('h2', null, 'Changes under way'), changes(name, data.changes)),
            !data.removals.length && !data.changes.length && h('section.sheet', null, h('p.empty', null, 'Nothing is being removed or changed.'))),
          h('div.members', null, isOfList(state)
            ? [h('section.sheet', null, h('h2', null, 'Members'), members(name, data.nodes)), past.render()]
            : h('section.sheet', null, h('h2', null, 'Nodes and groups'), matrix(name, data.nodes, data.groups))),
          h('section.sheet.latest', null, h('h2', null, 'Latest decisions'), feed(decisions(data.log).slice(0, 12)))),
      ];
    },
  };
}

const removedBecause = {
  request: 'on request', leave: 'it has left', silence: 'it stayed down', replaced: 'it was replaced',
  external: 'not by Muster, but with the tools of the engine',
};

export function node(name, id) {
  const story = nodeStory(name, id);
  let data = null;
  return {
    title: `${id} of ${name}`, every: 2000, trail: [[name, view(name)], [id, view(name, 'node', id)]],
    isAbout: changed => changed.has(name),
    async load(signal) {
      data = await get(['node', id], {cluster: name}, signal);
      await story.load(data.events, signal);
    },
    render() {
      const facts = [
        ['Status', [data.condition, data.conditionSince && [' since ', at(data.conditionSince)]]], ['Role', data.roleLabel],
        ['Added in', data.memberSince && `version ${data.memberSince}`], ['Copies from', data.source],
        ['Ready', data.readyLabel], ['Watched', watched(data)],
        ['Address', data.address], ['Labels', labels(data)], ['Process', data.process], ['Zone', data.zone], ['Started', data.started && ago(data.started)], ['Start', data.start],
        ['Held until', data.heldUntil && at(data.heldUntil)], ['Disk', data.store && h('code', null, data.store)],
        ['Removed', data.tombstone && [removedBecause[data.tombstone.reason] ?? data.tombstone.reason, ', ', at(data.tombstone.at)]],
        ['Why it does not join', data.refusal && refusal(data.refusal)],
        ['Its agent reports', data.problems.length > 0 && data.problems.map(each => h('p', null, prose(each.sentence)))],
      ].filter(([, value]) => value);
      const columns = ['Group', 'Role', 'Server', 'Healthy', 'Behind', 'Data'];
      return [
        heading(name, isOfList(data), null, id, badge(data.membership, ''), badge(data.condition, {'server down': 'bad', 'no data': 'bad', up: 'good', suspect: 'warning', 'agent silent': 'warning', stopping: 'warning', down: 'bad'}[data.condition])),
        findings(data.findings),
        h('div.split', null,
          h('div', null,
            h('section.sheet', null, h('h2', null, 'Identity'), h('table', null, h('tbody', null, facts.map(([key, value]) => h('tr', null, h('th', {scope: 'row'}, key), h('td', null, value)))))),
            !isOfList(data) && h('section.sheet', null, h('h2', null, 'Groups'), data.groups.length ? h('div.scroll', null, h('table', null,
              h('thead', null, h('tr', null, columns.map(text => h('th', {scope: 'col'}, text)))),
              h('tbody', null, data.groups.map(group => h('tr', null, h('th', {scope: 'row'}, group.group), h('td', null, group.leads ? 'leader' : group.role ?? '–'),
                h('td', null, group.server ?? '–'), h('td', null, group.healthy === undefined ? '–' : group.healthy ? 'yes' : 'no'),
                h('td', null, group.lag === undefined ? '–' : count(group.lag, 'entry').replace('entrys', 'entries')), h('td', null, group.syncError ?? group.sync ?? '–')))))) : h('p.empty', null, 'This node is in no group.'))),
          h('div', null,
            story.render(),
            data.removal && h('section.sheet', null, h('h2', null, 'Removal'), removals(name, [data.removal])),
            data.saga && h('section.sheet', null, h('h2', null, 'Change under way'), changes(name, [data.saga])),
            h('section.sheet', null, h('h2', null, 'Latest events'), feed(decisions(data.events.map(event => ({...event, cluster: name, time: event.at}))))))),
      ];
    },
  };
}
