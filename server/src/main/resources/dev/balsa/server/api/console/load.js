// @ts-check
/** Load: which prefixes, keys, users, clients and methods cost most at present. */
import { call } from './api.js';
import { decode, encode, prefixRange } from './bytes.js';
import { button, count, fill, h, keyText, refill, size, some, span } from './dom.js';
import { keepFresh } from './fresh.js';
import { address } from './route.js';
import { problem } from './trouble.js';

const LIMIT = 10;
const REFRESH_MILLIS = 3000;
const ORDERS = [['requests', 'Requests'], ['bytes', 'Bytes'], ['cpu', 'CPU']];

/** @param {import('./bytes.js').Bytes} name */
const prefix = name => h('a', { href: address('keys', { at: name }) }, name ? keyText(name) : 'All keys');

/** @param {number} value */
const figure = value => (value < 10 ? value.toFixed(1) : count(Math.round(value)));

/** @param {string} client an address, with or without a port */
const clientLink = client => client && h('a', { href: address('load', { client }), title: 'Requests and watchers of this client' }, client);

/** @param {import('./route.js').Params} keys @param {string} text @param {string} title */
const usersLink = (keys, text, title) => h('a', { href: address('load', keys), title }, text);

/**
 * A list of the answer, its heading, what stands for an empty one, the name of a row, and the keys that a row is about.
 *
 * @type {[string, string, string, (row: any) => any, ((row: any) => import('./route.js').Params)?][]}
 */
const LISTS = [
  ['prefixes', 'Prefix', 'No request named a key.', row => prefix(decode(row.prefix)), row => ({ at: decode(row.prefix) })],
  ['keys', 'Key', 'No request named a single key.', row => h('a', { href: address('keys', { key: decode(row.key) }) }, keyText(decode(row.key))),
    row => ({ key: decode(row.key) })],
  ['users', 'User', 'No request had a user.', row => h('a', { href: address('access') }, row.user)],
  ['clients', 'Client', 'No requests.', row => clientLink(row.client)],
  ['methods', 'Method', 'No requests.', row => row.method],
];

/** @param {string[]} head @param {any[][]} rows @param {string} nothing */
const table = (head, rows, nothing) => h('div', { class: 'card scroll' }, h('table', null,
  h('thead', null, h('tr', null, head.map(title => h('th', null, title)))),
  h('tbody', null, rows.map(row => h('tr', null, row.map(cell => h('td', null, cell)))), !rows.length && h('tr', null, h('td', { colspan: head.length, class: 'nothing' }, nothing)))));

/** @type {import('./app.js').MakePage} */
export default function load({ client, key, at }, leaving) {
  const only = { client, ...(key ? { key: encode(key) } : at ? prefixRange(at) : {}) };
  const summary = h('p');
  const filter = (client || key || at) && h('p', null, 'Only requests and watchers', client && [' of ', h('code', null, client)],
    key ? [' that use the key ', h('code', null, keyText(key))] : at && [' that use keys with the prefix ', h('code', null, keyText(at))], '. ',
    h('a', { href: address('load') }, 'Show all'));
  const lists = h('div', { class: 'members load' });
  let sort = 'requests';
  const orders = h('div', { class: 'choice', role: 'group', 'aria-label': 'Sort by' }, ORDERS.map(([name, title]) => button(title, () => {
    sort = name;
    return again();
  })));

  /** @param {AbortSignal} signal */
  async function show(signal) {
    ORDERS.forEach(([name], i) => orders.children[i].setAttribute('aria-pressed', String(name === sort)));
    const now = await call('/balsa/top', { sort, limit: LIMIT, ...only }, { signal });
    // Through balsactl or a proxy, the member changes in a failover.
    const { members = [] } = await call('/v3/cluster/member/list', { linearizable: false }, { signal });
    const member = members.find((/** @type {any} */ each) => each.ID === now.member_id)?.name || BigInt(now.member_id).toString(16);
    fill(summary, `Member ${member} in the last ${span(now.seconds)}: ${figure(now.requests_per_second)} requests/s, ${size(now.bytes_per_second)}/s, ${figure(now.cpu_percent)} % of a core.`);
    refill(lists,
      LISTS.map(([list, title, nothing, name, keys]) => table([title, 'Requests/s', 'Bytes/s', 'CPU %'],
        now[list].map((/** @type {any} */ row) => [name(row),
          keys ? usersLink({ client, ...keys(row) }, figure(row.requests_per_second), 'Who sends them') : figure(row.requests_per_second),
          size(row.bytes_per_second), figure(row.cpu_percent)]), nothing)),
      table(['Watched prefix', 'Watchers'], now.watched_prefixes.map((/** @type {any} */ row) =>
        [prefix(decode(row.prefix)), usersLink({ client, at: decode(row.prefix) }, count(row.watchers), 'Who watches')]), 'No watchers.'),
      table(['Watching client', 'Watches', 'Revisions behind'], now.watch_streams.map((/** @type {any} */ row) =>
        [[clientLink(row.client), row.key && [h('br'), prefix(decode(row.key)), row.watchers > 1 && ' and others']], count(row.watchers), count(row.revisions_behind)]), 'No watchers.'),
      now.expiring_leases && table(['Leases that are not renewed', 'Time left'], now.expiring_leases.map((/** @type {any} */ row) =>
        [h('a', { href: address('leases') }, some(row.leases, 'lease')), span(row.in_seconds)]), 'All leases are renewed in time.'));
  }

  /** @type {() => Promise<void>} */
  const again = keepFresh(leaving, REFRESH_MILLIS, show,
    (e, loaded) => (loaded ? fill(summary, 'These figures are out of date.') : refill(lists, problem(e, again))));
  return { element: h('div', { class: 'page' }, h('header', null, h('h1', null, 'Load'), summary), filter, orders, lists) };
}
