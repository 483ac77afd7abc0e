// @ts-check
/**
 * The queues of locks and elections.
 *
 * A queue is the keys "NAME/LEASE", with a suffix if a lease has several, in the order of their creation. They do not
 * say who holds what: a mutex, a semaphore and a barrier look alike, and so do a reader and a candidate. So the page
 * calls nobody the holder. Jobs, partition groups and the workers of work queues have keys of the same form, and a page
 * of their own.
 */
import { call } from './api.js';
import { beginning, decode, encode, prefixRange } from './bytes.js';
import { button, count, fill, h, icon, keyText, refill, some, span, when } from './dom.js';
import { keepFresh } from './fresh.js';
import { readAll } from './jobs.js';
import { hex, ifOwn, inspect, revoke } from './leases.js';
import { GROUP, JOB, QUEUE } from './recipes.js';
import { address } from './route.js';
import { problem } from './trouble.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

/** Leases that are searched for the names of queues at first, and keys that are read of each. */
const MOST = 1000;
/** Places that a card lists. */
const LISTED = 20;
const PREVIEW = 200;
const REFRESH_MILLIS = 4000;

/** @param {Bytes} key */
const parentOf = key => key.slice(0, key.lastIndexOf('/') + 1);

/**
 * The prefix of the queue that a key belongs to, by the rule of the Java client's QueueKeys; empty if there is none.
 *
 * @param {Bytes} key @param {string} lease
 */
function queueOf(key, lease = '0') {
  const prefix = parentOf(key);
  const isNamed = [hex(lease), BigInt(lease).toString(16), lease].some(id => (key + '-').startsWith(prefix + id + '-'));
  return lease !== '0' && isNamed && ![JOB, GROUP, QUEUE].some(infix => key.includes(infix)) ? prefix : '';
}

/**
 * The oldest keys with a prefix. Other keys may hide the queue, such as the orders beside the lock "orders". Then its keys
 * are read one by one, if the leases have named them all.
 *
 * @param {Bytes} prefix @param {Bytes[]|null} queued the keys of all queues; null if some may be missing @param {{signal: AbortSignal}} options
 */
async function oldestKeys(prefix, queued, options) {
  const read = (/** @type {object} */ query) => call('/v3/kv/range', { ...query, keys_only: true, serializable: true }, options);
  const oldest = await read({ ...prefixRange(prefix), sort_target: 'CREATE', sort_order: 'ASCEND', limit: MOST });
  if (!oldest.more || !queued) return oldest;
  const kvs = await readAll(queued.filter(key => parentOf(key) === prefix), async key => (await read({ key: encode(key) })).kvs?.[0]);
  return { kvs: kvs.sort((a, b) => Number(BigInt(a.create_revision) - BigInt(b.create_revision))) };
}

/** @type {import('./app.js').MakePage} */
export default function locks(_, leaving) {
  const list = h('div', { class: 'members' });
  const summary = h('p');
  const more = h('div');
  let searched = MOST;

  /** @param {AbortSignal} signal */
  async function load(signal) {
    const options = { signal };
    const { leases: all = [] } = await call('/v3/lease/leases', {}, options);
    const leases = await readAll(all.slice(0, searched).map((/** @type {any} */ lease) => lease.ID), ID => inspect(ID, options));
    const queued = leases.flatMap(lease => lease.keys.filter((/** @type {Bytes} */ key) => queueOf(key, lease.ID)));
    const isComplete = all.length <= searched && !leases.some(lease => lease.hidden);
    const cards = await readAll([...new Set(queued.map(parentOf))].sort(), prefix => card(prefix, isComplete ? queued : null, options));
    fill(summary, some(cards.length, 'queue') + '.', all.length > searched && ` Searched ${count(searched)} of ${count(all.length)} leases for their names.`,
      !!cards.length && ' Clients are served in this order. The keys do not say how many at once: one for a mutex or an election, several for a semaphore or a read lock.');
    refill(list, cards, !cards.length && h('div', { class: 'nothing' }, icon('locks'), h('h3', null, 'No locks or elections'),
      h('p', null, 'Clients that hold or wait for a lock, or stand for election, appear here. ', h('code', null, 'etcdctl lock my-lock'))));
    refill(more, all.length > searched && button('Search more leases', () => {
      searched += MOST;
      return again();
    }, { kind: 'more' }));
  }

  /** @param {Bytes} prefix @param {Bytes[]|null} queued @param {{signal: AbortSignal}} options */
  async function card(prefix, queued, options) {
    const oldest = await oldestKeys(prefix, queued, options).catch(e => (e.isDenied ? { denied: true } : Promise.reject(e)));
    /** @type {any[]} */
    const queue = (oldest.kvs || []).filter((/** @type {any} */ kv) => queueOf(decode(kv.key), kv.lease) === prefix);
    const note = oldest.denied ? 'You may not read the whole queue.' : oldest.more && `Read the oldest ${count(MOST)} of ${count(oldest.count)} keys with this prefix.`;
    if (!queue.length && !note) return null;
    const places = await Promise.all(queue.slice(0, LISTED).map((kv, i) => place(kv, i + 1, options)));
    return h('article', { class: 'card member' },
      h('header', null, h('h2', null, h('a', { href: address('keys', { at: prefix }) }, keyText(prefix.slice(0, -1))))),
      h('ol', { class: 'queue' }, places, queue.length > LISTED && h('li', null, `and ${queue.length - LISTED} more`)), note && h('p', { class: 'faint' }, note));
  }

  /**
   * A client in a queue, with all that the store knows about it.
   *
   * @param {any} kv @param {number} position @param {{signal: AbortSignal}} options
   */
  async function place(kv, position, options) {
    const lease = await inspect(kv.lease, options);
    // One byte more than is shown tells whether the cut is inside a character.
    const { changes: [put] } = await call('/balsa/changes', { key: kv.key, before: String(BigInt(kv.mod_revision) + 1n), limit: 1, preview: PREVIEW + 1 }, options);
    return h('li', null, h('b', null, position + '.'),
      h('p', null, h('a', { href: address('keys', { key: decode(kv.key) }) }, h('code', null, hex(kv.lease))), put?.preview && [' ', keyText(beginning(decode(put.preview), PREVIEW))],
        h('small', null, (put?.time_ms || put?.user) && ['written ', when(put.time_ms), put.user && ' by ' + put.user, '; '], `expires in ${span(lease.TTL)} unless renewed`)),
      ifOwn(button('Revoke…', () => revoke(lease).then(() => again()), { kind: 'danger writes', title: 'Revokes this lease, with all its keys' }), lease));
  }

  /** @type {() => Promise<void>} */
  const again = keepFresh(leaving, REFRESH_MILLIS, load, (e, loaded) => loaded || refill(list, problem(e, again)));
  return { element: h('div', { class: 'page' }, h('header', null, h('h1', null, 'Locks and elections'), summary), list, more) };
}
