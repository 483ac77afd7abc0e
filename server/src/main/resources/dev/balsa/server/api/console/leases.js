// @ts-check
/** Leases: their remaining time and the keys that expire with them. */
import { call } from './api.js';
import { decode, fromText, toLooseText } from './bytes.js';
import { ask, button, fill, h, icon, keyText, some, span, notify } from './dom.js';
import { address } from './route.js';
import { problem } from './trouble.js';

const PAGE = 100;

/** @param {string} id */
const hex = id => BigInt(id).toString(16);

/**
 * Revokes a lease after showing the keys that are deleted with it.
 *
 * @param {any} lease
 */
export async function revoke(lease) {
  const keys = lease.keys || [];
  const done = await ask('Revoke this lease?', [
    h('p', null, keys.length ? `This deletes ${some(keys.length, 'key')}:` : 'No keys are attached to it.'),
    h('ul', { class: 'few' }, keys.slice(0, 10).map((/** @type {string} */ key) => h('li', null, keyText(decode(key)))), keys.length > 10 && h('li', null, '…')),
    h('p', null, 'The client that holds it is told so at its next keep-alive.'),
  ], { ok: 'Revoke', danger: true, act: () => call('/v3/lease/revoke', { ID: lease.ID }) });
  if (done) notify('Revoked');
  return done;
}

/**
 * A lease with its keys, or without them if the user may not read all of them.
 *
 * @param {string} ID @param {{signal: AbortSignal}} options
 */
export const inspect = (ID, options) => call('/v3/lease/timetolive', { ID, keys: true }, options).catch(e => {
  if (!e.isDenied) throw e;
  return call('/v3/lease/timetolive', { ID }, options);
});

/** @type {import('./app.js').MakePage} */
export default function leases(params, leaving) {
  const options = { signal: leaving };
  const body = h('tbody');
  const summary = h('p');
  const more = h('div');
  let shown = PAGE;

  async function load() {
    const wanted = params.id && String(BigInt.asIntN(64, BigInt('0x' + toLooseText(params.id))));
    const { leases: all = [] } = await call('/v3/lease/leases', {}, options);
    const ids = wanted ? [wanted] : all.slice(0, shown).map((/** @type {any} */ lease) => lease.ID);
    const found = await Promise.all(ids.map((/** @type {string} */ ID) => inspect(ID, options)));
    fill(summary, wanted ? ['One of ', h('a', { href: address('leases') }, some(all.length, 'lease')), '.'] : some(all.length, 'lease') + (all.length ? ', the next to expire first.' : '.'));
    fill(body, found.map(row), !found.length && h('tr', null, h('td', { colspan: 4, class: 'nothing' }, icon('leases'), h('h3', null, 'No leases'),
      h('p', null, 'A lease deletes its keys when a client stops renewing it: for sessions, locks and service discovery. ', h('code', null, 'etcdctl lease grant 60')))));
    fill(more, !wanted && all.length > shown && button('Show more', () => {
      shown += PAGE;
      return load();
    }, { kind: 'more' }));
  }

  /** @param {any} lease */
  function row(lease) {
    const keys = lease.keys || [];
    const left = Number(lease.TTL);
    const granted = Number(lease.grantedTTL || 0);
    return h('tr', null,
      h('td', null, h('a', { href: address('leases', { id: fromText(hex(lease.ID)) }) }, h('code', null, hex(lease.ID)))),
      h('td', null, left < 0 ? 'expired' : [h('meter', { min: 0, max: granted, value: String(left), 'aria-label': 'Time left' }), ' ', span(left), h('span', { class: 'faint' }, ' of ' + span(granted))]),
      h('td', { class: 'keys-of' }, keys.slice(0, params.id ? 1000 : 3).map((/** @type {string} */ key) => h('a', { href: address('keys', { key: decode(key) }) }, keyText(decode(key)))),
        !params.id && keys.length > 3 && h('span', { class: 'faint' }, `and ${keys.length - 3} more`), !keys.length && h('span', { class: 'faint' }, 'no keys')),
      h('td', null, left >= 0 && [
        button('Renew', async () => {
          await call('/v3/lease/keepalive', { ID: lease.ID }, options);
          notify('Renewed');
          await load();
        }, { kind: 'writes', title: 'Restart its time once' }),
        button('Revoke…', () => revoke(lease).then(load), { kind: 'danger writes' }),
      ]));
  }

  const begin = () => load().catch(e => fill(body, h('tr', null, h('td', { colspan: 4 }, problem(e, begin)))));
  begin();
  const timer = setInterval(() => !document.hidden && !document.querySelector('dialog[open]') && load().catch(() => {}), 5000);
  leaving.addEventListener('abort', () => clearInterval(timer));
  return {
    element: h('div', { class: 'page' },
      h('header', null, h('h1', null, 'Leases'), summary),
      h('div', { class: 'card scroll' }, h('table', null, h('thead', null, h('tr', null, ['Lease', 'Time left', 'Attached keys', ''].map(title => h('th', null, title)))), body)), more),
    update(next) {
      params = next;
      begin();
    },
  };
}
