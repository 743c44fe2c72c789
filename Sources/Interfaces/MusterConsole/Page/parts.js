// The common parts of the views: the matrix of nodes and groups, removals, changes, decisions and proofs.
import {h, ago, at, count, prose, until} from './dom.js';

export const names = new Intl.Collator(undefined, {numeric: true});

/** Returns the address of a view: `view('orders', 'history', {at: 41})`. */
export function view(cluster, ...rest) {
  const options = typeof rest.at(-1) === 'object' ? rest.pop() : {};
  const query = new URLSearchParams(Object.entries(options).filter(([, value]) => value)).toString();
  return '#/' + [cluster, ...rest].map(encodeURIComponent).join('/') + (query ? '?' + query : '');
}

export const healths = {
  lost: ['bad', 'no majority'], unknown: ['bad', 'unknown'], frozen: ['bad', 'frozen'], troubled: ['bad', 'trouble'],
  degraded: ['warning', 'degraded'], well: ['good', 'well'],
};

export function badge(text, tone) { return h('span.badge', {class: tone}, text); }

/** Whether a cluster, a node or a change is one of a list of members. */
export function isOfList(row) { return 'listVersion' in row; }

/** `isList`: whether the word may be about a list of members, which has no majority to lose. */
export function health(word, isList = false) {
  const [tone, text] = healths[word] ?? ['', word];
  return badge(isList && word === 'lost' ? 'outage' : text, tone);
}

/** The labels of a node in a list. */
export function labels(node) {
  const all = Object.entries(node.labels ?? {});
  return all.length > 0 && all.map(([key, value]) => [h('span.label', null, `${key}=${value}`), ' ']);
}

export function watched(node) { return isOfList(node) && (node.watched ? 'by heartbeats' : 'by nobody'); }

/** The sentence of a refusal, with its code beside it. */
export function refusal({code, sentence}) {
  const prefix = `${code}: `;
  return [prose(sentence.startsWith(prefix) ? sentence.slice(prefix.length) : sentence), ' ', h('code.quiet', null, code)];
}

// The matrix

function seat(entry, node, group, isPast) {
  if (!entry || (!entry.role && entry.sync !== 'syncing')) return ['none', 'not a member'];
  if (!entry.role) return ['copying', 'copies the data'];
  const kind = entry.leads && group.workingLeader ? 'leader' : entry.role;
  if (isPast) return [`past ${kind}`, kind];
  const isSick = entry.role === 'voter' && (group.working ? !group.working.includes(node.node) : node.statusLabel === 'down');
  return [isSick ? `${kind} sick` : kind, isSick ? `${kind}, not healthy` : kind];
}

function cell(node, group, isPast) {
  const entry = node.groups.find(entry => entry.group === group.group);
  const [kind, words] = seat(entry, node, group, isPast);
  const lag = entry?.lag > 0 && entry.role ? `${short(entry.lag)} behind` : null;
  const text = `${node.node} in ${group.group}: ${words}${lag ? ', ' + lag : ''}`;
  return h('td', {title: text}, h('span.seat', {class: kind, 'aria-hidden': 'true'}), h('span.unseen', null, words), lag && h('small', null, lag));
}

/** The plain words of a name from the API: `server down` for `serverDown`. */
function plain(name) { return name.replace(/[A-Z]/g, letter => ' ' + letter.toLowerCase()); }

function short(number) {
  return new Intl.NumberFormat('en', {notation: 'compact', maximumFractionDigits: 1}).format(number);
}

function describe(node) {
  const parts = [];
  if (node.membership !== 'member') parts.push(node.membership);
  if (node.status !== 'up' && node.membership !== 'removed') parts.push(node.statusLabel);
  if (node.role !== 'voter') parts.push(node.role);
  if (node.heldUntil) parts.push('held');
  if (node.problem) parts.push(plain(node.problem));
  if (node.finding && node.finding !== 'memberDown') parts.push(plain(node.finding));
  if (node.zone) parts.push(node.zone);
  return [...new Set(parts)].join(' · ');
}

function majority(group) {
  if (!group.working) return h('td', null, String(group.voters.length));
  const tone = group.workingSpare < 0 ? 'bad' : group.workingSpare === 0 ? 'warning' : 'good';
  return h('td', {title: `${group.needed} needed. One more failure ${group.oneMoreFailure}`},
    badge(`${group.working.length} of ${group.voters.length}`, tone));
}

