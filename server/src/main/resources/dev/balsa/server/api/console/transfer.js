// @ts-check
/**
 * Works on all keys that are shown: export, import, copy, restore, delete.
 *
 * A file has a line for each key, {"key":"/a","value":"b"}; bytes that are not UTF-8 are in base64 as
 * "key_base64" and "value_base64". A key that expires also has its "lease", in hexadecimal.
 */
import { call, CallError, change } from './api.js';
import { deletion, KEPT, outcomeOf, TOO_LARGE, TOO_MANY, writeAll, WRITTEN } from './batches.js';
import { decode, encode, fromArray, fromField, fromText, toAddress, toField, toText } from './bytes.js';
import { ask, complain, count, field, fill, h, icon, keyText, save, some, notify } from './dom.js';
import { ofKey, ofPrefix, rangeText, toFields } from './ranges.js';
import { transferKeys } from './report.js';
import { mayWrite, mayWriteSome, readAbout } from './rights.js';
import { go, here } from './route.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {import('./batches.js').Pair} Pair */
/** @typedef {import('./ranges.js').Range} Range */
/** @typedef {{prefix: Bytes|null, hits: Range[]}} Selection the keys with a prefix, and those that a search has found beside them */

/** Pages grow and shrink with the size of the values. */
const MOST_KEYS = 1000;
const PAGE_BYTES = 1000000;

const RESOURCE_EXHAUSTED = 8;

/** Any other field may be a misspelt lease, or belong to a format whose "key" is in base64. */
const FIELDS = ['key', 'value', 'key_base64', 'value_base64', 'lease'];

/** @param {Selection} selection */
export const rangesOf = ({ prefix, hits }) => (prefix === null ? hits : [ofPrefix(prefix), ...hits]);

/** Ranges that a dialog names. */
const NAMED = 100;

/** @param {Range[]} ranges */
const listOf = ranges => h('ul', { class: 'few listed' }, ranges.slice(0, NAMED).map(range => h('li', null, rangeText(range))),
  ranges.length > NAMED && h('li', null, `and ${count(ranges.length - NAMED)} more`));

/**
 * Names the keys of an action.
 *
 * @param {Selection} selection
 * @param {import('./dom.js').Child} rest of the sentence
 */
const describe = (selection, rest) => (selection.hits.length
  ? [h('p', null, 'These keys ', rest), listOf(rangesOf(selection))]
  : h('p', null, selection.prefix ? ['All keys that begin with ', keyText(selection.prefix), ' '] : 'All keys ', rest));

/**
 * The current revision. A member answers this only when it has every acknowledged write.
 *
 * @param {Range} range one that the user may read @param {AbortSignal} [signal]
 * @returns {Promise<string>}
 */
const latestRevision = async ({ key }, signal) => (await call('/v3/kv/range', { key: encode(key), count_only: true }, { signal })).header.revision;

/**
 * The keys of several ranges, as of one revision. They are read before any is written, so that a
 * compaction cannot end a copy halfway.
 *
 * @param {Range[]} ranges
 * @param {string} [revision] the latest one if there is none
 * @param {AbortSignal} [signal]
 * @param {object} [fields] of each request
 */
async function readAll(ranges, revision, signal, fields) {
  revision ??= await latestRevision(ranges[0], signal);
  const found = [];
  for (const range of ranges) found.push(await readRange({ ...toFields(range), ...fields }, revision, signal));
  return found.flat();
}

/** @param {{key: string}} range as the gateway takes it @param {string} revision @param {AbortSignal} [signal] */
async function readRange(range, revision, signal) {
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

/** @param {Selection} selection @param {string} [revision] */
async function exportAll(selection, revision) {
  const lines = (await readAll(rangesOf(selection), revision)).map(toLine);
  save((toAddress(selection.prefix || '').replace(/[^\w.-]+/g, '_').replace(/^_|_$/g, '') || 'keys') + '.jsonl', lines, 'application/jsonl');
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
    return (await readAll([ofPrefix(prefix)], undefined, closed)).map(pair => ({ ...pair, key: to + pair.key.slice(prefix.length) }));
  });
  if (done) {
    changed();
    go('keys', { at: to });
  }
}

/**
 * Gives keys the values of a past revision again.
 *
 * @param {Selection} selection @param {string} revision
 */
export async function restoreAll(selection, revision) {
  const done = await transferKeys('Restore keys?', [
    describe(selection, ['get the values and leases again that they had at revision ', count(revision),
      '. Keys that expire now still expire, and keys created since then stay.']), keepExisting(false),
  ], { ok: 'Restore', done: 'restored' }, async (_form, closed) => {
    const past = await readAll(rangesOf(selection), revision, closed);
    if (!past.length) throw new Error('There were no such keys at that revision.');
    const current = new Map((await readAll(rangesOf(selection), undefined, closed)).map(pair => [pair.key, pair]));
    const changed = past.filter(({ key, value, lease }) => current.get(key)?.value !== value || (lease && current.get(key)?.lease !== lease));
    if (!changed.length) throw new Error('These keys already have the values of that revision.');
    return changed;
  });
  if (done) go('keys', { ...here().params, then: undefined, rev: undefined, to: undefined });
}

/**
 * Deletes the keys that have not been written since a revision: in one transaction if that takes all of them, and else key by key.
 *
 * @param {Range[]} ranges @param {string} revision
 * @returns {Promise<{deleted: number, spared: Bytes[]}>}
 */
