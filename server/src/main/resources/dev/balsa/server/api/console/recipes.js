// @ts-check
/** Finds scheduled jobs, partition groups and work queues. Reads the keys of jobs and groups, as JobStatus and GroupStatus of the Java client do. */
import { call } from './api.js';
import { decode, prefixEnd, prefixRange, toLooseText } from './bytes.js';
import { inside, ofPrefix } from './ranges.js';
import { search } from './search.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {import('./ranges.js').Range} Range */
/** @typedef {{signal: AbortSignal}} Options */
/** @typedef {{time: number, instance: string, message: string}} Failure */
/**
 * Times are in milliseconds, and NaN if there is none.
 *
 * @typedef {{name: Bytes, state: string, paused: boolean, leader: string, tooOld: boolean, due: string, attempts: number, next: number,
 *   late: number, success: number, error: Failure|null, skippable: boolean, requested: boolean}} Job
 * @typedef {{name: string, owned: number[], failing: number[]}} Instance
 * @typedef {{name: Bytes, partitions: number, instances: Instance[], idle: number[]}} Group
 */

export const JOB = '/#job/';
export const GROUP = '/#group/';
export const QUEUE = '/#queue/';

/** The server scans so many keys in less time than another request takes. */
const FEW_KEYS = 1000;

/**
 * The branches that end in an infix. The server scans the keys outside them.
 *
 * @param {string} infix @param {Range} range @param {Options} options
 */
async function branches(infix, range, options) {
  const found = [];
  for await (const entry of search(infix, range, { limit: 1000 }, options.signal)) {
    const prefix = decode(entry.prefix);
    if (prefix.endsWith(infix)) found.push({ name: prefix.slice(0, -infix.length), prefix, keys: Number(entry.keys) });
  }
  return found;
}

/**
 * The names of the jobs, groups and queues below a prefix. The server scans the keys, so this is not for every refresh.
 *
 * @param {Bytes} prefix @param {Options} options
 * @returns {Promise<{jobs: Bytes[], groups: Bytes[], queues: Bytes[]}>}
 */
export async function names(prefix, options) {
  const all = ofPrefix(prefix);
  const queues = await branches(QUEUE, all, options);
  // A queue may have millions of keys, so the other searches go around the long ones.
  const long = queues.filter(each => each.keys > FEW_KEYS).map(each => each.prefix);
  const gaps = inside([all.key, ...long.map(prefixEnd)].map((key, i) => ({ key, end: long[i] ?? all.end })), all);
  const [jobs, groups] = await Promise.all([JOB, GROUP].map(async infix => {
    const found = await Promise.all(gaps.map(gap => branches(infix, gap, options).catch(e => (e.isDenied ? [] : Promise.reject(e)))));
    return found.flat().map(each => each.name);
  }));
  return { jobs, groups, queues: queues.map(each => each.name) };
}

/**
 * The keys below a prefix, each with the rest of its name, its value as text, and its lease in hexadecimal.
 *
 * @param {Bytes} prefix @param {Options} options
 * @returns {Promise<{rest: string, text: string, lease: string, created: number, changed: string}[]>}
 */
async function read(prefix, options) {
  const { kvs = [] } = await call('/v3/kv/range', { ...prefixRange(prefix), serializable: true }, options);
  return kvs.map((/** @type {any} */ kv) => ({
    rest: toLooseText(decode(kv.key).slice(prefix.length)),
    text: toLooseText(decode(kv.value)),
    lease: BigInt.asUintN(64, BigInt(kv.lease || 0)).toString(16),
    created: Number(kv.create_revision),
    changed: kv.mod_revision,
  }));
}

/** @param {string|undefined} text @returns {Record<string, string>} */
export function parseState(text) {
  try {
    return { ...JSON.parse(text || '{}') };
  } catch {
    return {}; // The job's leader ignores a damaged state, too.
  }
}

/** @param {Bytes} name @param {Options} options @returns {Promise<Job|null>} null if it has no record */
export async function job(name, options) {
  const keys = await read(name + JOB, options);
  const key = (/** @type {string} */ rest) => keys.find(each => each.rest === rest);
  const record = key('record');
  if (!record) return null;
  const [, due = '', tries = '0'] = /^after=\S+ due=(\S+) attempts=(\d+)/.exec(record.text) || [];
  const attempts = Number(tries);
  const noted = parseState(key('state')?.text);
  // An older client changes the record alone.
  const current = key('state')?.changed === record.changed ? noted : {};
  const queue = keys.filter(each => each.lease !== '0' && each.rest.startsWith('leader/' + each.lease)).sort((a, b) => a.created - b.created);
  const running = queue[0]?.changed === record.changed && !current.retryAt;
  const paused = !!key('paused');
  const state = !due ? 'damaged record' : running ? 'running' : paused ? 'paused' : !queue.length ? (key('disabled') ? 'disabled' : 'no instance')
    : attempts || current.failingSince ? 'failing' : 'waiting';
  const suspended = paused || state === 'disabled';
  const since = Date.parse(current.failingSince || (running && attempts === 1 && current.then) || due);
  return {
    name, state, paused, due, attempts,
    leader: queue.length ? queue[0].text || 'lease ' + queue[0].lease : '',
    tooOld: queue.some(each => !each.text),
    next: suspended ? NaN : Date.parse(running ? current.then : current.retryAt || due),
    late: suspended || !(since < Date.now()) ? 0 : Date.now() - since,
    success: Date.parse(noted.successAt),
    error: noted.errorAt ? { time: Date.parse(noted.errorAt), instance: noted.errorInstance, message: noted.error } : null,
    skippable: attempts > 0 || Date.parse(due) <= Date.now() || !!current.failingSince,
    requested: !!(key('run') || key('skip')),
  };
}

/** @param {Bytes} name @param {Options} options @returns {Promise<Group|null>} null if it has no live instance */
export async function group(name, options) {
  const keys = (await read(name + GROUP, options)).filter(each => each.lease !== '0' && each.rest.endsWith('/' + each.lease) && /^\d{1,5}$/.test(each.text));
  /** @type {Map<string, Instance>} */
  const byLease = new Map();
  for (const { rest, lease } of keys) {
    const instance = byLease.get(lease) || { name: 'lease ' + lease, owned: [], failing: [] };
    byLease.set(lease, instance);
    const [, owned, failing, named] = /^(?:(\d+)|failed\/(\d+)|names\/(.+))\/\w+$/s.exec(rest) || [];
    if (owned) instance.owned.push(Number(owned));
    if (failing) instance.failing.push(Number(failing));
    if (named) instance.name = named;
  }
  if (!keys.length) return null;
  const partitions = Number(keys[0].text);
  const instances = [...byLease.values()].sort((a, b) => a.name.localeCompare(b.name));
  const running = new Set(instances.flatMap(each => each.owned.filter(number => !each.failing.includes(number))));
  return { name, partitions, instances, idle: [...Array(partitions).keys()].filter(number => !running.has(number)) };
}
