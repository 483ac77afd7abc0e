// @ts-check
/** Operations on members. Each explains its effect before it starts. */
import { call, change, stream } from './api.js';
import { decode, toArray } from './bytes.js';
import { ask, button, count, field, h, icon, save, size, some, notify } from './dom.js';
import { forShell } from './newmember.js';

/** @typedef {import('./cluster.js').Member} Member */

/**
 * What an alarm means, and how to resolve it.
 *
 * @param {any} alarm
 * @param {import('./cluster.js').Seen|undefined} seen
 * @param {() => any} again
 */
export function remedy(alarm, seen, again) {
  const name = seen?.member.name || BigInt(alarm.memberID || 0).toString(16);
  const disarm = button('Clear the alarm', async () => {
    await change('/v3/maintenance/alarm', { action: 'DEACTIVATE', memberID: alarm.memberID, alarm: alarm.alarm });
    notify('Alarm cleared');
    await again();
  }, { kind: 'writes administers' });
  if (alarm.alarm === 'NOSPACE') {
    return h('div', { class: 'note bad' }, h('h2', null, icon('cluster'), name, ' has no space left'),
      h('p', null, 'Its database has reached the quota. All members refuse writes until the alarm is cleared; reads and deletes still work.'),
      h('ol', null, h('li', null, 'Delete keys that are no longer needed, or raise --quota-backend-bytes on all members.'),
        h('li', null, 'Compact the history: old versions usually take most of the space.'), h('li', null, 'Defragment each member, one after the other.'), h('li', null, disarm)));
  }
  return h('div', { class: 'note bad' }, h('h2', null, icon('cluster'), name, ' has diverged from the other members'),
    h('p', null, 'A hash comparison has found a difference, so writes have stopped. Stop this member and rebuild it from the others: ', h('code', null, 'balsactl member rebuild'), '. Then clear the alarm.'), disarm);
}

/** @param {Member} member */
export async function promote(member) {
  const { self_managing: automated, configured_voters: voters, paused } = await call('/v3/cluster/status');
  const done = await ask(`Promote ${member.name || 'this learner'}?`, [
    h('p', null, 'It becomes a voting member and counts for the majority that every write needs. The server refuses this while it still lags behind. If it replaces a lost member, remove that one, too.'),
    automated && h('p', { class: 'note' }, `The cluster should have ${some(voters, 'voter')}. If it then has more, the automation makes one of them an observer${paused ? ' when you resume it' : ''}. To keep them all, run balsactl cluster set-voters instead.`),
  ],
  { ok: 'Promote', act: () => change('/v3/cluster/member/promote', { ID: member.ID }) });
  if (done) notify('Promoted');
}

/** @param {Member} member @param {import('./cluster.js').Seen} leader @param {string|false} leaderConsole its address, if a browser can open it */
export async function moveLeader(member, leader, leaderConsole) {
  if (!leader.self) {
    // The variable, because balsactl refuses the flag if the variable is set, too.
    const url = leader.member.clientURLs?.[0];
    await ask('Only the leader can transfer leadership', h('p', null, !url ? 'It has no client URL.' : [
      leaderConsole ? [h('a', { href: leaderConsole, rel: 'noreferrer' }, 'Open its console'), ', or run '] : 'Run ',
      h('code', null, `ETCDCTL_ENDPOINTS=${forShell(url)} balsactl move-leader ${BigInt(member.ID).toString(16)}`), ', with the flags for your secret, certificate or user.',
    ]), { ok: 'Close', cancel: false, act: () => true });
    return;
  }
  const done = await ask(`Transfer leadership to ${member.name}?`, [
    h('p', null, 'Writes pause for a few milliseconds and continue through the new leader. No data is lost.'),
  ], { ok: 'Transfer', act: () => change('/v3/maintenance/transfer-leadership', { targetID: member.ID }) });
  if (done) notify(member.name + ' is the leader');
}

