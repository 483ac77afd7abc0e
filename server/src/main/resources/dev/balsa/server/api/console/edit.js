// @ts-check
/** Writing values: a new key, a new value, an old version restored. */
import { call, change } from './api.js';
import { decode, encode, fromField, fromText, toField, toText } from './bytes.js';
import { ask, button, complain, count, discard, field, fill, h, keyText, notify, oneAtATime } from './dom.js';
import { here, protect } from './route.js';
import { showChange } from './values.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {(key?: Bytes) => void} Changed */

/** @param {Bytes} key @param {AbortSignal} [signal] @param {string} [revision] the latest one if there is none */
export async function read(key, signal, revision) {
  const answer = await call('/v3/kv/range', { key: encode(key), revision, serializable: true }, { signal });
  return answer.kvs?.[0] || null;
}

/**
 * Puts a value if the key has not changed since it was read. The change may be that of an attempt whose answer was lost.
 *
 * @param {Bytes} key @param {Bytes} value
 * @param {any} known the version that was read; null if there was none
 * @param {{lease?: string, ignore_lease?: boolean}} lease the field of the put that attaches or keeps a lease
 * @returns {Promise<boolean>} whether the key has this value and lease now
 */
async function putIfUnchanged(key, value, known, lease) {
  const answer = await change('/v3/kv/txn', {
    compare: [{ key: encode(key), target: 'MOD', result: 'EQUAL', mod_revision: known?.mod_revision || '0' }],
    success: [{ request_put: { key: encode(key), value: encode(value), ...lease } }],
    failure: [{ request_range: { key: encode(key) } }],
  }).catch(e => {
    throw /requested lease not found/.test(e.message) ? new Error('The lease has just ended. Close this window and try again.') : e;
  });
  const now = answer.responses?.[0].response_range?.kvs?.[0];
  return !!answer.succeeded || (!!now && decode(now.value) === value && now.lease === (lease.ignore_lease ? known.lease : lease.lease));
}

/**
 * The lease of a key that gets the value of an earlier version: that version's if it still exists, else the current one.
 *
 * @param {any} earlier @param {any} current null if the key does not exist
 * @returns {Promise<{lease: {lease?: string, ignore_lease?: boolean}, permanent: boolean, note: import('./dom.js').Child}>} lease: the field of the put;
 *   permanent: whether the earlier version was meant to expire and the key will not, which the user has to confirm
 */
async function leaseFor(earlier, current) {
  const differs = !!earlier?.lease && earlier.lease !== current?.lease;
  if (differs && Number((await call('/v3/lease/timetolive', { ID: earlier.lease })).TTL || 0) >= 0) {
    return { lease: { lease: earlier.lease }, permanent: false, note: h('p', null, 'It gets its former lease back, and expires with it.') };
  }
  if (current?.lease) return { lease: { ignore_lease: true }, permanent: false, note: h('p', null, 'It keeps its current lease, and expires with it.') };
  return { lease: {}, permanent: differs, note: differs && h('p', { class: 'note' }, 'This key was meant to expire with a lease, but that lease is gone. If you write it, it stays for ever.') };
}

/**
 * How a value is written in a field: as text if it is UTF-8, else in hexadecimal. A field has only LF, so it cannot keep mixed line ends.
 *
 * @param {Bytes} value
 */
function writing(value) {
  const text = toText(value);
  const lineEnd = text?.includes('\r') ? '\r\n' : '\n';
  const plain = text !== null && !/[\x00-\x08\x0a-\x1f]/.test(text.replaceAll(lineEnd, ''));
  const hex = () => [...value].map(byte => byte.charCodeAt(0).toString(16).padStart(2, '0')).join(' ').replace(/(.{47}) /g, '$1\n');
  return {
    plain,
    written: plain ? /** @type {string} */ (text).replaceAll(lineEnd, '\n') : hex(),
    /** @param {string} written @returns {Bytes} */
    read(written) {
      if (plain) return fromText(written.replaceAll('\n', lineEnd));
      const digits = written.replace(/\s/g, '');
      if (!/^([0-9a-f]{2})*$/i.test(digits)) throw new Error('Write each byte as two hexadecimal digits.');
      return digits.replace(/../g, byte => String.fromCharCode(parseInt(byte, 16)));
    },
  };
}

