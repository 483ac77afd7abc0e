// @ts-check
/** Adds a member, and shows the command that starts it. */
import { call, change } from './api.js';
import { ask, copy, field, h } from './dom.js';
import { readAbout } from './rights.js';

/** @typedef {import('./cluster.js').Member} Member */
/** @typedef {Record<string, string>} Flags the value of a switch is empty */

/** What a new member can be. */
const KINDS = {
  learner: 'Learner: gets all data first, then a vote when you promote it',
  observer: 'Observer: serves clients as a read replica, without a vote',
  voter: 'Voter: counts for the majority at once',
};

/** @param {string} word */
export const forShell = word => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/**
 * A member binds to addresses, not to names.
 *
 * @param {string} url
 */
const toListen = url => url.replace(/^(https?:\/\/)(?!localhost:|[\d.]+:|\[)[^:/]+/, (_, scheme) => scheme + '0.0.0.0');

/** @param {Flags} flags @param {string} [then] what happens when it runs */
async function showCommand(flags, then) {
  const command = ['balsa', ...Object.entries(flags).map(([name, value]) => `--${name}${value && ' ' + forShell(value)}`)].join(' \\\n  ');
  const files = Object.entries(flags).filter(([name]) => /-(file|command)$/.test(name)).map(([, file]) => file);
  await ask('Start the new member', [
    h('p', null, 'Run this on its machine, with an empty data directory. ', then),
    h('pre', { class: 'value' }, command),
    files.length > 0 && h('p', null, 'It needs these files there: ', files.map((file, i) => [i > 0 && ', ', h('code', null, file)]), '.',
      flags['balsa-join-secret-file'] && ' The secret must be that of the other members.'),
  ], { ok: 'Copy', wide: true, cancel: 'Close', act: () => copy(command, 'Command') });
}

/**
 * @param {string[]} peerURLs @param {string} kind
 * @returns {Promise<{member: Member, members: Member[]}>}
 */
async function announce(peerURLs, kind) {
  const isLearner = kind !== 'voter';
  try {
    return await change(kind === 'observer' ? '/v3/cluster/observer/add' : '/v3/cluster/member/add', { peerURLs, isLearner });
  } catch (e) {
    if (!/already exist/.test(String(e))) throw e;
    // An attempt whose answer was lost may have added it.
    /** @type {{members: Member[]}} */
    const { members } = await call('/v3/cluster/member/list', { linearizable: true });
    const member = members.find(each => !each.name && !!each.isLearner === isLearner && [...each.peerURLs || []].sort().join() === [...peerURLs].sort().join());
    if (!member) throw e;
    return { member, members };
  }
}

export async function addMember() {
  /** @type {{shared_flags?: Flags}} */
  const { shared_flags: shared = {} } = await readAbout();
  if (shared['balsa-join']) {
    await showCommand(shared, 'It joins by itself, and the cluster decides whether it gets a vote.');
    return;
  }
  const flags = await ask('Add a member', [
    h('p', null, 'Announces the member to the cluster. The next step shows the command that starts it.'),
    field('Name', h('input', { name: 'name', required: true, pattern: '[^,=]*[^,=\\s][^,=]*', title: 'A name without , and =', placeholder: 'm4' })),
    field('Peer URL', h('input', { name: 'url', required: true, placeholder: 'http://10.0.0.4:2380' }), 'Its --initial-advertise-peer-urls; separate several by commas'),
    field('Kind', h('select', { name: 'kind' }, Object.entries(KINDS).map(([value, text]) => h('option', { value }, text)))),
  ], {
    ok: 'Add', act: async form => {
      const urls = String(form.get('url')).split(',').map(url => url.trim()).filter(url => url);
      const kind = String(form.get('kind'));
      const name = String(form.get('name')).trim();
      const { member, members } = await announce(urls, kind);
      return {
        name,
        'initial-cluster-state': 'existing',
        'initial-cluster': members.flatMap(each => (each.peerURLs || []).map(url => (each.ID === member.ID ? name : each.name || '') + '=' + url)).join(),
        'initial-advertise-peer-urls': urls.join(),
        'listen-peer-urls': [...new Set(urls.map(toListen))].join(),
        ...(kind === 'observer' && { 'balsa-observer': '' }),
        ...shared,
      };
    },
  });
  if (flags) await showCommand(flags);
}
