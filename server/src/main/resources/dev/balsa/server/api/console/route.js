// @ts-check
/**
 * The page and what it shows stand behind the # of the address, so that a link leads to the same
 * place, and so that no key gets into the logs of proxies.
 *
 *   #/keys?at=/config/&key=/config/a%00
 */
import { fromAddress, toAddress } from './bytes.js';

/** @typedef {Record<string, import('./bytes.js').Bytes|undefined>} Params */

/** @param {string} page @param {Params} [params] those that are empty are left out */
export function address(page, params = {}) {
  const given = Object.entries(params).filter(([, value]) => value);
  return '#/' + page + (given.length ? '?' + given.map(([name, value]) => name + '=' + toAddress(value || '')).join('&') : '');
}

/** @returns {{page: string, params: Params}} */
export function here() {
  const [path, query = ''] = location.hash.replace(/^#\/?/, '').split(/\?(.*)/s);
  /** @type {Params} */
  const params = {};
  for (const pair of query.split('&')) {
    const [name, value = ''] = pair.split(/=(.*)/s);
    if (name) params[name] = fromAddress(value);
  }
  return { page: path || 'keys', params };
}

/** @param {string} page @param {Params} params @param {boolean} [instead] whether it replaces the current entry of the browser's history */
export function go(page, params, instead = false) {
  if (instead) {
    history.replaceState(null, '', address(page, params));
    dispatchEvent(new HashChangeEvent('hashchange'));
  } else {
    location.hash = address(page, params);
  }
}

/** @typedef {{page: string, params: Params}} Place */

/** @type {Set<(next: Place) => boolean>} */
const edits = new Set();

/**
 * Protects unsaved edits: the user is asked before they go.
 *
 * @param {(next: Place) => boolean} loses whether going there would lose them
 * @returns {() => void} ends the protection
 */
export function protect(loses) {
  edits.add(loses);
  return () => edits.delete(loses);
}

/** @param {Place} next */
export const losesEdits = next => [...edits].some(loses => loses(next));

/** The user has agreed to lose them. */
export const discardEdits = () => edits.clear();