/** @param {Member} member @param {boolean} runs @param {boolean} self */
export async function remove(member, runs, self) {
  const name = member.name || BigInt(member.ID).toString(16);
  const done = await ask(`Remove ${name} from the cluster?`, [
    h('p', null, runs ? 'It stops, and its data cannot join the cluster again.' : 'It is unreachable. If it comes back later, do not remove it: it catches up by itself.',
      ' The other members continue without it.'),
    self && h('p', { class: 'note' }, 'This page is served by this member and stops working.'),
    field(`Type ${name} to confirm`, h('input', { name: 'name', required: true, autocomplete: 'off', placeholder: name })),
  ], {
    ok: 'Remove', danger: true, act: form => {
      if (String(form.get('name')).trim() !== name) throw new Error(`Type ${name} to confirm.`);
      return change('/v3/cluster/member/remove', { ID: member.ID });
    },
  });
  if (done) notify(name + ' removed');
}

/** @param {string} revision */
export async function compact(revision) {
  const done = await ask('Compact the history?', [
    h('p', null, 'Removes old versions up to this revision, on all members: they can no longer be viewed or restored. Current values stay.'),
    field('Up to revision', h('input', { name: 'revision', inputmode: 'numeric', autocomplete: 'off', required: true, value: revision }), 'The member was at ' + count(revision) + ' a moment ago'),
  ], {
    ok: 'Compact', danger: true, act: form => {
      const typed = String(form.get('revision')).replace(/\s/g, '');
      if (!/^[1-9]\d*$/.test(typed)) throw new Error('Enter a revision.');
      return change('/v3/kv/compaction', { revision: typed, physical: true });
    },
  });
  if (done) notify('Compacted');
}

/** @param {any} own */
export async function defragment(own) {
  const idle = Number(own.dbSize || 0) - Number(own.dbSizeInUse || 0);
  const done = await ask('Defragment this member?', h('p', null,
    'Returns unused space to the disk, about ', size(Math.max(0, idle)), '. Reads and writes continue; the other members are not affected.'),
  { ok: 'Defragment', act: () => change('/v3/maintenance/defragment') });
  if (done) notify('Defragmented');
}

/** A snapshot's last message is its SHA-256. Behind a proxy, a broken stream can look like one that has ended. */
const CHECKSUM_BYTES = 32;

/**
 * Returns when the member has every acknowledged write.
 * @param {AbortSignal} signal
 */
async function catchUp(signal) {
  try {
    await call('/v3/kv/range', { key: 'AA==', count_only: true }, { signal });
  } catch (e) {
    throw new Error('Nothing was saved, because the data of this member may be old: ' + /** @type {any} */ (e)?.message, { cause: e });
  }
}

/** @param {any} own */
export async function snapshot(own) {
  const progress = h('progress', { max: '1', value: '0', hidden: true });
  const done = await ask('Take a snapshot?', [
    h('p', null, 'Saves all data of the cluster to one file, about ', size(own.dbSizeInUse || own.dbSize || 0), ', including users and password hashes. Restore it with ',
      h('code', null, 'balsautl snapshot restore'), ' or ', h('code', null, 'etcdutl'), '.'),
    h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'lastCopy' }), 'Also without a quorum; the data may then be old'),
    progress,
  ], {
    ok: 'Download', stops: true, act: async (form, closed) => {
      if (!form.has('lastCopy')) await catchUp(closed);
      progress.hidden = false;
      /** @type {Uint8Array[]} */
      const parts = [];
      let got = 0;
      let complete = false;
      for await (const part of stream('/v3/maintenance/snapshot', {}, closed)) {
        const bytes = toArray(decode(part.blob));
        parts.push(bytes);
        got += bytes.length;
        progress.value = got / (got + Number(part.remaining_bytes || 0));
        complete = !part.remaining_bytes && bytes.length === CHECKSUM_BYTES;
      }
      if (!complete) throw new Error('The snapshot ended early. Nothing was saved.');
      save('balsa-' + new Date().toISOString().slice(0, 19).replace(/\D/g, '') + '.db', parts, 'application/octet-stream');
    },
  });
  if (done) notify('Saved');
}