/** The number of groups that the table shows. A cluster may have thousands. */
const columnsMax = 200;

/** A table of the nodes and groups. `isPast`: a past state, for which the health of the members is unknown. */
export function matrix(cluster, nodes, groups, isPast = false) {
  if (!nodes.length) return h('p.empty', null, 'No nodes yet. They appear when they or their agents report a start.');
  const rank = node => node.membership === 'removed' ? 1 : 0;
  const rows = nodes.toSorted((a, b) => rank(a) - rank(b) || names.compare(a.node, b.node));
  const missing = group => group.working ? group.voters.length - group.working.length : Number.MAX_SAFE_INTEGER;
  const columns = groups.toSorted((a, b) => missing(b) - missing(a) || names.compare(a.group, b.group)).slice(0, columnsMax)
    .sort((a, b) => names.compare(a.group, b.group));
  // With few groups there is space for more columns about the nodes.
  const isWide = columns.length <= 6;
  const state = node => node.membership === 'removed' ? 'removed' : !isPast && node.statusLabel === 'down' ? 'down' : null;
  const more = [['Status', node => node.condition], ['Since', node => node.conditionSince && (isPast ? at : ago)(node.conditionSince)],
    ['Address', node => node.address], ['Zone', node => node.zone]].filter(([, value]) => isWide && rows.some(value));
  const row = node => h('tr', {'data-key': node.node, class: state(node)},
    h('th', {scope: 'row', title: node.address || null}, h('a', {href: view(cluster, 'node', node.node)}, node.node), h('small', null, describe(node))),
    columns.map(group => cell(node, group, isPast)), more.map(([, value]) => h('td.more', null, value(node) ?? '')));
  const head = h('tr', null, h('th', {scope: 'col'}, 'Node'), columns.map(group => h('th', {scope: 'col'}, group.group)),
    more.map(([text]) => h('th.more', {scope: 'col'}, text)));
  const foot = h('tr', null, h('th', {scope: 'row'}, isPast ? 'Voters' : 'Healthy voters'), columns.map(majority), more.length > 0 && h('td.more', {colspan: more.length}));
  return [
    h('div.scroll', {tabindex: '0', role: 'region', 'aria-label': 'Nodes and groups'},
      h('table.matrix', {class: isWide ? 'roomy' : null}, h('thead', null, head), h('tbody', null, rows.map(row)), groups.length > 0 && h('tfoot', null, foot))),
    groups.length > 0 && legend(isPast),
    groups.length > columnsMax && h('p.quiet', null, `${columnsMax} of ${groups.length} groups are shown, the least healthy ones. `, h('a', {href: view(cluster, 'replicas')}, 'Replicas'), ' sums up all.'),
  ];
}

function legend(isPast) {
  const kinds = [['leader', 'leader'], ['voter', 'voter'], ['learner', 'learner'], ['copying', 'copies data'], ['voter sick', 'not healthy']];
  return h('ul.legend', {'aria-hidden': 'true'}, kinds.slice(0, isPast ? 4 : 5).map(([kind, text]) =>
    h('li', null, h('span.seat', {class: isPast && kind !== 'copying' ? 'past ' + kind : kind}), text)));
}

// Removals and changes

const phases = {
  announced: ['stop announced', 'warning'], waiting: ['waiting', 'warning'], due: ['due', 'warning'], observed: ['only observed', 'warning'], blocked: ['blocked', 'warning'], proposed: ['proposed', 'warning'],
  agentLost: ['blocked', 'warning'], frozen: ['frozen', 'bad'], running: ['under way', ''], stalled: ['stalled', 'bad'],
};

