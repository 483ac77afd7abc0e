// @ts-check
/**
 * Locks and elections: holders and waiting clients.
 *
 * Both are keys "NAME/LEASE", the lease in hexadecimal, with a suffix if it has several in one queue; the
 * oldest key is the holder's. A candidate's key has the value that it proclaims, that of a lock is empty.
 * Jobs and partition groups have keys of the same form, and a page of their own.
 */
import { call } from './api.js';
import { beginning, decode, encode } from './bytes.js';
import { button, fill, h, icon, keyText, refill, some, span } from './dom.js';
import { keepFresh } from './fresh.js';
import { hex, ifOwn, inspect, revoke } from './leases.js';
import { GROUP, JOB } from './recipes.js';
import { address } from './route.js';
import { problem } from './trouble.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{key: Bytes, lease: any, kv: any}} Place */

/** Leases that are searched for locks. */
const MOST = 1000;
const AT_ONCE = 50;
const REFRESH_MILLIS = 4000;

/** @type {import('./app.js').MakePage} */
export default function locks(_, leaving) {
  const list = h('div', { class: 'members' });
  const summary = h('p');

  /** @param {AbortSignal} signal */
  async function load(signal) {
    const options = { signal };
    const { leases: all = [] } = await call('/v3/lease/leases', {}, options);
    /** @type {Map<Bytes, Place[]>} */
    const found = new Map();
    for (let at = 0; at < Math.min(all.length, MOST); at += AT_ONCE) {
      const some = await Promise.all(all.slice(at, at + AT_ONCE).map((/** @type {any} */ lease) => inspect(lease.ID, options)));
      for (const lease of some) {
        const end = new RegExp(`/${hex(lease.ID)}(-[0-9a-f]+)?$`);
        for (const key of lease.keys) {
          const name = key.replace(end, '');
          if (name !== key && !key.includes(JOB) && !key.includes(GROUP)) found.set(name, [...(found.get(name) || []), { key, lease, kv: null }]);
        }
      }
    }
    const places = [...found.values()].flat();
    await Promise.all(places.map(async place => {
      place.kv = (await call('/v3/kv/range', { key: encode(place.key), serializable: true }, options)).kvs?.[0];
    }));
    fill(summary, some(found.size, 'lock or election', 'locks and elections') + '.',
      all.length > MOST && ` Searched the first ${MOST} of ${all.length} leases.`);
    refill(list, !found.size && h('div', { class: 'nothing' }, icon('locks'), h('h3', null, 'No locks or elections'),
      h('p', null, 'Clients that hold or wait for a lock, or stand for election, appear here. ', h('code', null, 'etcdctl lock my-lock'))), [...found].sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, queue]) =>
      card(name, queue.filter(place => place.kv).sort((a, b) => Number(BigInt(a.kv.create_revision) - BigInt(b.kv.create_revision))))));
  }

  /** @param {Bytes} name @param {Place[]} queue the first has it */
  function card(name, queue) {
    if (!queue.length) return null;
    const [holder, ...others] = queue;
    const election = queue.some(place => place.kv.value);
    /** @param {Place} place */
    const who = place => h('a', { href: address('keys', { key: place.key }) }, place.kv.value ? keyText(beginning(decode(place.kv.value), 200)) : h('code', null, hex(place.lease.ID)));
    return h('article', { class: 'card member' },
      h('header', null, h('h2', null, keyText(name)), h('span', { class: 'role leader' }, election ? 'election' : 'lock')),
      h('dl', null,
        h('dt', null, election ? 'Leader' : 'Holder'), h('dd', null, who(holder)),
        h('dt', null, 'Session'), h('dd', null, 'expires in ', span(holder.lease.TTL), ' unless renewed'),
        h('dt', null, election ? 'Candidates' : 'Waiting'), h('dd', null, others.length ? others.slice(0, 20).map((place, i) => [i ? ', ' : '', who(place)]) : 'none', others.length > 20 && ` and ${others.length - 20} more`)),
      h('div', { class: 'bar' }, ifOwn(button(election ? 'End the leader’s session…' : 'Release…', () => revoke(holder.lease).then(() => again()), { kind: 'danger writes', title: 'Revokes the lease of the holder, with all locks under it; the next one in line follows' }), holder.lease)));
  }

  /** @type {() => Promise<void>} */
  const again = keepFresh(leaving, REFRESH_MILLIS, load, (e, loaded) => loaded || refill(list, problem(e, again)));
  return { element: h('div', { class: 'page' }, h('header', null, h('h1', null, 'Locks and elections'), summary), list) };
}

