// @ts-check
/** The members, their state and what can be done with them, and charts of this one. */
import { call, change, throughBalsactl } from './api.js';
import { ask, button, count, fill, h, icon, refill, size, some, span } from './dom.js';
import { keepFresh } from './fresh.js';
import { addMember } from './newmember.js';
import { plot } from './plot.js';
import { readAbout } from './rights.js';
import { problem } from './trouble.js';
import { compact, defragment, moveLeader, promote, remedy, remove, snapshot } from './maintenance.js';

/**
 * @typedef {{ID: string, name?: string, peerURLs?: string[], clientURLs?: string[], isLearner?: boolean}} Member
 * @typedef {{member: Member, status: any, self: boolean}} Seen status: null if it is unreachable, undefined if that is not known yet
 */

const EVERY = 5000;

/** IDs of observers begin with this, as 64-bit hexadecimal numbers. */
const OBSERVER_MARK = 'a0b5e7';

/** Log entries that a healthy member may lag behind at any moment; shown as 0. */
const USUAL_LAG = 1000;

/** @param {Member[]} members */
const voters = members => members.filter(member => !member.isLearner);

/**
 * How many members of each kind there are, and which failures stop writes. Only voters count for the majority.
 *
 * @param {Seen[]} seen @param {boolean} led whether there is a leader @param {(member: Member) => string} kindOf
 * @param {any} overview the cluster's status, whose word counts once it has arrived
 */
function outlook(seen, led, kindOf, overview) {
  /** @param {Seen} each */
  const reportOn = each => (overview.members || []).find((/** @type {any} */ other) => other.id === each.member.ID);
  /** @param {Seen} each */
  const healthOf = each => reportOn(each)?.health || (each.status === null ? 'unreachable' : 'healthy');
  const kinds = ['voter', 'observer', 'learner'].map(kind => {
    const all = seen.filter(each => kindOf(each.member) === kind).map(healthOf);
    const problems = [...new Set(all)].filter(health => health !== 'healthy').sort()
      .map(health => `${all.filter(each => each === health).length} ${health}`).join(', ');
    return all.length > 0 && some(all.length, kind) + (problems ? ` (${problems})` : '');
  }).filter(Boolean).join(', ');
  const all = voters(seen.map(each => each.member));
  const up = voters(seen.filter(each => (reportOn(each) ? !reportOn(each).lost : each.status !== null)).map(each => each.member));
  const spare = overview.members ? overview.failures_tolerated || 0 : up.length - Math.floor(all.length / 2) - 1;
  const names = new Intl.ListFormat('en', { type: 'disjunction' }).format(up.map(member => member.name || 'the new member'));
  return `${kinds}. ` + (!led ? 'No leader.' : spare > 0 ? `Writes continue if ${some(spare, all.length > up.length ? 'more voter' : 'voter')} ${spare > 1 ? 'fail' : 'fails'}.`
    : spare < 0 ? 'Too few voters can write, so writes wait.' : `If ${names || 'a voter'} fails, writes stop.`);
}

