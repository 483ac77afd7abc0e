// @ts-check
/** Calls to the server, with the user's token. */

/** The server's root; a reverse proxy may have put it below a path. */
const BASE = location.pathname.replace(/\/console\/.*$/, '');

const TOKEN = 'balsa-token';
const USER = 'balsa-user';
const LINK = 'balsa-link';

/** Whether `balsactl console` serves the page. It has the login then, and wants the token of its link. */
export const throughBalsactl = document.documentElement.hasAttribute('data-balsactl');

// The token leaves the address, so that a copied link does not pass it on. It is no cookie, which the
// browser would also send to the ports of other accounts on this machine; local storage belongs to one port.
const linkToken = throughBalsactl && new URLSearchParams(location.search).get('token');
if (linkToken) {
  localStorage.setItem(LINK, linkToken);
  history.replaceState(null, '', location.pathname + location.hash);
}

const currentToken = () => (throughBalsactl ? localStorage.getItem(LINK) : sessionStorage.getItem(TOKEN));

/** The gRPC codes of requests that were not applied. */
const REFUSALS = [3, 5, 6, 7, 8, 9, 11, 12, 16];

/** The same for answers without such a code, as a proxy gives them. */
const HTTP_REFUSALS = [400, 401, 403, 404, 405, 413, 429];

/** A connection that answers nothing for so long counts as lost. */
const SILENCE_MILLIS = 5000;

const NOT_LOGGED_IN = /invalid auth token|user name is empty|revision of auth store is old|authentication failed/;

/** An error of the server, in its words. */
export class CallError extends Error {
  /** @param {string} message @param {number} status @param {number} code */
  constructor(message, status, code) {
    super(throughBalsactl && NOT_LOGGED_IN.test(message) ? message + '; start balsactl console again with valid credentials' : message);
    this.status = status;
    this.code = code;
  }

  /** Whether a login may help. */
  get wantsLogin() {
    return !throughBalsactl && NOT_LOGGED_IN.test(this.message);
  }

  get isDenied() {
    return /permission denied/.test(this.message);
  }

  /** Whether the request is known to have had no effect. */
  get isRefusal() {
    return this.code ? REFUSALS.includes(this.code) || /unhealthy cluster/.test(this.message) : HTTP_REFUSALS.includes(this.status);
  }
}

const UNAVAILABLE = 14;

/** What a proxy answers if it cannot reach the member, and a member while it waits for its cluster. */
const NOT_SERVED = [502, 503, 504];

export const noAnswer = (reason = '') => new CallError(reason || 'this member does not answer', 0, UNAVAILABLE);

/** @param {string} message */
const withoutPrefix = message => message.replace(/^(rpc error: .*? desc = )?(etcdserver: )?/, '');

/**
 * The error that ends a stream.
 *
 * @param {{message?: string, code?: number}} error
 */
const streamError = ({ message, code = 0 }) => new CallError(withoutPrefix(message || 'error ' + code), code === UNAVAILABLE ? 0 : 400, code);

/** @type {() => Promise<boolean>} */
let askForLogin = async () => false;

/**
 * Sets what shows the login form when the server requires a user.
 *
 * @param {() => Promise<boolean>} ask
 */
export function loginWith(ask) {
  askForLogin = ask;
}

// In this tab only, and never in an address: a link does not pass on its sender's rights.
export const user = () => sessionStorage.getItem(USER) || '';

/** A new link may be another user's. */
const identity = () => (throughBalsactl ? currentToken() : user());
const firstIdentity = identity();

/** Whether the page was loaded for someone else. */
export const hasUserChanged = () => identity() !== firstIdentity;

/** @param {string} name @param {string} password */
export async function login(name, password) {
  const answer = await send('/v3/auth/authenticate', { name, password }, {}, null);
  const { token } = await answer.json();
  sessionStorage.setItem(TOKEN, token);
  sessionStorage.setItem(USER, name);
}

