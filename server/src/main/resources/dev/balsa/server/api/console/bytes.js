// @ts-check
/**
 * Keys and values are bytes. Here they are "byte strings": texts with one character, 0 to 255, for
 * each byte. They can be compared, cut, joined and used as names, and base64 is one call away.
 *
 * @typedef {string} Bytes
 */

const encoder = new TextEncoder();
const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const lenient = new TextDecoder('utf-8', { ignoreBOM: true });

/** @param {Uint8Array} array @returns {Bytes} */
export function fromArray(array) {
  let bytes = '';
  for (let i = 0; i < array.length; i += 8192) {
    bytes += String.fromCharCode(...array.subarray(i, i + 8192));
  }
  return bytes;
}

/** @param {Bytes} bytes */
export function toArray(bytes) {
  const array = new Uint8Array(bytes.length);
  for (let i = 0; i < bytes.length; i++) array[i] = bytes.charCodeAt(i);
  return array;
}

/** @param {string} text @returns {Bytes} */
export const fromText = text => fromArray(encoder.encode(text));

/**
 * The text that the bytes are; null if they are none.
 *
 * @param {Bytes} bytes
 */
export function toText(bytes) {
  try {
    return strict.decode(toArray(bytes));
  } catch {
    return null;
  }
}

/** @param {Bytes} bytes */
export const toLooseText = bytes => lenient.decode(toArray(bytes));

/**
 * At most so many bytes from the start. The cut is between characters, so that text stays text.
 *
 * @param {Bytes} bytes @param {number} length
 * @returns {Bytes}
 */
export function beginning(bytes, length) {
  const start = bytes.slice(0, length);
  return /[\x80-\xbf]/.test(bytes.charAt(length)) ? start.replace(/[\xc2-\xf4][\x80-\xbf]{0,2}$/, '') : start;
}

/**
 * What the server sends, where nothing is left out.
 *
 * @param {string|undefined} base64
 * @returns {Bytes}
 */
export const decode = base64 => (base64 ? atob(base64) : '');

/** @param {Bytes} bytes */
export const encode = bytes => btoa(bytes);

/**
 * The first key behind all that begin so; a zero byte for "no end".
 *
 * @param {Bytes} prefix
 * @returns {Bytes}
 */
export function prefixEnd(prefix) {
  for (let i = prefix.length - 1; i >= 0; i--) {
    const last = prefix.charCodeAt(i);
    if (last < 255) return prefix.slice(0, i) + String.fromCharCode(last + 1);
  }
  return '\0';
}

/**
 * The fields that ask for all keys that begin so.
 *
 * @param {Bytes} prefix
 */
export const prefixRange = prefix => ({
  key: encode(prefix || '\0'),
  range_end: encode(prefixEnd(prefix)),
});

// What is no letter to look at: controls, marks that turn the direction of writing, lone halves.
const UNSEEN = /[\p{Cc}\p{Cf}\p{Co}\p{Cs}\p{Cn}\p{Zl}\p{Zp}]/u;

/**
 * A byte string in parts to be shown: readable text, and what has to be written in another way.
 *
 * @param {Bytes} bytes
 * @returns {{text: string, odd: boolean}[]}
 */
export function parts(bytes) {
  /** @type {{text: string, odd: boolean}[]} */
  const found = [];
  /** @param {string} text @param {boolean} odd */
  const add = (text, odd) => {
    const last = found[found.length - 1];
    if (last && last.odd === odd) last.text += text;
    else found.push({ text, odd });
  };
  const text = toText(bytes);
  if (text !== null) {
    for (const char of text) {
      if (UNSEEN.test(char)) for (const byte of fromText(char)) add(hex(byte), true);
      else add(char, false);
    }
    return found;
  }
  for (const byte of bytes) {
    if (byte >= ' ' && byte <= '~') add(byte, false);
    else add(hex(byte), true);
  }
  return found;
}

/** @param {string} byte */
const hex = byte => '\\x' + byte.charCodeAt(0).toString(16).padStart(2, '0');

/**
 * For a field of a form: as people type it, bytes as \xNN.
 *
 * @param {Bytes} bytes
 */
export const toField = bytes =>
  parts(bytes).map(part => (part.odd ? part.text : part.text.replace(/\\(?=x[0-9a-f]{2})/gi, '\\x5c'))).join('');

/**
 * What stands in a field: text, in which \xNN is a byte.
 *
 * @param {string} field
 * @returns {Bytes}
 */
export const fromField = field =>
  field.split(/(\\x[0-9a-f]{2})/i)
    .map((part, i) => (i % 2 ? String.fromCharCode(parseInt(part.slice(2), 16)) : fromText(part)))
    .join('');

/**
 * For an address: readable, and complete.
 *
 * @param {Bytes} bytes
 */
export const toAddress = bytes =>
  bytes.replace(/[^A-Za-z0-9/_.~:@,-]/g, byte => '%' + byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0'));

/** @param {string} address @returns {Bytes} */
export const fromAddress = address =>
  address.split(/(%[0-9a-f]{2})/i)
    .map((part, i) => (i % 2 ? String.fromCharCode(parseInt(part.slice(1), 16)) : fromText(part)))
    .join('');
