// @ts-check
/** Messages of protobuf without their schema. */
import { beginning, parts, toText } from './bytes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{number: number, value: Bytes|bigint}} Field */

/**
 * The fields of a message; null if the bytes are none.
 *
 * @param {Bytes} bytes
 * @returns {Field[]|null}
 */
export function fields(bytes) {
  /** @type {Field[]} */
  const found = [];
  let at = 0;
  const varint = () => {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      if (at >= bytes.length) return null;
      const byte = bytes.charCodeAt(at++);
      value |= BigInt(byte & 127) << shift;
      if (byte < 128) return value;
    }
    return null;
  };
  while (at < bytes.length) {
    const tag = varint();
    if (tag === null || tag >> 3n === 0n || tag > 0xffffffffn) return null;
    const number = Number(tag >> 3n);
    const type = Number(tag & 7n);
    const length = type === 1 ? 8n : type === 5 ? 4n : type === 2 || type === 0 ? varint() : null;
    if (length === null) return null;
    if (type === 0) {
      found.push({ number, value: BigInt.asIntN(64, length) });
    } else {
      if (length > BigInt(bytes.length - at)) return null;
      found.push({ number, value: bytes.slice(at, at + Number(length)) });
      at += Number(length);
    }
  }
  return found;
}

/** @param {Bytes} bytes */
const isReadable = bytes => toText(bytes) !== null && parts(bytes).every(part => !part.odd || /^(\\x0[9ad])+$/.test(part.text));

/** @param {Bytes} bytes */
const scalar = bytes => (isReadable(bytes) ? JSON.stringify(toText(bytes)) : '<' + bytes.length + ' bytes> ' + parts(beginning(bytes, 48)).map(part => part.text).join('') + (bytes.length > 48 ? '…' : ''));

/** @param {Field[]} message @param {string} indent @returns {string[]} */
const lines = (message, indent) => message.flatMap(({ number, value }) => {
  const name = indent + number + ':';
  if (typeof value === 'bigint') return [name + ' ' + value];
  const inside = value && !isReadable(value) ? fields(value) : null;
  return inside ? [name, ...lines(inside, indent + '  ')] : [name + ' ' + scalar(value)];
});

/**
 * A message with the numbers of its fields; null if the bytes do not look like one.
 *
 * @param {Bytes} bytes
 */
export function message(bytes) {
  const found = bytes && fields(bytes);
  return found && found.every(field => field.number < 1000) ? lines(found, '').join('\n') + '\n' : null;
}