/** @returns {Promise<string>} what has become of the token */
export async function logout() {
  const token = sessionStorage.getItem(TOKEN);
  localStorage.removeItem(LINK);
  sessionStorage.removeItem(TOKEN);
  sessionStorage.removeItem(USER);
  if (throughBalsactl) return 'This browser has forgotten the link. The link itself works until you stop balsactl console.';
  const ended = await promptly(async signal => (await (await send('/balsa/logout', {}, { signal }, token)).json()).ended).catch(() => false);
  return 'This tab has forgotten your token' + (ended
    ? ', and this member refuses it until it restarts. Other members accept it until it expires, or your password is changed.'
    : '. A copy of it would work until it expires, or your password is changed.');
}

/**
 * For requests that a member answers at once: fails if it does not.
 *
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} ask
 */
export async function promptly(ask) {
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), SILENCE_MILLIS);
  try {
    return await ask(late.signal);
  } catch (e) {
    throw late.signal.aborted ? noAnswer() : e;
  } finally {
    clearTimeout(timer);
  }
}

/**
 * @param {string} path
 * @param {object} body
 * @param {{signal?: AbortSignal}} options
 * @param {string|null} token
 */
async function send(path, body, options, token) {
  /** @type {Record<string, string>} */
  const headers = { 'Content-Type': 'application/json' };
  if (token) headers.Authorization = token;
  let answer;
  try {
    answer = await fetch(BASE + path, { method: 'POST', headers, body: JSON.stringify(body), signal: options.signal });
  } catch (e) {
    throw options.signal?.aborted ? e : noAnswer();
  }
  if (answer.ok) return answer;
  const text = await answer.text().catch(() => '');
  let message = text.trim();
  let code = 0;
  try {
    const json = JSON.parse(text);
    ({ message = '', code = 0 } = json.error?.code ? json.error : json); // a stream wraps its error
  } catch {
    if (message.startsWith('<')) message = ''; // a proxy's page; any other text is the message
    if (NOT_SERVED.includes(answer.status)) throw noAnswer(message);
  }
  throw new CallError(withoutPrefix(message) || 'HTTP ' + answer.status, answer.status, code);
}

/** @type {Promise<boolean>|null} */
let asking = null;

/** Whether requests wait for the user, and not for the member. */
export const waitsForLogin = () => !!asking;

/** @typedef {{signal?: AbortSignal, quiet?: boolean}} Options quiet: never opens the login form */

/** @param {string} path @param {object} body @param {Options} options */
async function request(path, body, options) {
  for (;;) {
    const token = currentToken();
    try {
      return await send(path, body, options, token);
    } catch (e) {
      if (options.quiet || !(e instanceof CallError && e.wantsLogin)) throw e;
      if (asking || token === currentToken()) {
        asking ??= askForLogin().finally(() => { asking = null; });
        if (!(await asking)) throw e;
      }
    }
  }
}

/**
 * A unary call. 64-bit numbers are strings, bytes base64.
 *
 * @param {string} path such as /v3/kv/range
 * @param {object} [body]
 * @param {Options} [options]
 * @returns {Promise<any>}
 */
export async function call(path, body = {}, options = {}) {
  const answer = await (await request(path, body, options)).json().catch(e => { throw options.signal?.aborted ? e : noAnswer(); });
  if (answer.error) throw streamError(answer.error); // a stream of one message
  return answer;
}

/**
 * A unary call that changes something. Unless the server has refused it, its error says that it may have had its effect.
 * Beware that a browser sends a request again by itself if the connection breaks: a refusal may be that of the repetition.
 *
 * @param {string} path @param {object} [body]
 */
export async function change(path, body) {
  try {
    return await call(path, body);
  } catch (e) {
    if (e instanceof CallError && !e.isRefusal) e.message = `It is not known whether this took effect: ${e.message}.`;
    throw e;
  }
}

