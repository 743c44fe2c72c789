// The findings of `muster status`: each cause with its effects, its risk and what to do.
import {h, ago, prose} from './dom.js';
import {badge} from './parts.js';

const tones = {outage: 'bad', problem: 'warning', notice: ''};
/** The length from which the end of a list is collapsed. */
const shownMax = 6;

/** A list of findings; false if there are none. */
export function findings(all) {
  return all.length > 0 && h('section.sheet.findings', {'aria-label': 'Findings'}, collapsed(all.map(finding)));
}

function finding({code, severity, cause, detail, since, effects, risk, actions}) {
  const details = [
    ['Detail', detail ? [sentence(detail)] : []],
    ['Since', since ? [ago(since)] : []],
    ['Effects', effects.map(effect => [sentence(effect.sentence), ' ', h('code.quiet', null, effect.refusal ?? effect.code)])],
    ['Risk', risk ? [risk] : []],
    ['To do', actions.map(action => sentence(action.sentence))],
  ].filter(([, lines]) => lines.length);
  return h('article.finding', {'data-key': code},
    h('header', null, badge(severity, tones[severity]), h('p', null, sentence(cause)),
      h('code.quiet', {title: `muster help ${code}`}, code)),
    details.length > 0 && h('dl', null, details.map(([title, lines]) =>
      [h('dt', null, title), h('dd', null, collapsed(lines.map(line => h('p', null, line))))])));
}

/** A sentence whose commands stand between backticks. */
function sentence(text) {
  return text.split(/`([^`]+)`/).map((part, index) => index % 2 ? h('code', null, part) : prose(part));
}

function collapsed(elements) {
  if (elements.length <= shownMax) return elements;
  const rest = elements.slice(shownMax - 1);
  return [elements.slice(0, shownMax - 1), h('details', null, h('summary', null, `${rest.length} more`), rest)];
}
