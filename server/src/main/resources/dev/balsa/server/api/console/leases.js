// @ts-check
/** Leases: their remaining time and the keys that expire with them. */
import { call, change } from './api.js';
import { decode, fromText, toLooseText } from './bytes.js';
import { ask, button, fill, h, icon, keyText, refill, some, span, notify } from './dom.js';
import { keepFresh } from './fresh.js';
import { ofKey } from './ranges.js';
import { mayWrite, offer } from './rights.js';
import { address } from './route.js';
import { problem } from './trouble.js';

const PAGE = 100;
const REFRESH_MILLIS = 5000;

/** Keys that are named for a lease: in a dialog, on its own page, and in the list. */
const NAMED = { dialog: 10, alone: 1000, listed: 3 };

const ENDED = 'This lease has ended already';

/** @param {string} id */
export const hex = id => BigInt.asUintN(64, BigInt(id)).toString(16);

/**
 * A lease with its keys, or with "hidden" if the user may not read all of them.
 *
 * @param {string} ID @param {{signal?: AbortSignal}} options
 */
export async function inspect(ID, options) {
  const lease = await call('/v3/lease/timetolive', { ID, keys: true }, options).catch(async e => {
    if (!e.isDenied) throw e;
    return { ...await call('/v3/lease/timetolive', { ID }, options), hidden: true };
  });
  return { ...lease, ID, TTL: Number(lease.TTL || 0), keys: (lease.keys || []).map(decode).sort() };
}

/**
 * Renewing and revoking a lease need the permission to write all its keys.
 *
 * @param {HTMLElement} control @param {any} lease
 */
export const ifOwn = (control, lease) => offer(control, () => !lease.hidden && lease.keys.every((/** @type {string} */ key) => mayWrite(ofKey(key))));

/**
 * Revokes a lease after showing the keys that are deleted with it. A revocation can have no condition, so the keys are
 * read again just before it.
 *
 * @param {any} lease
 */
export async function revoke(lease) {
  /** @type {string[]} */
  let named = [];
  const effect = h('div');
  /** @param {string[]} keys */
  const name = keys => {
    named = keys;
    fill(effect, h('p', null, keys.length ? `This deletes ${some(keys.length, 'key')}:` : 'No keys are attached to it.'),
      h('ul', { class: 'few' }, keys.slice(0, NAMED.dialog).map(key => h('li', null, keyText(key))), keys.length > NAMED.dialog && h('li', null, '…')));
  };
  name(lease.keys);
  const done = await ask('Revoke this lease?', [effect, h('p', null, 'The client that holds it is told so at its next keep-alive.')], {
    ok: 'Revoke', danger: true, act: async () => {
      const now = await inspect(lease.ID, {});
      if (now.TTL < 0) return ENDED;
      if (now.hidden) throw new Error('This lease now has keys that you may not read.');
      if (JSON.stringify(now.keys) !== JSON.stringify(named)) {
        name(now.keys);
        throw new Error('The keys of this lease have changed. Look at them before you revoke it.');
      }
      return change('/v3/lease/revoke', { ID: lease.ID }).then(() => 'Revoked', e => {
        if (/lease not found/.test(e.message)) return ENDED;
        throw e;
      });
    },
  });
  if (done) notify(done);
}

/** @type {import('./app.js').MakePage} */
export default function leases(params, leaving) {
  const body = h('tbody');
  const summary = h('p');
  const more = h('div');
  let shown = PAGE;

  /** @param {AbortSignal} signal */
  async function load(signal) {
    const options = { signal };
    if (params.id && !/^[0-9a-f]{1,16}$/i.test(params.id)) throw new Error('The ID of a lease is a hexadecimal number.');
    const wanted = params.id && String(BigInt.asIntN(64, BigInt('0x' + toLooseText(params.id))));
    const all = wanted ? [] : (await call('/v3/lease/leases', {}, options)).leases || [];
    const ids = wanted ? [wanted] : all.slice(0, shown).map((/** @type {any} */ lease) => lease.ID);
    const found = await Promise.all(ids.map((/** @type {string} */ ID) => inspect(ID, options)));
    fill(summary, wanted ? h('a', { href: address('leases') }, 'Show all leases') : some(all.length, 'lease') + '.');
    refill(body, found.map(row), !found.length && h('tr', null, h('td', { colspan: 4, class: 'nothing' }, icon('leases'), h('h3', null, 'No leases'),
      h('p', null, 'A lease deletes its keys when a client stops renewing it: for sessions, locks and service discovery. ', h('code', null, 'etcdctl lease grant 60')))));
    fill(more, !wanted && all.length > shown && button('Show more', () => {
      shown += PAGE;
      return again();
    }, { kind: 'more' }));
  }

  /** @param {any} lease */
  function row(lease) {
    const { keys, TTL: left } = lease;
    const most = params.id ? NAMED.alone : NAMED.listed;
    const granted = Number(lease.grantedTTL || 0);
    return h('tr', null,
      h('td', null, h('a', { href: address('leases', { id: fromText(hex(lease.ID)) }) }, h('code', null, hex(lease.ID)))),
      h('td', null, left < 0 ? 'ended' : [h('meter', { min: 0, max: granted, value: String(left), 'aria-label': 'Time left' }), ' ', span(left), h('span', { class: 'faint' }, ' of ' + span(granted))]),
      h('td', { class: 'keys-of' }, keys.slice(0, most).map((/** @type {string} */ key) => h('a', { href: address('keys', { key }) }, keyText(key))),
        keys.length > most && h('span', { class: 'faint' }, `and ${keys.length - most} more`),
        !keys.length && h('span', { class: 'faint' }, lease.hidden ? 'keys that you may not read' : 'no keys')),
      h('td', null, left >= 0 && [
        ifOwn(button('Renew', async () => {
          const { result } = await change('/v3/lease/keepalive', { ID: lease.ID });
          if (Number(result.TTL) > 0) notify('Renewed');
          else notify(ENDED, 'bad');
          await again();
        }, { kind: 'writes', title: 'Restart its time once' }), lease),
        ifOwn(button('Revoke…', () => revoke(lease).then(() => again()), { kind: 'danger writes' }), lease),
      ]));
  }

  /** @type {(anew?: boolean) => Promise<void>} */
  const again = keepFresh(leaving, REFRESH_MILLIS, load, (e, loaded) => loaded || refill(body, h('tr', null, h('td', { colspan: 4 }, problem(e, again)))));
  return {
    element: h('div', { class: 'page' },
      h('header', null, h('h1', null, 'Leases'), summary),
      h('div', { class: 'card scroll' }, h('table', { class: 'stacked' }, h('thead', null, h('tr', null, ['Lease', 'Time left', 'Attached keys', ''].map(title => h('th', null, title)))), body)), more),
    update(next) {
      params = next;
      again(true);
    },
  };
}
