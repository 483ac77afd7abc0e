// @ts-check
/**
 * Works on all keys with a prefix: export, import, copy, restore, delete.
 *
 * A file has a line for each key, {"key":"/a","value":"b"}; bytes that are not UTF-8 are in base64 as
 * "key_base64" and "value_base64". A key that expires also has its "lease", in hexadecimal.
 */
import { call, CallError } from './api.js';
import { decode, encode, fromArray, fromField, fromText, prefixRange, toAddress, toField, toText } from './bytes.js';
import { ask, complain, count, field, fill, h, icon, keyText, save, some, notify } from './dom.js';
import { transferKeys } from './report.js';
import { go } from './route.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {import('./batches.js').Pair} Pair */

/** Pages grow and shrink with the size of the values. */
const MOST_KEYS = 1000;
const PAGE_BYTES = 1000000;

const RESOURCE_EXHAUSTED = 8;

/** Any other field may be a misspelt lease, or belong to a format whose "key" is in base64. */
const FIELDS = ['key', 'value', 'key_base64', 'value_base64', 'lease'];

/**
 * All keys with a prefix, as of one revision. They are read before any is written, so that a
 * compaction cannot end a copy halfway.
 *
 * @param {Bytes} prefix
 * @param {string} [revision] the latest one if there is none
 * @param {AbortSignal} [signal]
 * @returns {Promise<Pair[]>}
 */
async function readAll(prefix, revision, signal) {
  const range = prefixRange(prefix);
  /** @type {Pair[]} */
  const pairs = [];
  for (let key = range.key, limit = 20; ;) {
    /** @type {any} */
    let answer;
    try {
      answer = await call('/v3/kv/range', { ...range, key, revision, limit }, { signal });
    } catch (e) {
      // After small values, a page of large ones may be too much for the server or the browser.
      if (limit === 1 || signal?.aborted || (e instanceof CallError && e.code !== RESOURCE_EXHAUSTED)) throw e;
      limit = Math.ceil(limit / 8);
      continue;
    }
    revision ??= answer.header.revision;
    /** @type {Pair[]} */
    const page = (answer.kvs || []).map((/** @type {any} */ kv) => ({ key: decode(kv.key), value: decode(kv.value), lease: kv.lease }));
    pairs.push(...page);
    if (!answer.more) return pairs;
    const bytes = page.reduce((sum, pair) => sum + pair.key.length + pair.value.length, 0);
    limit = Math.min(MOST_KEYS, 2 * limit, Math.ceil(limit * PAGE_BYTES / bytes));
    key = encode(page[page.length - 1].key + '\0');
  }
}

/** @param {Bytes} bytes @param {string} name */
const named = (bytes, name) => {
  const text = toText(bytes);
  return text === null ? { [name + '_base64']: encode(bytes) } : { [name]: text };
};

/** @param {Pair} pair */
const toLine = ({ key, value, lease }) =>
  JSON.stringify({ ...named(key, 'key'), ...named(value, 'value'), lease: lease && BigInt.asUintN(64, BigInt(lease)).toString(16) }) + '\n';

/** @param {Bytes} line @param {number} number @returns {Pair} */
function fromLine(line, number) {
  const wrong = (what = 'is not {"key":"…","value":"…"}') => new Error(`Line ${number} ${what}. Nothing was imported.`);
  const text = toText(line);
  if (text === null || text.includes('\0')) throw wrong('is not UTF-8; save the file in that encoding'); // UTF-16 has zeros
  let fields, key, value;
  try {
    const parsed = fields = JSON.parse(text.trim()); // also trims a byte order mark
    [key, value] = ['key', 'value'].map(name =>
      (typeof parsed[name + '_base64'] === 'string' ? atob(parsed[name + '_base64']) : typeof parsed[name] === 'string' ? fromText(parsed[name]) : null));
  } catch {
    throw wrong();
  }
  if (!key || value === null) throw wrong();
  const unknown = Object.keys(fields).find(name => !FIELDS.includes(name));
  if (unknown !== undefined) throw wrong(`has the unknown field "${unknown}"; the fields are ${FIELDS.join(', ')}`);
  if ([fields.key, fields.value].some(each => /\p{Cs}/u.test(each))) throw wrong('has half a surrogate pair, which UTF-8 cannot store');
  const hex = fields.lease || '0';
  if (typeof hex !== 'string' || !/^[0-9a-f]{1,16}$/i.test(hex)) throw wrong('has a lease that is not a hexadecimal ID in quotes');
  const lease = BigInt.asIntN(64, BigInt('0x' + hex));
  return { key, value, lease: lease ? String(lease) : undefined };
}

/**
 * The keys of a file, which may be longer than a string can be. The last line for a key counts.
 *
 * @param {File} file
 */
async function readFile(file) {
  /** @type {Map<Bytes, Pair>} */
  const pairs = new Map();
  let number = 0;
  let rest = '';
  for (let at = 0; at < file.size; at += PAGE_BYTES) {
    const lines = fromArray(new Uint8Array(await file.slice(at, at + PAGE_BYTES).arrayBuffer())).split('\n');
    lines[0] = rest + lines[0];
    rest = at + PAGE_BYTES < file.size ? lines.pop() || '' : '';
    for (const line of lines) {
      number++;
      if (/^(\xef\xbb\xbf)?[ \t\r]*$/.test(line)) continue;
      const pair = fromLine(line, number);
      pairs.set(pair.key, pair);
    }
  }
  return [...pairs.values()];
}

