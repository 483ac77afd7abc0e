// @ts-check
/** Ranges of keys. */
import { decode, encode, prefixEnd } from './bytes.js';
import { keyText } from './dom.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{key: Bytes, end: Bytes}} Range end: the first key behind it; a zero byte for "no end" */

const NO_END = '\0';

/** @param {Bytes} key @returns {Range} */
export const ofKey = key => ({ key, end: key + '\0' });

/** @param {Bytes} prefix @returns {Range} */
export const ofPrefix = prefix => ({ key: prefix || '\0', end: prefixEnd(prefix) });

/** @param {{key?: string, range_end?: string}} fields as the gateway writes them @returns {Range} */
export const fromFields = ({ key, range_end: end }) => (end ? { key: decode(key) || '\0', end: decode(end) } : ofKey(decode(key)));

/** @param {Range} range */
export const isKey = ({ key, end }) => end === key + '\0';

/** @param {Range} range @returns {{key: string, range_end?: string}} as the gateway takes it */
export const toFields = range => ({ key: encode(range.key), range_end: isKey(range) ? undefined : encode(range.end) });

/** @param {Bytes} bound a key or an end @param {Bytes} end */
const isBefore = (bound, end) => end === NO_END || bound < end;

/** @param {Bytes} one @param {Bytes} other two ends */
const endsBefore = (one, other) => one !== NO_END && isBefore(one, other);

/** @param {Range[]} ranges @returns {Range[]} the same keys, in order, in as few ranges as possible */
export function union(ranges) {
  /** @type {Range[]} */
  const merged = [];
  for (const range of [...ranges].sort((a, b) => (a.key < b.key ? -1 : 1))) {
    const last = merged[merged.length - 1];
    if (!last || (last.end !== NO_END && last.end < range.key)) merged.push({ ...range });
    else if (endsBefore(last.end, range.end)) last.end = range.end;
  }
  return merged;
}

/** @param {Range[]} ranges @param {Range} other @returns {Range[]} their parts inside the other one */
export const inside = (ranges, other) => ranges
  .map(({ key, end }) => ({ key: key > other.key ? key : other.key, end: endsBefore(end, other.end) ? end : other.end }))
  .filter(({ key, end }) => isBefore(key, end));

/** @param {Range[]} merged a union @param {Range} range */
export const covers = (merged, range) => merged.some(({ key, end }) => key <= range.key && !endsBefore(end, range.end));

/** @param {Range} range @returns {import('./dom.js').Child} */
export function rangeText(range) {
  const { key, end } = range;
  if (isKey(range)) return keyText(key);
  if (end === NO_END) return key === '\0' ? 'all keys' : ['from ', keyText(key), ' on'];
  return end === prefixEnd(key) ? [keyText(key), '…'] : [keyText(key), ' up to ', keyText(end)];
}
