// @ts-check
/** Scheduled jobs, work queues and partition groups of the Java client: how they fare, and what an operator can ask of a job. */
import { change } from './api.js';
import { encode, fromField, prefixRange } from './bytes.js';
import { ask, button, fill, h, icon, keyText, notify, refill, some, span, stamp, when } from './dom.js';
import { keepFresh } from './fresh.js';
import { queueList } from './queues.js';
import { ofKey, ofPrefix } from './ranges.js';
import { JOB, group, job, names } from './recipes.js';
import { mayRead, mayWrite, offer } from './rights.js';
import { problem } from './trouble.js';

/** @typedef {import('./recipes.js').Job} Job */

const PAGE = 100;
const AT_ONCE = 50;
const REFRESH_MILLIS = 4000;

/** The search for new jobs, groups and queues scans all keys, so the next one waits this many times as long as it took. */
const SEARCH_PAUSE = 20;
const MAX_SEARCH_PAUSE_MILLIS = 60000;

/** A job is always a little late while its leader records the run. */
const LATE_MILLIS = 2000;

/** @type {Record<string, string>} */
const LOOKS = { failing: 'gone', 'no instance': 'gone', 'damaged record': 'gone', paused: 'warn', running: 'observer' };

/** @param {Job} each */
const isTroubled = each => LOOKS[each.state] === 'gone' || each.late > LATE_MILLIS;

/**
 * As in "0–3, 7".
 *
 * @param {number[]} numbers
 */
const ranges = numbers => [...numbers].sort((a, b) => a - b).map((number, i, all) => {
  const follows = all[i - 1] === number - 1;
  return follows ? (all[i + 1] === number + 1 ? '' : '–' + number) : (i ? ', ' : '') + number;
}).join('');

/** @param {number} millis */
function upcoming(millis) {
  const seconds = (millis - Date.now()) / 1000;
  const text = stamp(new Date(millis));
  return h('time', { title: text }, seconds < 1 ? 'now' : seconds < 7200 ? 'in ' + span(seconds) : text);
}

/** @template T @param {string[]} all @param {(name: string) => Promise<T|null>} read @returns {Promise<T[]>} */
export async function readAll(all, read) {
  const found = [];
  for (let at = 0; at < all.length; at += AT_ONCE) found.push(...await Promise.all(all.slice(at, at + AT_ONCE).map(read)));
  return found.flatMap(each => (each ? [each] : []));
}

