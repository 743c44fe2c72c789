// A dry run of a request: the decision, and the proof that the groups keep their majority.
import {h, prose} from './dom.js';
import {get, Problem} from './api.js';
import {findings} from './findings.js';
import {badge, isOfList, proof, refusal, view} from './parts.js';
import {heading} from './cluster.js';

const actions = {
  remove: ['Remove a node', ['node']], add: ['Add a node', ['node']], replace: ['Replace a node', ['node', 'with']],
  promote: ['Make a learner a voter', ['node']], demote: ['Make a voter a learner', ['node']], transfer: ['Transfer a leadership', ['group', 'node']],
  drain: ['Move the replicas of a node to others', ['node']],
  hold: ['Hold a node', ['node']], release: ['Release a node', ['node']], cancel: ['Cancel a removal or change', ['node']],
  extend: ['Postpone a removal', ['node']], retry: ['Retry a stalled change', ['node']], forget: ['Forget a node', ['node']],
};
const onlyForRaft = ['promote', 'demote', 'transfer'];
const titlesInList = {drain: 'Take a node out of traffic', retry: 'Order a copy again'};
/** The policies that each request can override: the flags of its command, from the description of the API. */
let overrides = null;

async function readOverrides(signal) {
  const {paths} = await get('openapi.json', {}, signal);
  return Object.fromEntries(Object.keys(actions).map(action => {
    const path = Object.keys(paths).find(each => each.startsWith(`/dry-run/${action}/`));
    return [action, paths[path].get.parameters.filter(each => each.schema.type === 'boolean')];
  }));
}

export function trial(name, options, context) {
  const {go} = context;
  const word = options.do in actions ? options.do : 'remove';
  let data = null;
  let sent = null;
  const path = () => [...word === 'transfer' ? [options.group] : [], options.node];
  const extras = () => Object.fromEntries([...overrides[word].map(flag => flag.name), 'with'].filter(key => options[key]).map(key => [key, options[key]]));
  return {
    title: `Try a change of ${name}`, every: options.node ? 5000 : null, trail: [[name, view(name)], ['try', view(name, 'try')]],
    isAbout: changed => changed.has(name),
    async load(signal) {
      overrides ??= await readOverrides(signal);
      const [clusters, nodes, groups] = await Promise.all([get('clusters', {cluster: name}, signal), get('nodes', {cluster: name}, signal), get('groups', {cluster: name}, signal)]);
      let outcome = null;
      if (options.node && (word !== 'transfer' || options.group)) {
        try {
          outcome = await get(['dry-run', word, ...path()], {cluster: name, ...extras()}, signal);
        } catch (error) {
          if (!(error instanceof Problem)) throw error;
          outcome = error.result?.proofs ? error.result : {sentence: error.message, instead: error.advice, outcome: 'rejected', proofs: [], seen: [], events: []};
        }
      }
      data = {nodes: nodes.nodes.map(node => node.node), groups: groups.groups.map(group => group.group), outcome, isList: isOfList(clusters.clusters[0])};
    },
    render() {
      const select = (key, text, values, empty) => h('label', null, text, h('select', {'data-do': 'set', 'data-key': key, name: key},
        empty && h('option', {value: ''}, empty), values.map(([value, text]) => h('option', {value, selected: value === (key === 'do' ? word : options[key])}, text))));
      const needs = actions[word][1];
      const title = key => (data.isList && titlesInList[key]) || actions[key][0];
      const pairs = list => list.map(each => [each, each]);
      return [
        heading(name, data.isList, 'try'),
        h('section.sheet', null, h('div.fields', null,
          select('do', 'Change', Object.keys(actions).filter(key => !data.isList || !onlyForRaft.includes(key)).map(key => [key, title(key)])),
          needs.includes('group') && select('group', 'Group', pairs(data.groups), 'choose …'),
          select('node', 'Node', pairs(data.nodes), 'choose …'),
          needs.includes('with') && select('with', 'With', pairs(data.nodes), data.isList ? 'choose …' : 'any suitable node'),
          overrides[word].filter(({name}) => !data.isList || ['held', 'risk-protected'].includes(name)).map(({name, description}) => h('label.flag', null, h('input', {type: 'checkbox', 'data-do': 'flag', 'data-key': name, checked: options[name] === 'true'}), data.isList && name === 'risk-protected' ? 'accept that data is lost' : description)))),
        data.outcome ? verdict(data.outcome) : h('p.empty', null, 'Choose a node to see the decision. No request is sent.'),
        findings(data.outcome?.findings ?? []),
        data.outcome?.outcome === 'possible' && context.server.allowsRequests && h('section.sheet', null, h('h2', null, 'Send the request'), h('div.fields', null,
          h('label', null, 'Reason, for the journal', h('input', {id: 'reason', size: 40})), h('button.main', {'data-do': 'send'}, `${title(word)}: ${options.node}`))),
        sent && h('section.sheet', {role: 'status'}, h('p', {class: sent.isRefused ? 'refusal' : null}, sent.sentence)),
      ];
    },
    actions: {
      set(element) { go(view(name, 'try', {...options, do: word, [element.dataset.key]: element.value}), {isQuiet: true}); },
      flag(element) { go(view(name, 'try', {...options, [element.dataset.key]: element.checked ? 'true' : ''}), {isQuiet: true}); },
      async send(element, {ask}) {
        sent = await ask([word, ...path()], {cluster: name, ...extras(), reason: document.getElementById('reason').value});
      },
    },
  };
}

function verdict(outcome) {
  const isPossible = outcome.outcome === 'possible';
  return h('section.sheet', {'aria-live': 'polite'},
    h('p.verdict', null, badge(outcome.outcome === 'rejected' ? 'refused' : outcome.outcome, isPossible ? 'good' : 'bad'), ' ', outcome.refusal ? refusal(outcome.refusal) : prose(outcome.sentence)),
    outcome.movesSummary?.map(text => h('p', null, prose(text))),
    outcome.moves?.length > 0 && h('details', null, h('summary', null, 'Where the replicas would go'), h('ul', null, outcome.moves.map(text => h('li', null, prose(text))))),
    outcome.proofs.length > 0 && h('div.proofs', null, outcome.proofs.map(proof)),
    outcome.proofs.length > 0 && h('p.quiet', null, 'The frame contains the voters of the majority. The group does not need the voters outside it.'),
    outcome.rule && h('p.why', null, outcome.rule), outcome.instead && h('p.why', null, prose(outcome.instead)),
    outcome.events.length > 0 && h('details', null, h('summary', null, 'Resulting events'), h('ul', null, outcome.events.map(text => h('li', null, prose(text))))),
    outcome.seen.length > 0 && h('details', null, h('summary', null, 'Evidence for the result'), h('ul', null, outcome.seen.map(text => h('li', null, prose(text))))));
}
