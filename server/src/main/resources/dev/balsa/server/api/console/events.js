// @ts-check
/** A change of a key as a row, and the field that selects a prefix. */
import { beginning, fromField, toField } from './bytes.js';
import { count, h, icon, keyText } from './dom.js';
import { address, go, here } from './route.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

/** Characters of a value that fit in a row. */
const SHORT = 120;

/**
 * @param {{deleted: boolean, created: boolean, key: Bytes, revision: string, value: Bytes, more: boolean, time: import('./dom.js').Child}} change
 */
export function row(change) {
  const what = change.deleted ? 'deleted' : change.created ? 'created' : 'changed';
  return h('li', { class: 'change' },
    h('span', { class: 'at' }, change.time || h('span', { class: 'faint', title: 'Time unknown' }, '·')),
    h('span', { class: 'what ' + what }, what),
    h('a', { class: 'label', href: address('keys', { key: change.key, tab: 'history', rev: change.revision }) }, keyText(change.key)),
    h('code', { class: 'preview' }, !change.deleted && [keyText(beginning(change.value, SHORT).replace(/[\r\n\t][\r\n\t ]*/g, ' ')), (change.more || change.value.length > SHORT) && '…']),
    h('span', { class: 'faint number-right' }, count(change.revision)));
}

/**
 * A field for a prefix, which stands in the address as "at".
 *
 * @param {string} page
 * @param {() => import('./route.js').Params} params
 * @param {string} [label]
 * @returns {{element: HTMLElement, input: HTMLInputElement, update: () => void}} update: shows the prefix of the address
 */
export function prefixField(page, params, label = 'Filter by prefix') {
  /** @type {number|undefined} */
  let typing;
  const input = h('input', {
    type: 'search', placeholder: label, 'aria-label': label, spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off',
    value: toField(params().at || ''),
    oninput: () => {
      clearTimeout(typing);
      typing = setTimeout(() => {
        typing = undefined;
        if (here().page === page) go(page, { ...params(), at: fromField(input.value) }, true);
      }, 150);
    },
  });
  const update = () => {
    const prefix = params().at || '';
    if (typing === undefined && fromField(input.value) !== prefix) input.value = toField(prefix);
  };
  return { element: h('span', { class: 'searching' }, icon('search'), input), input, update };
}
