// @ts-check
/** One key: its value now or at a moment of the past, its versions, and changing it. */
import { call, watch } from './api.js';
import { decode, encode, fromText, toAddress, toField } from './bytes.js';
import { ask, button, complain, copy, count, fill, h, icon, keyText, save, size, span, notify, when } from './dom.js';
import { editNew, editor, read, restore } from './edit.js';
import { before } from './moment.js';
import { address } from './route.js';
import { problem } from './trouble.js';
import { showValue } from './values.js';
import { showVersions } from './versions.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

/**
 * A lease and the time it has left.
 *
 * @param {string} id
 * @param {AbortSignal} signal
 */
function leaseChip(id, signal) {
  const chip = h('a', { class: 'chip', href: address('leases', { id: fromText(BigInt(id).toString(16)) }) }, icon('leases'), 'lease');
  const look = async () => {
    const lease = await call('/v3/lease/timetolive', { ID: id }, { signal, quiet: true });
    let left = Number(lease.TTL || 0);
    const tick = () => {
      fill(chip, icon('leases'), left > 0 ? 'expires in ' + span(left) + ' unless renewed' : 'expired');
      left--;
    };
    tick();
    const timer = setInterval(tick, 1000);
    const again = setTimeout(() => {
      clearInterval(timer);
      look().catch(() => {});
    }, 5000);
    signal.addEventListener('abort', () => {
      clearInterval(timer);
      clearTimeout(again);
    });
  };
  look().catch(() => {});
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
  let editing = false;
  /** @type {string|undefined} */
  let look;
  /** @type {string|undefined} when the version that is shown was written, if the member knows */
  let changedAt;
  let leases = new AbortController();
  signal.addEventListener('abort', () => leases.abort());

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

  function render() {
    editing = false;
    const history = here.tab === 'history';
    fill(notice);
    fill(tabs, [['', 'Value'], ['history', 'History']].map(([tab, title]) =>
      h('a', { href: address('keys', { ...here, tab, rev: undefined, to: undefined }), 'aria-current': (here.tab || '') === tab ? 'page' : null }, title)));
    fill(actions, kv && (past ? [
      latest?.mod_revision !== kv.mod_revision && button('Restore', () => back(kv), { icon: 'history', kind: 'primary restores', title: 'Give the key this value again' }),
      download(),
    ] : [
      button('Edit', edit, { icon: 'edit', kind: 'writes' }),
      button('Duplicate', () => editNew(key, changed, kv), { icon: 'copy', kind: 'minor writes', title: 'Duplicate this key' }),
      download(),
      button('Delete', remove, { icon: 'trash', kind: 'danger writes', title: 'Delete this key' }),
    ]));
    if (!past) actions.firstElementChild?.setAttribute('data-key', 'e');
    renderChips();
    if (history) fill(body, showVersions(key, here, signal, back, past));
    else if (kv) fill(body, showValue(decode(kv.value), look, name => { look = name; }));
    else {
      fill(body, h('div', { class: 'nothing' }, past ? 'This key did not exist at this time.' : 'This key does not exist.', h('p', null,
        h('a', { href: address('keys', { ...here, tab: 'history' }) }, 'Show its history'), ' ',
        !past && h('button', { type: 'button', class: 'writes', onclick: () => editNew(key, changed).catch(complain) }, 'Create it'))));
    }
  }

  /** @param {any} old */
  async function back(old) {
    if (await restore(key, old)) {
      changed(key);
      await refresh();
    }
  }

  async function remove() {
    const shown = kv;
    const done = await ask('Delete this key?', h('p', null, keyText(key), ' is deleted for all clients. You can restore it from its history until the next compaction.'), {
      ok: 'Delete', danger: true, act: async () => {
        const answer = await call('/v3/kv/txn', {
          compare: [{ key: encode(key), target: 'MOD', result: 'EQUAL', mod_revision: shown.mod_revision }],
          success: [{ request_delete_range: { key: encode(key) } }],
        });
        if (!answer.succeeded) throw new Error('Another client has just changed this key. Look at the new value before you delete it.');
      },
    });
    if (done) {
      notify('Deleted');
      changed();
    }
  }

  function edit() {
    const { actions: buttons, body: fields, focus } = editor(key, kv, signal, saved => {
      if (saved) {
        editing = false;
        changed(key);
      }
      refresh().catch(complain);
    });
    editing = true;
    fill(actions, buttons);
    fill(body, fields);
    focus();
  }

  async function refresh() {
    [kv, latest] = await Promise.all([read(key, signal, past?.revision), past && read(key, signal)]);
    render();
    await date();
  }

  /** Finds out when the version that is shown was written: the version itself has only its revision. */
  async function date() {
    const { changes } = await call('/balsa/changes', { key: encode(key), before: before(past), limit: 1, preview: 1 }, { signal });
    if (kv && changes[0]?.kv.mod_revision === kv.mod_revision) {
      changedAt = changes[0].time_ms;
      renderChips();
    }
  }

  /** @param {any} event another client has put or deleted the key */
  function happened(event) {
    if (event.kv.mod_revision === kv?.mod_revision) return;
    if (editing) {
      fill(notice, h('p', { class: 'note' }, 'Another client has just ' + (event.type === 'DELETE' ? 'deleted' : 'changed') + ' this key. You can compare before you save.'));
      return;
    }
    kv = event.type === 'DELETE' ? null : event.kv;
    changedAt = String(Date.now());
    render();
    panel.classList.remove('fresh');
    void panel.offsetWidth; // Restarts the animation.
    panel.classList.add('fresh');
  }

  /** Follows the key, so that the panel shows its current value; what was missed is read again. */
  async function follow() {
    while (!signal.aborted) {
      try {
        for await (const answer of watch({ key: encode(key) }, signal)) {
          if (answer.created && !editing) {
            const now = await read(key, signal);
            if (now?.mod_revision !== kv?.mod_revision) happened(now ? { kv: now } : { type: 'DELETE', kv: {} });
          }
          const event = (answer.events || []).pop();
          if (event) happened(event);
        }
      } catch (e) {
        if (signal.aborted || !(/** @type {any} */ (e).status === 0)) throw e;
      }
      await new Promise(resolve => setTimeout(resolve, 2000));
    }
  }

  refresh().then(() => (past ? undefined : follow())).catch(e => kv ? complain(e) : fill(body, problem(e)));
  return panel;
}