/** Pending removals. `isAllowed`: whether this page can send requests. */
export function removals(cluster, all, {isAllowed = false, moment = null} = {}) {
  return all.map(removal => {
    const [word, tone] = phases[removal.phaseLabel] ?? [removal.phaseLabel, ''];
    const isDue = removal.due && removal.phase !== 'observed';
    // In a list, the whole delay starts again when nothing blocks the removal any more.
    const isHalted = isDue && isOfList(removal) && 'blocked' in removal;
    const isCounting = isDue && !isHalted && !moment && Date.parse(removal.due) > 0;
    return h('div.countdown', {'data-key': removal.node},
      h('div.line', null, h('a', {href: view(cluster, 'node', removal.node)}, h('strong', null, removal.node)), badge(word, tone),
        isHalted ? h('span.quiet', null, 'its delay starts again afterwards') : isDue && h('span.digits', null, 'due ', moment ? at(removal.due) : until(removal.due))),
      isCounting && h('div.bar', {'data-since': removal.since, 'data-due': removal.due, 'aria-hidden': 'true'}),
      removal.obstacle && h('p.why', null, refusal(removal.blocked ?? {code: removal.finding, sentence: removal.obstacle})),
      isAllowed && isDue && h('p.chips', null,
        h('button', {'data-do': 'cancel', 'data-cluster': cluster, 'data-node': removal.node}, `Keep ${removal.node}`),
        !isHalted && h('button', {'data-do': 'extend', 'data-cluster': cluster, 'data-node': removal.node}, 'Wait 5 min longer')));
  });
}

const order = {
  join: ['seed', 'start', 'learner', 'catchUp', 'promote'], replace: ['seed', 'start', 'learner', 'catchUp', 'remove', 'promote'],
  remove: ['transfer', 'remove', 'stop'], leave: ['transfer', 'remove', 'stop'],
};
const doing = {
  clear: 'erase the disk', seed: 'copy data', start: 'start', learner: 'add as learner', catchUp: 'catch up', promote: 'promote',
  transfer: 'move leadership', remove: 'remove', stop: 'stop', demote: 'demote', takeBack: 'roll back', done: 'done',
};

/** Changes in progress, with the current step of each group. */
export function changes(cluster, all) {
  return all.map(change => h('div.countdown', {'data-key': change.node},
    h('div.line', null, h('span', null, change.kind + ' ', h('a', {href: view(cluster, 'node', change.node)}, h('strong', null, change.node)),
      change.source && [', which copies from ', h('strong', null, change.source)], change.replaces && [' and replaces ', h('strong', null, change.replaces)],
      change.newcomer && [' with ', h('strong', null, change.newcomer)], change.principal && asked(change.principal)),
      change.phase !== 'active' && badge(change.phase === 'stalled' ? 'stalled' : 'rolling back', change.phase === 'stalled' ? 'bad' : 'warning'),
      change.phaseLabel === 'blocked' && badge('blocked', 'warning'),
      h('span.quiet', null, ago(change.began))),
    (change.trouble ?? change.obstacle) && h('p.refusal', null, refusal(change.trouble ?? {code: change.finding, sentence: change.obstacle})),
    change.steps.map(step => {
      const track = order[change.kind] ?? [];
      const place = step.step === 'done' ? track.length : track.indexOf(step.step);
      const shown = place < 0 ? [step.step] : track;
      return h('div', null, h('span.quiet', null, step.group ?? 'node'),
        h('ol.steps', null, shown.map((name, index) => h('li', {
          class: index < place ? 'done' : null, 'aria-current': name === step.step ? 'step' : null,
        }, doing[name] ?? name))),
        step.waitsFor && h('p.why', null, refusal(step.waitsFor)));
    })));
}

// Decisions

const tones = [
  ['bad', /^(nodeDown|nodeWentDown|copyFailed|frozen|blinded|requestRejected|sagaStalled|stepFailed|commandFailed|driftDetected|configurationDisputed|identityConflict|strayObserved|nodeRefused|joinRefused)$/],
  ['warning', /^(nodeSuspected|removalScheduled|removalRescheduled|removalBlocked|nodeProblemsChanged|changeWithheld|nodeRemoved|memberRemoved|commandInDoubt|timeGap|nodeStopAnnounced|nodeLeaveAnnounced)$/],
  ['good', /^(nodeStarted|nodeJoined|memberAdded|nodeReturned|nodeSeenUp|removalCancelled|thawed|sighted|calmed|conflictEnded|logAccepted|strayEnded|requestCompleted)$/],
];

/** Returns the severity of an event, which determines its colour. */
export function tone(event) { return tones.find(([, pattern]) => pattern.test(event))?.[0] ?? ''; }

/** Whether an event is an intermediate step, which is unimportant once the result is known. */
const isRoutine = event => /^(step(Started|Done)|command(Issued|Reported)|doubtResolved|matchNoted|inventoryChanged|settingsChanged|observationAsked|configurationObserved|desiredChanged|replicasAsked|spaceObserved|sizeObserved|incarnationObserved|syncChanged)$/.test(event);

