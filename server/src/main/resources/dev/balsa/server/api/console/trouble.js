// @ts-check
/** Explains in place of a page's content why there is none, and what the user can do. */
import { user } from './api.js';
import { button, h, icon } from './dom.js';
import { fromFields, isKey, rangeText } from './ranges.js';
import { currentCaller, readAbout } from './rights.js';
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
  return h('div', { class: 'nothing', role: 'alert' }, icon('alert'), h('h3', null, title), hint && h('p', null, hint), again && h('p', null, button(e?.wantsLogin ? 'Log in' : 'Try again', () => again())));
}

/**
 * The ranges that the user's roles allow them to read, as links, for a page that would show all keys.
 *
 * @param {string} page
 */
export async function ownRanges(page) {
  await readAbout();
  const rights = currentCaller().permissions.filter(right => right.permType !== 'WRITE').map(fromFields);
  if (!rights.length) return problem({ isDenied: true });
  return h('div', { class: 'ranges' }, h('p', { class: 'hint' }, 'Your roles allow you to read:'), rights.map(right => {
    const { key } = right;
    const single = isKey(right);
    return h('a', { class: 'row', href: single ? address('keys', { key, tab: page === 'keys' ? '' : 'history' }) : address(page, { at: key }) }, icon(single ? 'file' : 'folder'), h('span', { class: 'label' }, rangeText(right)));
  }));
}
