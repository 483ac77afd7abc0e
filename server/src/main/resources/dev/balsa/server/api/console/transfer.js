// @ts-check
/**
 * Works on all keys with a prefix: export, import, copy, restore, delete.
 *
 * A file has a line for each key, {"key":"/a","value":"b"}; bytes that are not UTF-8 are in base64 as
 * "key_base64" and "value_base64".
 */
import { call } from './api.js';
import { decode, encode, fromField, fromText, prefixRange, toAddress, toField, toText } from './bytes.js';
import { ask, complain, count, field, fill, h, icon, keyText, save, some, notify } from './dom.js';
import { go } from './route.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{key: Bytes, value: Bytes}} Pair */

/** Pages grow and shrink with the size of the values. */
const MOST_KEYS = 1000;
const PAGE_BYTES = 1000000;

/** The default of --max-txn-ops. */
const AT_ONCE = 128;

/** Fits the default --max-request-bytes, with what JSON adds. */
const BYTES_AT_ONCE = 400000;

/**
 * All keys with a prefix, as of one revision.
 *
 * @param {Bytes} prefix
 * @param {string} [revision] the latest one if there is none
 * @returns {AsyncGenerator<Pair[]>}
 */
async function* all(prefix, revision) {
  const range = prefixRange(prefix);
  let key = range.key;
  let limit = 20;
  for (;;) {
    /** @type {any} */
    const answer = await call('/v3/kv/range', { ...range, key, revision, limit });
    revision ??= answer.header.revision;
    const kvs = (answer.kvs || []).map((/** @type {any} */ kv) => ({ key: decode(kv.key), value: decode(kv.value) }));
    yield kvs;
    if (!answer.more) return;
    const bytes = kvs.reduce((/** @type {number} */ sum, /** @type {Pair} */ pair) => sum + pair.value.length, 0);
    limit = Math.min(MOST_KEYS, Math.max(1, Math.floor(bytes > PAGE_BYTES ? limit / 2 : limit * 2)));
    key = encode(kvs[kvs.length - 1].key + '\0');
  }
}

/** @param {Bytes} bytes @param {string} name */
const named = (bytes, name) => {
  const text = toText(bytes);
  return text === null ? { [name + '_base64']: encode(bytes) } : { [name]: text };
};

/** @param {string} line @param {number} number @returns {Pair} */
export function readLine(line, number) {
  try {
    const fields = JSON.parse(line);
    const [key, value] = ['key', 'value'].map(name =>
      (typeof fields[name + '_base64'] === 'string' ? atob(fields[name + '_base64']) : typeof fields[name] === 'string' ? fromText(fields[name]) : null));
    if (key && value !== null) return { key, value };
  } catch {
    // The error below covers this, too.
  }
  throw new Error(`Line ${number} is not {"key":"…","value":"…"}. Nothing was imported.`);
}

/**
 * Puts pairs in a few transactions.
 *
 * @param {Pair[]} pairs @param {boolean} keep whether existing keys stay as they are
 * @returns {Promise<number>} how many were put
 */
async function putAll(pairs, keep) {
  let done = 0;
  for (let at = 0; at < pairs.length;) {
    const batch = [];
    for (let bytes = 0; at < pairs.length && batch.length < AT_ONCE && (!batch.length || bytes + pairs[at].value.length < BYTES_AT_ONCE); at++) {
      batch.push(pairs[at]);
      bytes += pairs[at].value.length + pairs[at].key.length;
    }
    const answer = await call('/v3/kv/txn', {
      success: batch.map(({ key, value }) => {
        const put = { request_put: { key: encode(key), value: encode(value) } };
        return keep ? { request_txn: { compare: [{ key: encode(key), target: 'VERSION', result: 'EQUAL', version: '0' }], success: [put] } } : put;
      }),
    });
    done += keep ? answer.responses.filter((/** @type {any} */ each) => each.response_txn?.succeeded).length : batch.length;
  }
  return done;
}

/** @param {Bytes} prefix @param {string} [revision] */
async function exportAll(prefix, revision) {
  const lines = [];
  for await (const page of all(prefix, revision)) {
    lines.push(...page.map(({ key, value }) => JSON.stringify({ ...named(key, 'key'), ...named(value, 'value') }) + '\n'));
  }
  save((toAddress(prefix).replace(/[^\w.-]+/g, '_').replace(/^_|_$/g, '') || 'keys') + '.jsonl', lines, 'application/jsonl');
  notify(some(lines.length, 'key') + ' exported');
}

const keepExisting = () => h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'keep', checked: true }), 'Keep the current value of keys that exist');

/** @param {() => void} changed */
async function importAll(changed) {
  const file = h('input', { type: 'file', name: 'file', required: true, accept: '.jsonl,.ndjson,.json,.txt' });
  const done = await ask('Import keys', [
    h('p', null, 'A file in the format of the export: one ', h('code', null, '{"key":"…","value":"…"}'), ' per line.'), field('File', file), keepExisting(),
  ], {
    ok: 'Import', act: async form => {
      const text = await /** @type {File} */ (form.get('file')).text();
      const pairs = text.split('\n').map((line, i) => (line.trim() ? readLine(line, i + 1) : null)).filter(pair => pair !== null);
      return [await putAll(/** @type {Pair[]} */ (pairs), !!form.get('keep')), pairs.length];
    },
  });
  if (done) {
    notify(count(done[0]) + ' of ' + some(done[1], 'key') + ' imported');
    changed();
  }
}

/** @param {Bytes} prefix @param {() => void} changed */
async function copyAll(prefix, changed) {
  const done = await ask('Copy to another prefix', [
    h('p', null, prefix ? ['Copies all keys that begin with ', keyText(prefix), '.'] : 'Copies all keys.', ' Leases are not copied.'),
    field('New prefix', h('input', { name: 'to', required: true, value: toField(prefix), spellcheck: 'false', autocapitalize: 'off' })), keepExisting(),
  ], {
    ok: 'Copy', act: async form => {
      const to = fromField(String(form.get('to')));
      if (to === prefix) throw new Error('This is the current prefix. Enter another one.');
      let copied = 0;
      for await (const page of all(prefix)) copied += await putAll(page.map(({ key, value }) => ({ key: to + key.slice(prefix.length), value })), !!form.get('keep'));
      return { to, copied };
    },
  });
  if (done) {
    notify(some(done.copied, 'key') + ' copied');
    changed();
    go('keys', { at: done.to });
  }
}

/**
 * Gives all keys with a prefix the values of a past revision again.
 *
 * @param {Bytes} prefix @param {string} revision
 */
export async function restoreAll(prefix, revision) {
  const done = await ask('Restore keys?', [
    h('p', null, prefix ? ['All keys that begin with ', keyText(prefix), ' get'] : 'All keys get', ' the values again that they had at revision ', count(revision), '. Leases are not restored, and keys created since then stay.'), keepExisting(),
  ], {
    ok: 'Restore', act: async form => {
      let put = 0;
      for await (const page of all(prefix, revision)) put += await putAll(page, !!form.get('keep'));
      return { put };
    },
  });
  if (done) {
    notify(some(done.put, 'key') + ' restored');
    go('keys', { at: prefix });
  }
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