/** @param {Bytes} prefix @param {string} [revision] */
async function exportAll(prefix, revision) {
  const lines = (await readAll(prefix, revision)).map(toLine);
  save((toAddress(prefix).replace(/[^\w.-]+/g, '_').replace(/^_|_$/g, '') || 'keys') + '.jsonl', lines, 'application/jsonl');
  notify(some(lines.length, 'key') + ' exported');
}

/** @param {boolean} checked */
const keepExisting = checked => h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'keep', checked }), 'Keep the current value of keys that exist');

/** @param {() => void} changed */
async function importAll(changed) {
  const file = h('input', { type: 'file', name: 'file', required: true, accept: '.jsonl,.ndjson,.json,.txt' });
  const done = await transferKeys('Import keys', [
    h('p', null, 'A file in the format of the export: one ', h('code', null, '{"key":"…","value":"…"}'), ' per line. A new key expires only if its line has a ', h('code', null, '"lease"'), '.'),
    field('File', file), keepExisting(true),
  ], { ok: 'Import', done: 'imported' }, form => readFile(/** @type {File} */ (form.get('file'))));
  if (done) changed();
}

/** @param {Bytes} prefix @param {() => void} changed */
async function copyAll(prefix, changed) {
  let to = prefix;
  const done = await transferKeys('Copy to another prefix', [
    h('p', null, prefix ? ['Copies all keys that begin with ', keyText(prefix), '.'] : 'Copies all keys.', ' The copy of a key that expires gets the same lease.'),
    field('New prefix', h('input', { name: 'to', required: true, value: toField(prefix), spellcheck: 'false', autocapitalize: 'off' })), keepExisting(true),
  ], { ok: 'Copy', done: 'copied' }, async (form, closed) => {
    to = fromField(String(form.get('to')));
    if (to === prefix) throw new Error('This is the current prefix. Enter another one.');
    return (await readAll(prefix, undefined, closed)).map(pair => ({ ...pair, key: to + pair.key.slice(prefix.length) }));
  });
  if (done) {
    changed();
    go('keys', { at: to });
  }
}

/**
 * Gives all keys with a prefix the values of a past revision again.
 *
 * @param {Bytes} prefix @param {string} revision
 */
export async function restoreAll(prefix, revision) {
  const done = await transferKeys('Restore keys?', [
    h('p', null, prefix ? ['All keys that begin with ', keyText(prefix), ' get'] : 'All keys get', ' the values and leases again that they had at revision ', count(revision),
      '. Keys that expire now still expire, and keys created since then stay.'), keepExisting(false),
  ], { ok: 'Restore', done: 'restored' }, async (_form, closed) => {
    const past = await readAll(prefix, revision, closed);
    const current = new Map((await readAll(prefix, undefined, closed)).map(pair => [pair.key, pair]));
    const changed = past.filter(({ key, value, lease }) => current.get(key)?.value !== value || (lease && current.get(key)?.lease !== lease));
    if (!changed.length) throw new Error('These keys already have the values of that revision.');
    return changed;
  });
  if (done) go('keys', { at: prefix });
}

/** @param {Bytes} prefix @param {() => void} changed */
async function deleteAll(prefix, changed) {
  const there = await call('/v3/kv/range', { ...prefixRange(prefix), count_only: true });
  const number = there.count || '0';
  const done = await ask('Delete ' + some(number, 'key') + '?', [
    h('p', null, prefix ? ['All keys that begin with ', keyText(prefix), ' are'] : 'All keys are', ' deleted for all clients. You can restore them from their history until the next compaction.'),
    field('Type ' + number + ' to confirm', h('input', { name: 'sure', required: true, autocomplete: 'off', inputmode: 'numeric' })),
  ], {
    ok: 'Delete all', danger: true, act: async form => {
      if (String(form.get('sure')).replace(/\D/g, '') !== number) throw new Error('Type ' + number + ' to confirm.');
      return call('/v3/kv/deleterange', prefixRange(prefix));
    },
  });
  if (done) {
    notify(some(done.deleted || 0, 'key') + ' deleted');
    changed();
  }
}

/**
 * The menu of what can be done with all keys that are shown.
 *
 * @param {() => Bytes} prefix
 * @param {() => void} changed
 * @param {() => string|undefined} revision the one that is shown; undefined for now
 */
export function prefixMenu(prefix, changed, revision) {
  /** @param {import('./dom.js').Icon} sign @param {string} title @param {() => any} act @param {string} [kind] */
  const item = (sign, title, act, kind = '') => h('button', {
    type: 'button', class: kind, onclick: async () => {
      menu.open = false;
      try {
        await act();
      } catch (e) {
        complain(e);
      }
    },
  }, icon(sign), h('span', null, title));
  /** The past can be read and restored, not changed. */
  const items = () => {
    const past = revision();
    return [
      past && item('history', 'Restore these keys…', () => restoreAll(prefix(), past), 'restores'),
      !past && item('history', 'Recent changes', () => go('history', { at: prefix() })),
      !past && item('live', 'Watch live', () => go('live', { at: prefix() })),
      item('down', 'Export', () => exportAll(prefix(), past)),
      !past && [
        item('up', 'Import…', () => importAll(changed), 'writes'),
        item('copy', 'Copy to another prefix…', () => copyAll(prefix(), changed), 'writes'),
        item('trash', 'Delete all…', () => deleteAll(prefix(), changed), 'writes danger'),
      ],
    ];
  };
  const list = h('div');
  const menu = h('details', { class: 'menu', ontoggle: () => { if (menu.open) fill(list, items()); } },
    h('summary', { title: 'Actions for all keys shown', 'aria-label': 'Actions for all keys shown' }, icon('more')), list);
  addEventListener('click', event => {
    if (!menu.contains(/** @type {Node} */ (event.target))) menu.open = false;
  });
  return menu;
}
