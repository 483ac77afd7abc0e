// @ts-check
/**
 * What the user may do, so that pages offer nothing else. The server enforces that itself, too.
 *
 * A control for root has the class "administers"; one that depends on keys goes through offer.
 */
import { call } from './api.js';
import { covers, fromFields, inside, ofPrefix, union } from './ranges.js';

/** @typedef {import('./ranges.js').Range} Range */
/** @typedef {{user: string, root: boolean, permissions: any[]}} Caller */

const ALL = ofPrefix('');

/** @type {Caller} nothing is offered before the member has answered */
let caller = { user: '', root: false, permissions: [] };
/** @type {Range[]} */
let readable = [];
/** @type {Range[]} */
let writable = [];
let asked = 0;
let answered = 0;

/** @type {WeakMap<Element, () => boolean>} */
const conditions = new WeakMap();

/** @param {string} excluded the type of permission that does not count */
const granted = excluded => (caller.root ? [ALL] : union(caller.permissions.filter(each => each.permType !== excluded).map(fromFields)));

/**
 * Asks the member about itself and the user.
 *
 * @param {AbortSignal} [signal]
 */
export async function readAbout(signal) {
  const turn = ++asked;
  const about = await call('/balsa/about', {}, { signal, quiet: true });
  if (turn > answered) { // an answer from before a login may arrive after it
    answered = turn;
    caller = about.caller;
    readable = granted('WRITE');
    writable = granted('READ');
    document.documentElement.toggleAttribute('data-root', caller.root);
    document.documentElement.toggleAttribute('data-read-only', about.read_only);
    renewOffers();
  }
  return about;
}

export const currentCaller = () => caller;

/** @param {Range} [range] @returns {Range[]} the parts of it that the user may read */
export const readableIn = (range = ALL) => inside(readable, range);

/** @param {Range} range */
export const mayRead = range => covers(readable, range);

/** @param {Range} range */
export const mayWrite = range => covers(writable, range);

/** Whether there is a key that the console can write for the user. It always reads that key, too. */
export const mayWriteSome = (range = ALL) => readableIn(range).some(part => inside(writable, part).length);

/**
 * Shows a control only while a condition about the user's permissions holds.
 *
 * @template {HTMLElement} T
 * @param {T} control @param {() => boolean} allowed
 */
export function offer(control, allowed) {
  conditions.set(control, allowed);
  control.toggleAttribute('data-offer', true);
  control.hidden = !allowed();
  return control;
}

export function renewOffers() {
  for (const control of document.querySelectorAll('[data-offer]')) control.toggleAttribute('hidden', !conditions.get(control)?.());
}