/** @type {import('./app.js').MakePage} */
export default function cluster(_, leaving) {
  const notices = h('div', { class: 'notices' });
  const summary = h('p');
  const members = h('div', { class: 'members' });
  const plots = h('div', { class: 'plots' });
  const store = h('div', { class: 'card store' });

  /**
   * The last status of each member by its ID: null if it did not answer, undefined before the first answer.
   *
   * @type {Map<string, any>}
   */
  const statuses = new Map();
  /** @type {any[]} */
  let alarms = [];
  /** @type {any} */
  let about = {};
  /**
   * The answer of /v3/cluster/status: roles, zones and the automation.
   *
   * @type {any}
   */
  let overview = {};
  let self = '';

  /** @param {Member} member */
  const profileOf = member => (overview.members || []).find((/** @type {any} */ each) => each.id === member.ID) || {};

  /**
   * Any learner that runs with --balsa-observer is one, but only this member tells.
   *
   * @param {Member} member
   */
  const kindOf = member => (!member.isLearner ? 'voter'
    : profileOf(member).role === 'observer' || BigInt(member.ID).toString(16).padStart(16, '0').startsWith(OBSERVER_MARK) || (member.ID === self && about.observer) ? 'observer' : 'learner');

  let readingAlarms = false;

  /** Shows the latest answers; nothing while the member does not answer. */
  let render = () => {};

  /** Without a leader this takes seconds, so nothing waits for it. */
  async function readAlarms() {
    if (readingAlarms) return;
    readingAlarms = true;
    try {
      alarms = (await call('/v3/maintenance/alarm', { action: 'GET' }, { signal: leaving, quiet: true })).alarms || [];
      render();
    } catch {
      // The last ones stay; without a leader the page says so.
    }
    readingAlarms = false;
  }

  /**
   * Shows each answer when it arrives: members that are down take seconds.
   *
   * @param {AbortSignal} signal
   */
  async function look(signal) {
    const options = { signal };
    const [own, listed] = await Promise.all([
      call('/v3/maintenance/status', {}, options),
      call('/v3/cluster/member/list', { linearizable: false }, options),
    ]);
    /** @type {Member[]} */
    const list = listed.members || [];
    self = own.header.member_id;
    statuses.set(self, {
      version: own.version, db_size: own.dbSize || '0', raft_index: own.raftIndex, raft_applied_index: own.raftAppliedIndex,
    });
    render = () => show(own, list.map(member => ({ member, self: member.ID === self, status: statuses.get(member.ID) })));
    render();
    readAlarms();
    await Promise.all([
      readAbout(signal).then(answer => { about = answer; }),
      call('/v3/cluster/status', {}, options).then(answer => { overview = answer; }, e => {
        if (signal.aborted) throw e;
        overview = {}; // the members' own answers then tell their health
      }),
      ...list.filter(member => member.ID !== self).map(async member => {
        statuses.set(member.ID, await call('/balsa/member', { id: member.ID }, options).catch(e => {
          if (/unreachable from this member/.test(e.message)) return null;
          throw e;
        }));
      }),
    ].map(answered => answered.then(() => render())));
  }

  /**
   * Old roles and health would mislead, even with a warning.
   *
   * @param {any} e
   */
  function forget(e) {
    render = () => {};
    statuses.clear();
    overview = {};
    [summary, notices, store].forEach(part => fill(part));
    refill(members, problem(e, again));
  }

  /**
   * A browser does not have the secret, or the credentials of balsactl.
   *
   * @param {Member|undefined} member
   */
  function consoleOf(member) {
    const client = member?.clientURLs?.[0] || '';
    return /^https?:/.test(client) && !throughBalsactl && !about.shared_flags?.['balsa-join-secret-file'] && client + '/console/#/cluster';
  }

  /** @param {any} own @param {Seen[]} seen */
  function show(own, seen) {
    if (leaving.aborted) return;
    seen.sort((a, b) => Number(!!a.member.isLearner) - Number(!!b.member.isLearner) || (a.member.name || '~').localeCompare(b.member.name || '~'));
    const leader = seen.find(each => each.member.ID === own.leader);
    fill(summary, seen.length === 1 ? 'One member. Add two more to survive the loss of one.' : outlook(seen, !!leader, kindOf, overview));
    refill(notices, alarms.map(alarm => remedy(alarm, seen.find(each => each.member.ID === alarm.memberID), again)),
      !leader && h('div', { class: 'note bad' }, icon('alert'), h('p', null, h('b', null, 'No leader. '), 'Writes wait until a majority of the voting members can reach each other. This page shows the last state that this member knows.')),
      overview.other_cluster_id && h('div', { class: 'note bad' }, icon('alert'), h('p', null, h('b', null, 'Two clusters have the same name. '),
        `Cluster ${BigInt(overview.other_cluster_id).toString(16)} answers at --balsa-join, too, so clients may see different data. Stop one of them.`)),
      (overview.notices || []).filter(hasNoRemedy).map(notice),
      (overview.self_managing || overview.waiting_for) && automation());
    const head = Math.max(...seen.map(each => Number(each.status?.raft_index || 0)));
    refill(members, seen.map(each => card(each, each === leader, head, leader, voters(seen.map(other => other.member)).length)));
    refill(store, h('h2', null, 'Storage of this member'), gauge(own),
      h('div', { class: 'bar' },
        button('Compact history', () => compact(own.header.revision), { icon: 'history', kind: 'writes administers' }),
        button('Defragment', () => defragment(own).then(again), { icon: 'cluster', kind: 'writes administers' }),
        button('Take a snapshot', () => snapshot(own), { icon: 'down', kind: 'administers' })));
  }

  /**
   * The alarms in the log have notes with buttons, as long as there is a leader to ask for them.
   *
   * @param {any} each
   */
  const hasNoRemedy = each => !alarms.some(alarm => alarm.alarm === each.kind);

  /** @param {any} each */
  const notice = each => h('div', { class: 'note' + (each.alarm ? ' bad' : '') }, each.alarm && icon('alert'), h('p', null, h('b', null, each.alarm ? 'Alarm: ' : 'Notice: '), each.text));

  /** What a cluster that manages its own membership does, or waits for. */
  function automation() {
    const { self_managing: on, paused, configured_voters: wanted, waiting_for: waiting } = overview;
    const toggle = () => (!paused ? change('/v3/cluster/pause')
      : ask('Resume the automation?', h('p', null, 'It may promote, demote or remove members at once.'), { ok: 'Resume', act: () => change('/v3/cluster/resume') })).finally(again);
    return h('div', { class: 'note automation' + (paused || waiting ? '' : ' good') },
      h('p', null, h('b', null, `Automation is ${!on ? 'not on yet' : paused ? 'paused' : 'on'}. `),
        on && `The cluster should have ${some(wanted, 'voter')}. `, waiting && !paused && `Waiting for ${waiting}.`),
      on && button(paused ? 'Resume…' : 'Pause', toggle, { kind: 'writes administers', title: 'Automatic promotions, demotions and removals' }));
  }

  /** @param {any} own */
  function gauge(own) {
    const used = Number(own.dbSize || 0);
    const quota = Number(own.dbSizeQuota || 0);
    return [
      h('meter', { min: 0, max: quota || used, value: String(used), high: quota * 0.8, optimum: 0, 'aria-label': 'Database size' }),
      h('p', null, h('b', null, size(used)), quota ? [' of ', size(quota), ' quota'] : '', ' · ', size(own.dbSizeInUse || 0), ' in use · revision ', count(own.header.revision)),
    ];
  }

  /**
   * @param {Seen} each @param {boolean} leads @param {number} head the last committed index of any member
   * @param {Seen|undefined} leader @param {number} votes
   */
  function card({ member, status, self }, leads, head, leader, votes) {
    const lag = status ? Math.max(0, head - Number(status.raft_applied_index)) : 0;
    const client = member.clientURLs?.[0];
    const name = member.name || 'not started yet';
    const kind = kindOf(member);
    const role = leads ? 'leader' : kind === 'voter' ? 'follower' : kind;
    const zone = status?.zone || (self && about.zone) || profileOf(member).zone;
    const { health = 'healthy', health_detail: detail, lost, leader_priority: priority = 1 } = profileOf(member);
    const troubled = health !== 'healthy' && (health !== 'unreachable' || status !== null);
    return h('article', { class: 'card member ' + (status === null ? 'lost' : '') },
      h('header', null, h('h2', null, name), status === undefined ? h('span', { class: 'role' }, 'connecting…') : status ? h('span', { class: 'role ' + role }, role)
        : [h('span', { class: 'role gone' }, 'unreachable'), member.isLearner && h('span', { class: 'role' }, kind)],
        troubled && h('span', { class: 'role health ' + (lost ? 'gone' : 'warn') }, health), self && h('span', { class: 'pill' }, 'this member')),
      h('dl', null,
        detail && [h('dt', null, 'Problem'), h('dd', null, detail)],
        h('dt', null, 'Client URL'), h('dd', null, consoleOf(member) ? h('a', { href: consoleOf(member), rel: 'noreferrer', title: 'Open its console' }, client) : client || '—'),
        h('dt', null, 'Peer URL'), h('dd', null, (member.peerURLs || []).join(', ')),
        zone && [h('dt', null, 'Zone'), h('dd', null, zone)],
        priority !== 1 && [h('dt', null, 'Leader priority'), h('dd', null, String(priority))],
        profileOf(member).ephemeral && [h('dt', null, 'Data'), h('dd', null, 'temporary')],
        status && [
          self && about.version && [h('dt', null, 'Balsa'), h('dd', null, about.version)],
          h('dt', null, 'etcd API'), h('dd', null, status.version),
          h('dt', null, 'Database'), h('dd', null, Number(status.db_size) ? size(status.db_size) : '—'),
          h('dt', null, 'Lag'), h('dd', null, !Number(status.raft_index) ? '—' : lag > USUAL_LAG ? h('b', { class: 'wrong' }, count(lag) + ' entries') : '0'),
        ],
        h('dt', null, 'ID'), h('dd', null, h('code', null, BigInt(member.ID).toString(16)))),
      leader && h('div', { class: 'bar' },
        member.isLearner && button('Promote', () => promote(member).then(again), { kind: 'writes administers', title: 'Give this ' + kind + ' a vote' }),
        !leads && !member.isLearner && status && button('Transfer leadership', () => moveLeader(member, leader, consoleOf(leader.member)).then(again), { kind: 'writes administers', title: 'Make ' + name + ' the leader' }),
        (member.isLearner || votes > 1) && button('Remove…', () => remove(member, status !== null, !!self).then(again), { kind: 'danger writes administers' })));
  }

  /** @param {AbortSignal} signal */
  async function draw(signal) {
    const { series, interval_ms: interval } = await call('/balsa/figures', {}, { signal, quiet: true });
    const times = series.time_ms || [];
    if (times.length < 2) {
      fill(plots, h('p', { class: 'nothing' }, 'The charts begin a few seconds after the member has started.'));
      return;
    }
    /** @param {string} name @param {string} of */
    const line = (name, of) => ({ name, values: series[of] });
    /** @param {number} value */
    const rate = value => (value >= 1000 ? (value / 1000).toFixed(1) + 'k' : value >= 10 || value === 0 ? value.toFixed(0) : value.toFixed(1)) + '/s';
    /** @param {number} value */
    const millis = value => (value >= 1000 ? (value / 1000).toFixed(1) + ' s' : value >= 10 || value === 0 ? value.toFixed(0) + ' ms' : value.toFixed(2) + ' ms');
    const backlog = series.pending_requests.map((/** @type {number} */ each, /** @type {number} */ i) => each + series.unapplied_entries[i]);
    fill(plots,
      plot('Requests', times, [line('writes', 'writes_per_second'), line('reads', 'reads_per_second')], rate),
      plot('Write latency', times, [line('mean', 'write_mean_ms'), line('p99', 'write_p99_ms')], millis),
      plot('Read latency', times, [line('mean', 'read_mean_ms'), line('p99', 'read_p99_ms')], millis),
      plot('Disk sync latency', times, [line('mean', 'sync_mean_ms'), line('p99', 'sync_p99_ms')], millis),
      plot('Backlog', times, [{ name: 'pending requests and entries', values: backlog }], count),
      plot('Watch events', times, [line('sent', 'events_per_second')], rate));
    since.textContent = 'This member, last ' + span((times.length * interval) / 1000);
  }

  const since = h('p', { class: 'faint' });
  const refresh = keepFresh(leaving, EVERY, look, forget);
  const again = () => refresh();
  keepFresh(leaving, EVERY, draw);
  return {
    element: h('div', { class: 'page' },
      h('header', null, h('h1', null, 'Cluster'), summary, button('Add a member', () => addMember().then(again), { icon: 'plus', kind: 'writes administers' })),
      notices, members, store, h('header', null, h('h2', null, 'Charts'), since), plots),
  };
}
