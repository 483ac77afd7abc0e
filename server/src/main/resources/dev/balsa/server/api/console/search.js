// @ts-check
/** Finds names among all keys that the user may read. */
import { call } from './api.js';
import { encode } from './bytes.js';
import { toFields } from './ranges.js';
import { readableIn, readAbout } from './rights.js';

/**
 * The branches and keys of a range whose names contain a text. The server scans the keys, so this may take a while.
 *
 * @param {import('./bytes.js').Bytes} text @param {import('./ranges.js').Range} range
 * @param {object} query other fields of /balsa/tree @param {AbortSignal} signal
 * @returns {AsyncGenerator<any>} entries of /balsa/tree
 */
export async function* search(text, range, query, signal) {
  /** @param {import('./ranges.js').Range} part */
  async function* scan(part) {
    let from = '';
    do {
      const page = await call('/balsa/tree', { ...query, ...toFields(part), contains: encode(text), from }, { signal });
      yield* page.entries;
      from = page.next;
    } while (from);
  }

  try {
    yield* scan(range);
  } catch (e) {
    if (!(/** @type {any} */ (e).isDenied)) throw e;
    await readAbout(signal);
    const parts = readableIn(range);
    if (!parts.length) throw e;
    for (const part of parts) yield* scan(part);
  }
}