/** @param {string} text */
function jsonTrouble(text) {
  if (!/^\s*[[{]/.test(text)) return '';
  try {
    JSON.parse(text);
    return '';
  } catch (e) {
    return 'This is no longer valid JSON: ' + /** @type {Error} */ (e).message;
  }
}

/** @param {Bytes} prefix what the field for the key starts with @param {Changed} changed @param {any} [original] the version to duplicate */
export async function editNew(prefix, changed, original) {
  const { written, read: readValue } = writing(decode(original?.value));
  const name = h('input', { name: 'key', required: true, spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off', value: toField(prefix), autofocus: true });
  /** @type {{made: Bytes, ttl: any, granted?: string}|null} the last attempt, if it may have created the key */
  let unanswered = null;
  const key = await ask('New key', [
    field('Key', name, 'Write bytes that are not text as \\x00'),
    field('Value', h('textarea', { name: 'value', rows: '8', spellcheck: 'false', value: written })),
    field('Expires after', h('input', { name: 'ttl', type: 'number', min: '1', placeholder: original?.lease ? 'seconds' : 'seconds; leave empty to keep it' })),
    original?.lease && h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'shared', checked: true }), 'Without a time of its own, expire with the original'),
  ], {
    ok: 'Create', wide: true, act: async form => {
      const made = fromField(String(form.get('key')));
      const value = readValue(String(form.get('value')).replace(/\r\n/g, '\n'));
      const ttl = form.get('ttl');
      const exists = new Error('This key already exists. Open it to change it.');
      const repeated = unanswered?.made === made && unanswered.ttl === ttl ? unanswered : null;
      if (!repeated && (await call('/v3/kv/range', { key: encode(made), count_only: true })).count) throw exists;
      const granted = repeated ? repeated.granted : ttl ? (await call('/v3/lease/grant', { TTL: ttl })).ID : undefined;
      try {
        if (!await putIfUnchanged(made, value, null, { lease: granted || (form.get('shared') ? original.lease : undefined) })) throw exists;
      } catch (e) {
        // Revoking the lease would delete a key that has been created after all.
        unanswered = repeated || /** @type {any} */ (e).isRefusal === false ? { made, ttl, granted } : null;
        if (granted && !unanswered) await call('/v3/lease/revoke', { ID: granted }, { quiet: true }).catch(complain);
        throw e;
      }
      return made;
    },
  });
  if (key !== undefined) {
    notify('Created');
    changed(key);
  }
}

/**
 * Puts an old version back, after showing what that changes.
 *
 * @param {Bytes} key @param {any} old
 * @returns {Promise<boolean>} whether it was
 */
export async function restore(key, old) {
  const latest = await read(key);
  const value = decode(old.value);
  const { lease, permanent, note } = await leaseFor(old, latest);
  const done = await ask('Restore this version?', [
    h('p', null, keyText(key), ' gets the value again that it had at revision ', count(old.mod_revision), '. The current value stays in its history.'),
    note, showChange(decode(latest?.value), value),
  ], {
    ok: permanent ? 'Restore as a permanent key' : 'Restore', danger: permanent, wide: true, act: async () => {
      if (!await putIfUnchanged(key, value, latest, lease)) throw new Error('Another client has just changed this key, and it does not have this value now. Close this window and compare again.');
    },
  });
  if (done) notify('Restored');
  return !!done;
}

/**
 * An editor for a value.
 *
 * @param {Bytes} key
 * @param {any} base the version that is edited
 * @param {AbortSignal} signal
 * @param {(saved: boolean) => void} closed
 * @returns {{actions: HTMLElement[], body: HTMLElement[], focus: () => void, isTyped: (value: Bytes) => boolean}}
 */
export function editor(key, base, signal, closed) {
  const { plain, written, read: readValue } = writing(decode(base.value));
  const area = h('textarea', { class: 'editor', 'aria-label': 'Value', spellcheck: 'false', value: written });
  const trouble = h('p', { class: 'wrong' });
  const opened = here().params;
  const unprotect = protect(({ page, params }) =>
    area.value !== written && (page !== 'keys' || ['key', 'tab', 'rev', 'to', 'then'].some(name => params[name] !== opened[name])));
  signal.addEventListener('abort', unprotect);

  /** @param {boolean} saved */
  const close = saved => {
    unprotect();
    closed(saved);
  };
  const cancel = async () => {
    if (area.value === written || await discard()) close(false);
  };

  const save = oneAtATime(async () => {
    const mine = readValue(area.value);
    const theirs = await read(key);
    const conflict = theirs?.mod_revision !== base.mod_revision;
    if (conflict && theirs && decode(theirs.value) === mine) {
      notify('The key has this value already');
      close(true);
      return;
    }
    const { lease, permanent, note } = await leaseFor(theirs || base, theirs);
    const done = await ask(conflict ? 'Another client has changed this key' : 'Save this change?', [
      conflict && h('p', null, theirs ? 'This is how your version differs from theirs.' : 'It has been deleted. Saving creates it again.'),
      note, showChange(decode(theirs?.value), mine),
    ], {
      ok: permanent ? 'Save as a permanent key' : conflict ? 'Overwrite their version' : 'Save', danger: conflict, wide: true, cancel: 'Keep editing', act: async () => {
        if (!await putIfUnchanged(key, mine, theirs, lease)) throw new Error('Another client has just changed this key, and it does not have your value now. Keep editing and save again.');
      },
    });
    if (done) {
      notify('Saved');
      close(true);
    }
  });

  area.addEventListener('keydown', event => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) save();
    if (event.key === 'Escape') {
      event.preventDefault(); // else it also closes the dialog that this may open
      cancel().catch(complain);
    }
  });
  area.addEventListener('input', () => { fill(trouble, plain && jsonTrouble(written) === '' && jsonTrouble(area.value)); });
  return {
    actions: [button('Save…', save, { kind: 'primary', title: 'Ctrl+Enter' }), button('Cancel', cancel, { title: 'Esc' })],
    body: [...(plain ? [] : [h('p', { class: 'hint' }, 'This value has bytes or mixed line ends that a text field would change. Edit it as hexadecimal digits.')]), area, trouble],
    isTyped: value => writing(value).written === area.value,
    focus: () => {
      area.focus();
      area.setSelectionRange(0, 0);
    },
  };
}
