// @ts-check
/** Keeps what a page shows up to date, and says so above the page when that fails. */
import { noAnswer, waitsForLogin } from './api.js';
import { button, h, icon, refill, span } from './dom.js';

/** A request on a dead connection may never end, so it is repeated, each time with twice as long to finish. */
const OVERDUE_MILLIS = 10000;

export const RETRY_MILLIS = 2000;

export const staleNote = h('div', { id: 'stale', class: 'note bad', role: 'alert', hidden: true });

/**
 * Why parts of the page are out of date, by the functions that load them again.
 *
 * @type {Map<() => any, any>}
 */
const failures = new Map();

/**
 * Each loads a part of the page.
 *
 * @type {Set<(restart: boolean) => void>}
 */
const wakers = new Set();

const retryFailed = () => [...failures.keys()].forEach(again => again());

/** @param {boolean} [restart] also the parts that are being loaded */
export const refreshAll = (restart = false) => wakers.forEach(wake => wake(restart));

document.addEventListener('visibilitychange', () => document.hidden || refreshAll());

/**
 * @param {() => any} again loads the part of the page that this is about
 * @param {any} failure null if that part is up to date
 */
export function markStale(again, failure) {
  if (failure) failures.set(again, failure);
  else failures.delete(again);
  const all = [...failures.values()];
  const first = all.find(each => each.wantsLogin) || all[0];
  staleNote.hidden = !first;
  refill(staleNote, first && [icon('alert'),
    h('p', null, h('b', null, 'This page may be out of date: '), first.wantsLogin ? 'you are not logged in' : first.message, '.'),
    button(first.wantsLogin ? 'Log in' : 'Try again', retryFailed)]);
}

/**
 * Loads a part of a page now, and again after each pause. If the user declines to log in, it waits until they do.
 *
 * @param {AbortSignal} leaving ends this
 * @param {number} millis the pause
 * @param {(signal: AbortSignal, current: () => void) => Promise<number|void>} load may return a longer pause. If it goes on
 *   after the part is up to date, as a watch does, it calls current
 * @param {(e: any, loaded: boolean) => any} [failed] loaded: whether the part has content, which is then marked as out of date
 * @returns {(anew?: boolean) => Promise<void>} loads at once; anew: the content is for other parameters
 */
export function keepFresh(leaving, millis, load, failed = () => {}) {
  let turn = new AbortController();
  let loaded = false;
  let busy = false;
  let allowed = OVERDUE_MILLIS;
  /** @type {number|undefined} */
  let timer;

  async function again(anew = false) {
    if (leaving.aborted) return;
    clearTimeout(timer);
    turn.abort();
    turn = new AbortController();
    const { signal } = turn;
    loaded &&= !anew;
    busy = true;
    /** @param {any} e */
    const fail = e => {
      if (signal.aborted) return;
      markStale(again, loaded ? e : null);
      failed(e, loaded);
    };
    const overdue = setInterval(() => {
      // The first load may take any time, as long as nothing else fails.
      if ((!loaded && !failures.size) || signal.aborted || waitsForLogin()) return;
      fail(noAnswer('a request has had no answer for ' + span(allowed / 1000)));
      allowed *= 2;
      again();
    }, allowed);
    const begun = Date.now();
    const current = () => {
      clearInterval(overdue);
      if (signal.aborted) return;
      if (Date.now() - begun < OVERDUE_MILLIS) allowed = OVERDUE_MILLIS;
      loaded = true;
      markStale(again, null);
    };
    /** @type {number|null} */
    let pause = millis;
    try {
      pause = Math.max(millis, await load(signal, current) || 0);
      current();
    } catch (e) {
      clearInterval(overdue);
      fail(e);
      if (/** @type {any} */ (e)?.wantsLogin) pause = null;
    }
    if (signal.aborted) return;
    busy = false;
    if (pause !== null) timer = setTimeout(() => document.hidden || again(), pause);
  }

  const wake = (/** @type {boolean} */ restart) => (restart || !busy) && again();
  wakers.add(wake);
  leaving.addEventListener('abort', () => {
    turn.abort();
    wakers.delete(wake);
    markStale(again, null);
  });
  queueMicrotask(again); // after the caller has made its elements
  return again;
}

/**
 * Loads a part of a page that does not change. After a failure it recovers like any other part.
 *
 * @param {AbortSignal} leaving ends this
 * @param {(signal: AbortSignal) => Promise<void>} load
 * @param {(e: any, again: () => any) => any} failed
 * @returns {Promise<any>} settled by the first attempt
 */
export const loadOnce = (leaving, load, failed) => new Promise(resolve => {
  const over = new AbortController();
  leaving.addEventListener('abort', () => over.abort());
  over.signal.addEventListener('abort', resolve);
  /** @type {() => Promise<void>} */
  const again = keepFresh(over.signal, RETRY_MILLIS, signal => load(signal).then(() => {
    if (!signal.aborted) over.abort();
  }), e => resolve(failed(e, again)));
});
