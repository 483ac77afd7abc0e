// @ts-check
/** One key: its value now or at a moment of the past, its versions, and changing it. */
import { call, change, watch } from './api.js';
import { decode, encode, fromText, toAddress, toField } from './bytes.js';
import { ask, button, copy, count, fill, h, icon, keyText, refill, save, size, span, notify, when } from './dom.js';
import { editNew, editor, read, restore } from './edit.js';
import { keepFresh, RETRY_MILLIS } from './fresh.js';
import { before } from './moment.js';
import { ofKey } from './ranges.js';
import { mayWrite, mayWriteSome, offer } from './rights.js';
import { address } from './route.js';
import { problem } from './trouble.js';
import { showValue } from './values.js';
import { showVersions } from './versions.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

const LEASE_MILLIS = 2000;

/**
 * A lease and the time it has left.
 *
 * @param {string} id
 * @param {AbortSignal} signal
 */
function leaseChip(id, signal) {
  const chip = h('a', { class: 'chip', href: address('leases', { id: fromText(BigInt.asUintN(64, BigInt(id)).toString(16)) }) }, icon('leases'), 'lease');
  keepFresh(signal, LEASE_MILLIS, async turn => {
    const left = Number((await call('/v3/lease/timetolive', { ID: id }, { signal: turn, quiet: true })).TTL || 0);
    fill(chip, icon('leases'), left >= 0 ? 'expires in ' + span(left) + ' unless renewed' : 'lease has ended');
  }, () => fill(chip, icon('leases'), 'lease'));
  return chip;
}

/**
 * @param {Bytes} key
 * @param {import('./route.js').Params} params
 * @param {import('./edit.js').Changed} changed
 * @param {AbortSignal} signal ends what goes on behind the panel
 * @param {import('./moment.js').Past|null} past the moment that is shown; null for now
 */