/** Groups rows by decision, newest first. */
export function decisions(rows) {
  const found = new Map();
  for (const row of rows) {
    const key = `${row.cluster}/${row.seq}`;
    if (!found.has(key)) found.set(key, {...row, events: []});
    found.get(key).events.push(row);
  }
  return [...found.values()].sort((a, b) => b.time.localeCompare(a.time) || Number(b.seq) - Number(a.seq));
}

/** Who asked for a change. */
function asked(principal) { return h('span.quiet', null, ` asked by ${principal}`); }

/** A list of decisions with links to the history. */
export function feed(all, {here = null} = {}) {
  if (!all.length) return h('p.empty', null, 'There are no decisions yet.');
  return h('ol.feed', null, all.map(decision => h('li', {
    'data-key': `${decision.cluster}/${decision.seq}`, 'aria-current': decision.seq === here ? 'true' : null,
  }, h('span', null, at(decision.time), h('br'), h('a.number', {href: view(decision.cluster, 'history', {at: decision.seq})}, decision.seq)),
  h('div', null, decision.events.slice(0, 6).map(event => h('p', {class: tone(event.event) === 'bad' ? 'refusal' : isRoutine(event.event) ? 'quiet' : null}, prose(event.sentence))),
    decision.events.length > 6 && h('p.quiet', null, `and ${count(decision.events.length - 6, 'more event')}`),
    decision.principal && h('p', null, asked(decision.requester ?? decision.principal))))));
}

// Proofs

/** The voters, beginning with those of the majority, and how many of them the group can lose. */
function votes(names, healthy, needed, gone = null) {
  const present = names.filter(name => healthy.includes(name));
  const vote = name => h('span.vote', {class: healthy.includes(name) ? null : 'absent'}, name);
  const spare = present.length - needed;
  const words = spare < 0 ? 'no majority' : spare === 0 ? 'can lose none' : `can lose ${spare}`;
  return [
    h('div.votes', null,
      h('span.majority', {class: spare < 0 ? 'short' : null}, present.slice(0, needed).map(vote), spare < 0 && h('span.vote.missing', null, `${-spare} missing`)),
      present.slice(needed).map(vote), names.filter(name => !healthy.includes(name)).map(vote), gone && h('del.gone', null, gone)),
    h('p', null, badge(words, spare < 0 ? 'bad' : spare === 0 ? 'warning' : 'good'), ` ${present.length} of ${names.length} healthy, ${needed} needed`),
  ];
}

/** The voters after a change. If their names are unknown, they are numbered. */
function after(proof) {
  let names = proof.voters;
  if (['removeVoter', 'replaceVoter', 'demote'].includes(proof.change)) names = names.filter(name => name !== proof.node);
  if (proof.votersAfter > proof.voters.length && !names.includes(proof.node)) names = [...names, proof.node];
  let healthy = names.filter(name => proof.healthy.includes(name) || !proof.voters.includes(name));
  if (names.length !== proof.votersAfter) names = Array.from({length: proof.votersAfter}, (_, index) => `${index + 1}`);
  if (healthy.length !== proof.healthyAfter || names.length !== proof.votersAfter) healthy = names.slice(0, proof.healthyAfter);
  return votes(names, healthy, proof.neededAfter, proof.voters.includes(proof.node) && !names.includes(proof.node) ? proof.node : null);
}

/** A diagram of the majority of a group before and after a change, with a description in words. */
export function proof(proof) {
  const isAllowed = proof.verdict === 'allowed';
  return h('section.proof', {'data-key': proof.group},
    h('h3', null, `${proof.group}: ${doing[proof.change] ?? plain(proof.change)} ${proof.node}`,
      badge(isAllowed ? 'allowed' : 'refused', isAllowed ? 'good' : 'bad')),
    h('dl', null,
      h('dt', null, 'Now'), h('dd', null, votes(proof.voters, proof.healthy, proof.needed)),
      h('dt', null, 'After'), h('dd', null, after(proof))),
    proof.refusal && h('p.refusal', null, refusal(proof.refusal)),
    proof.leader && h('p.quiet', null, `seen by the leader ${proof.leader}`));
}
