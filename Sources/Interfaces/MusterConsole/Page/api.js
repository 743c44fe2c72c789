// Sends queries and requests to the server. The responses are the results of the command line: `muster nodes -o json` is `get('nodes')`.

/** An error response of the server. */
export class Problem extends Error {
  constructor(status, detail, advice, result) {
    super(detail);
    Object.assign(this, {status, advice, result});
  }
}

/** The URL of a query. */
export function address(path, options) {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(options)) {
    for (const each of [value].flat()) if (each !== null && each !== undefined && each !== '' && each !== false) query.append(name, each);
  }
  const text = query.toString();
  return 'api/v1/' + [path].flat().map(encodeURIComponent).join('/') + (text ? '?' + text : '');
}

async function read(answer) {
  let body;
  try {
    body = await answer.json();
  } catch {
    throw new Problem(answer.status, `the server answered with status ${answer.status}`);
  }
  if (answer.ok) return body;
  throw new Problem(answer.status, body.detail ?? body.sentence, body.advice ?? body.instead, body);
}

/** Sends a query: a command or an array of a command and its arguments, and the options. */
export async function get(path, options = {}, signal) {
  return read(await fetch(address(path, options), {signal, headers: {Accept: 'application/json'}}));
}

/** Sends a request for a change. */
export async function post(path, options, token) {
  return read(await fetch(address(path, {}), {
    method: 'POST', body: JSON.stringify(Object.fromEntries(Object.entries(options).filter(([, value]) => value !== ''))),
    headers: {'Content-Type': 'application/json', Authorization: `Bearer ${token}`},
  }));
}

/**
 * Calls `onDecision` with the rows of each new decision, and `onReset` if the page missed too many decisions.
 * A hidden page closes its connection, because browsers allow only six connections to a server.
 */
export function follow({onDecision, onReset, onState}) {
  let source = null;
  let last = null;
  let timer = null;
  function open() {
    clearTimeout(timer);
    if (source || document.hidden) return;
    source = new EventSource(address('events', {after: last}));
    source.onopen = () => onState(true);
    source.onmessage = event => {
      last = event.lastEventId;
      onDecision(JSON.parse(event.data));
    };
    source.addEventListener('reset', onReset);
    source.onerror = () => {
      onState(false);
      if (source?.readyState !== EventSource.CLOSED) return;
      source = null;
      timer = setTimeout(open, 2000);
    };
  }
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) {
      source?.close();
      source = null;
    } else {
      open();
      onReset();
    }
  });
  open();
}