/** @type {import('./app.js').MakePage} */
export default function jobs(_, leaving) {
  const summary = h('p');
  const prefix = h('input', { type: 'search', placeholder: 'Names that begin with…', 'aria-label': 'Prefix of the names', onchange: () => begin() });
  const trouble = h('div');
  const jobList = h('div', { class: 'card scroll jobs' });
  const more = h('div');
  const groupList = h('div', { class: 'members' });
  const workQueues = queueList(() => again());
  /** @type {Awaited<ReturnType<typeof names>>} */
  let known = { jobs: [], groups: [], queues: [] };
  /** Troubled jobs come first, but a row keeps its place until the next search: the pointer may be on its button. */
  const order = new Set(/** @type {string[]} */ ([]));
  let searched = 0;
  let nextSearch = 0;
  let shown = PAGE;

  /** @param {AbortSignal} signal */
  async function load(signal) {
    const options = { signal };
    const begun = Date.now();
    if (begun >= nextSearch) {
      known = await names(fromField(prefix.value), options);
      searched = Date.now();
      nextSearch = searched + Math.min(MAX_SEARCH_PAUSE_MILLIS, SEARCH_PAUSE * (searched - begun));
    }
    const [allJobs, groups, queues] = await Promise.all([readAll(known.jobs, name => job(name, options)), readAll(known.groups, name => group(name, options)),
      readAll(known.queues, name => workQueues.read(name, options))]);
    const troubled = allJobs.filter(isTroubled);
    [...troubled, ...allJobs].forEach(each => order.add(each.name));
    const byName = new Map(allJobs.map(each => [each.name, each]));
    const listed = [...order].flatMap(name => byName.get(name) || []).slice(0, shown);
    fill(trouble);
    fill(summary, `${some(allJobs.length, 'job')}, ${some(groups.length, 'partition group')} and ${some(queues.length, 'work queue')}`,
      !mayRead(ofPrefix('')) && ' among the keys that you may read', '.',
      !!troubled.length && ` Late or failing: ${troubled.length}.`, searched < begun && [' Searched for new ones ', when(searched), '.']);
    refill(jobList, !!listed.length && h('table', { class: 'stacked' },
      h('thead', null, h('tr', null, ['Job', 'State', 'Leader', 'Last success', 'Next', 'Late', ''].map(title => h('th', null, title)))), listed.map(rows)));
    refill(more, allJobs.length > shown && button('Show more', () => {
      shown += PAGE;
      return again();
    }, { kind: 'more' }));
    workQueues.show(queues);
    refill(groupList, groups.map(card), !allJobs.length && !groups.length && !queues.length && h('div', { class: 'nothing' }, icon('jobs'),
      h('h3', null, 'No jobs, partition groups or work queues'), h('p', null, 'Those of Java applications appear here. ', h('code', null, '@BalsaScheduled'))));
  }

  /**
   * A request for a job that has been deleted would wait for the next job of that name.
   *
   * @param {Job} each @param {string} request @param {string} value
   */
  async function put(each, request, value = '') {
    const { succeeded } = await change('/v3/kv/txn', {
      compare: [{ key: encode(each.name + JOB + 'record'), target: 'VERSION', result: 'GREATER', version: '0' }],
      success: [{ request_put: { key: encode(each.name + JOB + request), value: encode(value) } }],
    });
    if (!succeeded) throw new Error('This job no longer exists.');
  }

  /** @param {Job} each @param {string} title @param {string} ok @param {string} effect @param {() => Promise<any>} act */
  async function confirm(each, title, ok, effect, act) {
    if (await ask(title, [h('p', null, keyText(each.name)), h('p', null, effect)], { ok, act })) {
      notify('Requested');
      await again();
    }
  }

  /** @param {Job} each */
  async function remove(each) {
    const act = async () => {
      const { succeeded } = await change('/v3/kv/txn', {
        compare: [{ ...prefixRange(each.name + JOB + 'leader/'), target: 'LEASE', lease: '0' }],
        success: [{ request_delete_range: prefixRange(each.name + JOB) }],
      });
      if (!succeeded) throw new Error('A live instance has this job. Remove it from the application first.');
    };
    const effect = 'Use this for a job that was renamed or removed. If an instance starts it again, it begins as a new job, without missed times.';
    if (await ask('Delete this job?', [h('p', null, keyText(each.name)), h('p', null, effect)], { ok: 'Delete', danger: true, act })) await again();
  }

  /** @param {Job} each @param {string} request @param {HTMLElement} control */
  const ifWritable = (each, request, control) => offer(control, () => mayWrite(ofKey(each.name + JOB + request)));

  /** @param {Job} each */
  const actions = each => [
    !each.leader && offer(button('Delete…', () => remove(each), { kind: 'danger writes' }), () => mayWrite(ofPrefix(each.name + JOB))),
    ifWritable(each, 'run', button('Run now…', () => confirm(each, 'Run this job now?', 'Run', 'It runs for the time that is due or failing, or else once in addition to its schedule.',
      () => put(each, 'run')), { kind: 'writes' })),
    each.skippable && each.state !== 'waiting' && ifWritable(each, 'skip', button('Skip…', () => confirm(each, 'Skip the due time?', 'Skip', 'The run that is due or failing is given up for good, so that later ones can run.',
      () => put(each, 'skip', Date.parse(each.due) <= Date.now() || each.attempts ? each.due : '')), { kind: 'danger writes' })),
    ifWritable(each, 'paused', each.paused
      ? button('Resume…', () => confirm(each, 'Resume this job?', 'Resume', 'It may run at once, for a time that it has missed.',
        () => change('/v3/kv/deleterange', { key: encode(each.name + JOB + 'paused') })), { kind: 'writes' })
      : button('Pause', () => put(each, 'paused').finally(again), { kind: 'writes' })),
  ];

  /** @param {Job} each */
  function rows(each) {
    const none = () => h('span', { class: 'faint' }, '–');
    const notes = [
      each.error && h('div', { class: each.error.time <= each.success ? 'faint' : 'error' }, 'Last error ', when(each.error.time),
        each.error.instance && ' on ' + each.error.instance, ': ', h('code', null, each.error.message)),
      each.requested && h('div', { class: 'faint' }, 'A request waits for the leader.'),
      each.tooOld && h('div', { class: 'error' }, 'An instance runs a release that is too old, so the others do not run this job. Stop all instances and upgrade them together.'),
    ].filter(Boolean);
    // The due time is part of the markup, so that a refresh replaces buttons that would act on an earlier one.
    return h('tbody', { 'data-due': each.due },
      h('tr', null,
        h('td', null, keyText(each.name)),
        h('td', null, h('span', { class: 'role ' + (LOOKS[each.state] || '') }, each.state), !!each.attempts && h('small', null, ' attempt ' + each.attempts)),
        h('td', { 'data-label': 'Leader' }, each.leader || none()),
        h('td', { 'data-label': 'Last success' }, when(each.success) || none()),
        h('td', { 'data-label': 'Next' }, each.next ? upcoming(each.next) : none()),
        h('td', { class: 'error', 'data-label': 'Late' }, each.late > LATE_MILLIS ? span(each.late / 1000) : none()),
        h('td', null, actions(each))),
      !!notes.length && h('tr', { class: 'notes' }, h('td', { colspan: 7 }, notes)));
  }

  /** @param {import('./recipes.js').Group} each */
  const card = each => h('article', { class: 'card member owners' },
    h('header', null, h('h2', null, keyText(each.name)), h('span', { class: 'role' }, some(each.partitions, 'partition'))),
    !!each.idle.length && h('p', { class: 'note bad' }, 'Running nowhere: ' + ranges(each.idle)),
    h('dl', null, each.instances.map(instance => [h('dt', null, instance.name),
      h('dd', null, ranges(instance.owned) || 'none', !!instance.failing.length && h('span', { class: 'error' }, ' · fails on ' + ranges(instance.failing)))])));

  /** @type {(anew?: boolean) => Promise<void>} */
  const again = keepFresh(leaving, REFRESH_MILLIS, load, (e, loaded) => {
    if (loaded) return;
    [summary, jobList, more, workQueues.element, groupList].forEach(part => fill(part));
    refill(trouble, problem(e, begin));
  });

  function begin() {
    nextSearch = 0;
    order.clear();
    return again(true);
  }

  return { element: h('div', { class: 'page' }, h('header', null, h('h1', null, 'Jobs, queues and partitions'), summary, prefix), trouble, jobList, more, workQueues.element, groupList) };
}