/**
 * A streaming call, until the server or the signal ends it.
 *
 * @param {string} path
 * @param {object} body
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<any>}
 */
export async function* stream(path, body, signal) {
  const answer = await request(path, body, { signal });
  const reader = /** @type {ReadableStream<Uint8Array>} */ (answer.body).getReader();
  const decoder = new TextDecoder();
  /** @type {string[]} */
  let rest = [];
  for (;;) {
    const { done, value } = await reader.read().catch(e => { throw signal.aborted ? e : noAnswer(); });
    if (done) {
      if (rest.some(Boolean)) throw noAnswer(); // the server ends each line
      return;
    }
    const lines = decoder.decode(value, { stream: true }).split('\n');
    while (lines.length > 1) {
      const line = rest.join('') + lines.shift();
      rest = [];
      if (line) {
        const message = JSON.parse(line);
        if (message.error) throw streamError(message.error);
        yield message.result;
      }
    }
    rest.push(lines[0]);
  }
}

/**
 * Watches keys from now on, or from a revision on. If the server wants a login, it asks for one and
 * then ends, so that the caller watches again as after a lost connection.
 *
 * @param {{key: string, range_end?: string, start_revision?: string}} range as the gateway takes it
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<any>} the gateway's answers; the first confirms the watch
 */
export async function* watch(range, signal) {
  try {
    for await (const answer of watchAnswers(range, signal)) {
      if (answer.canceled && !answer.compact_revision) throw streamError({ message: answer.cancel_reason || 'the server has ended the watch' });
      yield answer;
    }
  } catch (e) {
    if (!(e instanceof CallError && (e.wantsLogin || e.isDenied))) throw e;
    // The watch of a deleted user is just "denied". A read tells whether a login helps, and asks for it.
    await call('/v3/kv/range', { key: range.key, range_end: range.range_end, count_only: true, serializable: true }, { signal });
  }
}

/**
 * This is a WebSocket because a browser opens only six HTTP connections to a server, for all tabs
 * together. If a proxy does not let it through, a streaming call takes its place.
 *
 * @param {object} range @param {AbortSignal} signal
 * @returns {AsyncGenerator<any>}
 */
async function* watchAnswers(range, signal) {
  const query = { create_request: range };
  const token = currentToken();
  const socket = new WebSocket(location.origin.replace(/^http/, 'ws') + BASE + '/v3/watch', token ? ['Bearer', token] : []);
  /** @type {string[]} */
  const arrived = [];
  let over = false;
  /** @type {() => void} */
  let wake = () => {};
  const end = () => {
    over = true;
    wake();
  };
  socket.onopen = () => socket.send(JSON.stringify(query));
  // Without traffic, nothing would show that a firewall has forgotten the connection.
  let silences = 0;
  const probe = setInterval(() => {
    if (++silences > 2) end();
    else if (silences === 2 && socket.readyState === WebSocket.OPEN) socket.send('{"progress_request":{}}');
  }, SILENCE_MILLIS);
  socket.onmessage = event => {
    silences = 0;
    arrived.push(event.data);
    wake();
  };
  socket.onclose = end;
  socket.onerror = end;
  signal.addEventListener('abort', end);
  let any = false;
  try {
    while (!signal.aborted) {
      const text = arrived.shift();
      if (text !== undefined) {
        any = true;
        const message = JSON.parse(text);
        if (message.error || message.code) throw streamError(message.error || message);
        yield message.result;
      } else if (over) {
        break;
      } else {
        await new Promise(resolve => { wake = () => resolve(undefined); });
      }
    }
  } finally {
    clearInterval(probe);
    signal.removeEventListener('abort', end);
    socket.close();
  }
  if (!any && !signal.aborted) yield* stream('/v3/watch', query, signal);
}

if (throughBalsactl) {
  // If this fails, so do the calls of the pages, which show the reason.
  const about = await call('/balsa/about').catch(() => ({}));
  sessionStorage.setItem(USER, about.caller?.user || '');
}