async function deleteUpTo(ranges, revision) {
  const { succeeded, responses } = await change('/v3/kv/txn', deletion(ranges.map(toFields), revision))
    .catch(e => (TOO_MANY.test(e.message) || TOO_LARGE.test(e.message) ? {} : Promise.reject(e)));
  if (succeeded) return { deleted: responses.reduce((/** @type {number} */ sum, /** @type {any} */ each) => sum + Number(each.response_delete_range?.deleted || 0), 0), spared: [] };
  const pairs = (await readAll(ranges, undefined, undefined, { keys_only: true })).map(({ key }) => ({ key, value: '' }));
  /** @type {import('./batches.js').Transfer} */
  const transfer = { pairs, keep: false, outcomes: new Map(), deleteUpTo: revision };
  await writeAll(transfer, new AbortController().signal, () => {});
  const [deleted, spared] = [WRITTEN, KEPT].map(outcome => pairs.filter(pair => outcomeOf(transfer, pair) === outcome).map(pair => pair.key));
  const refusal = [...transfer.outcomes.values()].find(outcome => outcome !== WRITTEN && outcome !== KEPT);
  if (transfer.interruption || refusal) throw new Error(`At least ${some(deleted.length, 'key is', 'keys are')} deleted. ${transfer.interruption || 'Others were refused: ' + refusal}`);
  return { deleted: deleted.length, spared };
}

/**
 * Deletes the keys that the dialog has counted, and names those that were written since.
 *
 * @param {Selection} selection @param {() => void} changed
 */
async function deleteAll(selection, changed) {
  const ranges = rangesOf(selection);
  const revision = await latestRevision(ranges[0]);
  let number = 0;
  for (const range of ranges) number += Number((await call('/v3/kv/range', { ...toFields(range), revision, count_only: true })).count || 0);
  if (!number) throw new Error('These keys are gone already.');
  const done = await ask('Delete ' + some(number, 'key') + '?', [
    describe(selection, 'are deleted for all clients, except those that are written from now on. You can restore them from their history until the next compaction.'),
    field('Type ' + number + ' to confirm', h('input', { name: 'sure', required: true, autocomplete: 'off', inputmode: 'numeric' })),
  ], {
    ok: 'Delete all', danger: true, act: form => {
      if (String(form.get('sure')).replace(/\D/g, '') !== String(number)) throw new Error('Type ' + number + ' to confirm.');
      return deleteUpTo(ranges, revision);
    },
  });
  if (!done) return;
  changed();
  const deleted = some(done.deleted, 'key') + ' deleted';
  if (!done.spared.length) notify(done.deleted === number ? deleted : `${some(number - done.deleted, 'key was', 'keys were')} gone already; ${deleted}`);
  else await ask(deleted, [h('p', null, some(done.spared.length, 'key was', 'keys were'), ' written after the count, and spared:'), listOf(done.spared.map(ofKey))], { ok: 'Close', cancel: false, act: () => true });
}

/**
 * The menu of what can be done with all keys that are shown.
 *
 * @param {() => Promise<Selection>} shown
 * @param {() => void} changed
 * @param {() => string|undefined} revision the one that is shown; undefined for now
 */
export function prefixMenu(shown, changed, revision) {
  /** @param {import('./dom.js').Icon} sign @param {import('./dom.js').Child} title @param {() => any} act @param {string} [kind] */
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
  /**
   * The past can be read and restored, not changed.
   *
   * @param {Selection} selection
   */
  const items = selection => {
    const past = revision();
    const { prefix, hits } = selection;
    const ranges = rangesOf(selection);
    // These take a prefix, so they must not seem to cover what a search has found.
    const under = hits.length > 0 && prefix !== null && [' (only ', rangeText(ofPrefix(prefix)), ')'];
    const at = hits.length ? prefix : here().params.at || '';
    return [
      past && ranges.some(range => mayWriteSome(range)) && item('history', 'Restore these keys…', () => restoreAll(selection, past), 'restores'),
      !past && at !== null && [
        item('history', ['Recent changes', under], () => go('history', { at })),
        item('live', ['Watch live', under], () => go('live', { at })),
      ],
      ranges.length ? item('down', 'Export', () => exportAll(selection, past)) : h('p', { class: 'summary' }, 'No keys are shown.'),
      !past && mayWriteSome() && [
        item('up', 'Import…', () => importAll(changed), 'writes'),
        prefix !== null && item('copy', ['Copy to another prefix…', under], () => copyAll(prefix, changed), 'writes'),
        ranges.length > 0 && ranges.every(mayWrite) && item('trash', 'Delete all…', () => deleteAll(selection, changed), 'writes danger'),
      ],
    ];
  };
  const list = h('div');
  const ontoggle = async () => {
    fill(list, h('p', { class: 'summary' }, 'Waiting for the keys…'));
    if (menu.open) fill(list, await Promise.all([shown(), readAbout().catch(complain)]).then(([all]) => items(all), e => h('p', { class: 'summary' }, e.message)));
  };
  const menu = h('details', { class: 'menu', ontoggle },
    h('summary', { title: 'Actions for all keys shown', 'aria-label': 'Actions for all keys shown' }, icon('more')), list);
  addEventListener('click', event => {
    if (!menu.contains(/** @type {Node} */ (event.target))) menu.open = false;
  });
  return menu;
}
