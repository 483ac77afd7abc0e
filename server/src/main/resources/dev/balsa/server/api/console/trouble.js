// @ts-check
/** Explains in place of a page's content why there is none, and what the user can do. */
import { call, user } from './api.js';
import { decode } from './bytes.js';
import { button, h, icon, keyText } from './dom.js';
import { address } from './route.js';

/**
 * @param {any} e
 * @param {() => any} [again] loads the content again
 */
export function problem(e, again) {
  if (e?.name === 'AbortError') return null;
  const [title, hint] = e?.wantsLogin ? ['Log in to see this', 'This server requires a user.']
    : e?.isDenied ? ['You do not have permission to see this', `Your roles do not include it${user() && ', ' + user()}. An administrator can grant it on the Access page.`]
      : e?.status === 0 ? ['This member does not answer', 'It may be stopped, or the connection to it is interrupted.']
        : [e?.message || String(e), ''];
  return h('div', { class: 'nothing', role: 'alert' }, icon('alert'), h('h3', null, title), hint && h('p', null, hint), again && h('p', null, button(e?.wantsLogin ? 'Log in' : 'Try again', again)));
}

/** @returns {Promise<any[]>} the permissions to read that the user's roles have */
export async function ownRights() {
  const { roles = [] } = await call('/v3/auth/user/get', { name: user() });
  const found = await Promise.all(roles.map((/** @type {string} */ role) => call('/v3/auth/role/get', { role })));
  return found.flatMap(role => role.perm || []).filter(right => right.permType !== 'WRITE');
}

/**
 * The ranges that the user's roles allow them to read, as links, for a page that would show all keys.
 *
 * @param {string} page
 */
export async function ownRanges(page) {
  const rights = await ownRights();
  if (!rights.length) return problem({ isDenied: true });
  return h('div', { class: 'ranges' }, h('p', { class: 'hint' }, 'Your roles allow you to read:'), rights.map(right => {
    const key = decode(right.key);
    const single = !right.range_end;
    return h('a', { class: 'row', href: single ? address('keys', { key, tab: page === 'keys' ? '' : 'history' }) : address(page, { at: key }) }, icon(single ? 'file' : 'folder'), keyText(key));
  }));
}