export function showKey(key, params, changed, signal, past) {
  const chips = h('div', { class: 'chips' });
  const body = h('div', { class: 'body' });
  const notice = h('div', { role: 'status' });
  /** @type {any} the version that is shown; null if there is none */
  let kv = null;
  /** @type {any} in the past: the current version; null if there is none */
  let latest = null;
  let here = params;
  /** @type {ReturnType<typeof editor>|null} */
  let editing = null;
  /** @type {string|undefined} */
  let look;
  /** @type {string|undefined} when the version that is shown was written, if the member knows */
  let changedAt;
  let leases = new AbortController();
  let versions = new AbortController();
  signal.addEventListener('abort', () => [leases, versions].forEach(each => each.abort()));

  const actions = h('div', { class: 'actions' });
  const tabs = h('div', { class: 'tabs' });
  const panel = h('article', null,
    h('header', null,
      h('a', { class: 'back', href: address('keys', { ...params, key: undefined }), 'aria-label': 'Back to the keys' }, icon('back')),
      h('h1', null, keyText(key)),
      button('', () => copy(toField(key), 'Key'), { icon: 'copy', kind: 'quiet', title: 'Copy key' }),
      button('', () => copy(location.href, 'Link'), { icon: 'link', kind: 'quiet', title: 'Copy link' })),
    chips, h('div', { class: 'bar' }, tabs, actions), notice, body);
  panel.addEventListener('turn', event => {
    here = /** @type {CustomEvent} */ (event).detail;
    render();
  });

  /** What has become of the version since. */
  const since = () =>
    (!latest ? h('span', { class: 'chip bad' }, 'deleted since')
      : latest.mod_revision === kv.mod_revision ? h('span', { class: 'chip' }, 'unchanged since')
        : h('span', { class: 'chip warn' }, 'changed since'));

  function renderChips() {
    leases.abort();
    leases = new AbortController();
    fill(chips, kv && [
      past && since(),
      h('span', { class: 'chip' }, size(decode(kv.value).length)),
      h('span', { class: 'chip', title: 'Number of writes since it was created' }, 'version ' + kv.version),
      h('span', { class: 'chip', title: 'Revision of the last change' }, 'changed at ' + count(kv.mod_revision), changedAt && [', ', when(changedAt)]),
      h('span', { class: 'chip', title: 'Revision that created it' }, 'created at ' + count(kv.create_revision)),
      kv.lease && !past && leaseChip(kv.lease, leases.signal),
    ]);
  }

  const download = () =>
    button('Download', () => save(toAddress(key).replace(/[^\w.-]+/g, '_'), [Uint8Array.from(decode(kv.value), c => c.charCodeAt(0))], 'application/octet-stream'), { icon: 'down', kind: 'minor', title: 'Download the value' });

  /** @param {HTMLElement} control */
  const ifWritable = control => offer(control, () => mayWrite(ofKey(key)));

  /** @param {boolean} [keepBody] */
  function render(keepBody) {
    editing = null;
    const history = here.tab === 'history';
    fill(notice);
    fill(tabs, [['', 'Value'], ['history', 'History']].map(([tab, title]) =>
      h('a', { href: address('keys', { ...here, tab, rev: undefined, to: undefined }), 'aria-current': (here.tab || '') === tab ? 'page' : null }, title)));
    fill(actions, kv && (past ? [
      latest?.mod_revision !== kv.mod_revision && ifWritable(button('Restore', () => back(kv), { icon: 'history', kind: 'primary restores', title: 'Give the key this value again' })),
      download(),
    ] : [
      ifWritable(button('Edit', edit, { icon: 'edit', kind: 'writes' })),
      offer(button('Duplicate', () => editNew(key, changed, kv), { icon: 'copy', kind: 'minor writes', title: 'Duplicate this key' }), mayWriteSome),
      download(),
      ifWritable(button('Delete', remove, { icon: 'trash', kind: 'danger writes', title: 'Delete this key' })),
    ]));
    if (!past) actions.firstElementChild?.setAttribute('data-key', 'e');
    renderChips();
    if (keepBody) return;
    versions.abort();
    versions = new AbortController();
    if (history) fill(body, showVersions(key, here, versions.signal, back, past));
    else if (kv) fill(body, showValue(decode(kv.value), look, name => { look = name; }));
    else {
      fill(body, h('div', { class: 'nothing' }, past ? 'This key did not exist at this time.' : 'This key does not exist.', h('p', null,
        h('a', { href: address('keys', { ...here, tab: 'history' }) }, 'Show its history'), ' ',
        !past && ifWritable(button('Create it', () => editNew(key, changed), { kind: 'writes' })))));
    }
  }

  /** @param {any} old */
  async function back(old) {
    if (await restore(key, old)) {
      changed(key);
      render();
      again();
    }
  }

  async function remove() {
    const shown = kv;
    const done = await ask('Delete this key?', h('p', null, keyText(key), ' is deleted for all clients. You can restore it from its history until the next compaction.'), {
      ok: 'Delete', danger: true, act: async () => {
        const answer = await change('/v3/kv/txn', {
          compare: [{ key: encode(key), target: 'MOD', result: 'EQUAL', mod_revision: shown.mod_revision }],
          success: [{ request_delete_range: { key: encode(key) } }],
          failure: [{ request_range: { key: encode(key), count_only: true } }],
        });
        if (answer.succeeded) return 'Deleted';
        if (!answer.responses[0].response_range.count) return 'The key is gone already';
        throw new Error('Another client has just changed this key. Look at the new value before you delete it.');
      },
    });
    if (done) {
      notify(done);
      changed();
    }
  }

  function edit() {
    editing = editor(key, kv, signal, saved => {
      editing = null;
      if (saved) changed(key);
      render();
      again();
    });
    fill(notice); // its Refresh would discard the text
    fill(actions, editing.actions);
    fill(body, editing.body);
    editing.focus();
  }

  /** Finds out when the version that is shown was written: the version itself has only its revision. */
  async function date() {
    const { changes } = await call('/balsa/changes', { key: encode(key), before: before(past), limit: 1, preview: 1 }, { signal });
    if (kv && changes[0]?.kv.mod_revision === kv.mod_revision) {
      changedAt = changes[0].time_ms;
      renderChips();
    }
  }

  /** Whether the panel shows the key, and not why it cannot. */
  let shown = false;

  /** @param {any} now the current version; null if there is none @param {string} [time] when it was written */
  function happened(now, time) {
    if (now?.mod_revision === (past ? latest : kv)?.mod_revision) return;
    if (past) {
      latest = now;
      render(true);
      return;
    }
    kv = now;
    changedAt = time;
    if (editing) {
      fill(notice, !(now && editing.isTyped(decode(now.value))) && h('p', { class: 'note' },
        now ? 'Another client has just changed this key.' : 'This key has just been deleted, or has expired.', ' You can compare before you save.'));
      renderChips();
      return;
    }
    if (here.tab === 'history') { // the list does not move while the user reads it
      render(true);
      fill(notice, h('div', { class: 'note' }, h('p', null, now ? 'This key has a newer version.' : 'This key has been deleted, or has expired.'), button('Refresh', () => render())));
      return;
    }
    render();
    panel.classList.remove('fresh');
    void panel.offsetWidth; // Restarts the animation.
    panel.classList.add('fresh');
  }

  /**
   * Reads the key, and follows it. What happens before the watch has begun is read again.
   *
   * @param {AbortSignal} turn @param {() => void} current
   */
  async function follow(turn, current) {
    if (!shown) {
      [kv, latest] = await Promise.all([read(key, turn, past?.revision), past && read(key, turn)]);
      shown = true;
      render();
      current();
    } else {
      happened(await read(key, turn));
    }
    for await (const answer of watch({ key: encode(key) }, turn)) {
      if (answer.created) {
        happened(await read(key, turn));
        current();
        if (!changedAt) await date();
      }
      const event = (answer.events || []).pop();
      if (event) happened(event.type === 'DELETE' ? null : event.kv, String(Date.now()));
    }
  }

  /** @type {() => Promise<void>} */
  const again = keepFresh(signal, RETRY_MILLIS, follow, (e, loaded) => loaded || refill(body, problem(e, again)));
  return panel;
}
