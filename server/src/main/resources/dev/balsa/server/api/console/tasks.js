// @ts-check
/** Reads and changes the keys of a work queue, as QueueStatus and WorkQueues of the Java client do. Its TaskKeys describes them. */
import { call, change } from './api.js';
import { decode, encode, fromText, prefixEnd, prefixRange, toLooseText } from './bytes.js';
import { QUEUE, parseState } from './recipes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{uid: Bytes, state: Record<string, string>}} DeadLetter */
/**
 * @typedef {{name: Bytes, backlog: number, delayed: number, running: number, dead: number, dueMillis: number, unreadable: string,
 *   workers: string[], letters: DeadLetter[]}} WorkQueue dueMillis: for how long the next task to start has been due
 */

const GONE = 'This task is no longer a dead letter.';

/** @param {Bytes} name @param {Bytes} uid */
export const valueKey = (name, uid) => name + QUEUE + 'values/' + uid;

/** @param {Bytes} name @param {Bytes} uid */
const deadKey = (name, uid) => stateKey(name, 'dead/' + uid);

/** @param {Bytes} name @param {Bytes} rest */
const stateKey = (name, rest) => name + QUEUE + 'state/' + rest;

/** @param {string} name an ID or a group */
const escaped = name => fromText(name.replace(/[%/#]/g, encodeURIComponent));

/** @param {number} millis */
const time = millis => String(millis).padStart(15, '0');

/** @param {any} kv */
const stateOf = kv => parseState(toLooseText(decode(kv.value)));

/** @param {Bytes} key @param {object} state */
const put = (key, state) => ({ request_put: { key: encode(key), value: encode(fromText(JSON.stringify(state))) } });

/** @param {Bytes} key */
const remove = key => ({ request_delete_range: { key: encode(key) } });

/** @param {{key: string, range_end?: string}} range */
const absent = range => ({ ...range, target: 'CREATE', create_revision: '0' });

/**
 * Counts at one revision, so the cost does not depend on the number of tasks. A read-only console could not send a transaction.
 *
 * @param {Bytes} name @param {number} letters how many dead letters to read @param {{signal: AbortSignal}} options
 * @returns {Promise<WorkQueue|null>} null if it has neither tasks nor workers
 */
export async function workQueue(name, letters, options) {
  const now = Date.now();
  const below = (/** @type {Bytes} */ rest) => prefixRange(stateKey(name, rest));
  const read = (/** @type {object} */ range) => call('/v3/kv/range', { ...range, serializable: true }, options);
  const values = await read({ ...prefixRange(valueKey(name, '')), count_only: true });
  const states = await Promise.all([
    { ...below('due/later/'), count_only: true },
    { ...below('due/later/'), range_end: encode(prefixEnd(stateKey(name, 'due/later/' + time(now)))), limit: 1 },
    { ...below('due/ready/'), limit: 1 },
    { ...below('running/'), limit: 1 },
    { ...below('dead/'), limit: letters },
    below('workers/'),
  ].map(range => read({ ...range, revision: values.header.revision })));
  /** @type {{count: number, kvs: any[]}[]} */
  const [all, later, due, ready, held, dead, workers] = [values, ...states].map(({ count = 0, kvs = [] }) => ({ count: Number(count), kvs }));
  if (!all.count && !dead.count && !workers.count) return null;
  const delayed = later.count - due.count;
  // Only a worker takes back the tasks of one that has died.
  const running = workers.count && held.count;
  const [oldest] = [...due.kvs, ...ready.kvs, ...(workers.count ? [] : held.kvs)].map(stateOf).sort((a, b) => Number(a.due) - Number(b.due));
  return {
    name, delayed, running,
    backlog: Math.max(0, all.count - delayed - running - dead.count),
    dead: dead.count,
    dueMillis: Math.max(0, now - Number(oldest?.due)) || 0,
    unreadable: oldest?.unreadable ? oldest.uid : '',
    workers: workers.kvs.map(kv => toLooseText(decode(kv.value))).sort(),
    letters: dead.kvs.map(kv => ({ uid: decode(kv.key).slice(deadKey(name, '').length), state: stateOf(kv) })),
  };
}

/**
 * Adds a dead letter to its queue again, with all its attempts, and at the end of its group.
 *
 * @param {Bytes} name @param {Bytes} uid
 */
export async function retry(name, uid) {
  const key = encode(deadKey(name, uid));
  const { header, kvs: [dead] = [] } = await call('/v3/kv/range', { key });
  if (!dead) throw new Error(GONE);
  const { uid: stored, id, group } = stateOf(dead);
  if (stored !== uid) throw new Error('The state of this dead letter is damaged, so it can only be deleted.');
  const now = Date.now();
  const due = String(now);
  const stamp = group && BigInt(header.revision).toString(16).padStart(16, '0');
  const task = { uid, id, group, due, stamp };
  const entry = stateKey(name, `due/ready/${time(now)}/${uid}`);
  const ids = id ? [stateKey(name, 'ids/' + escaped(id))] : [];
  const members = group && stateKey(name, `groups/${escaped(group)}/`);
  const enqueue = members
    ? [put(`${members}${stamp}/${uid}`, task),
      { request_txn: { compare: [absent(prefixRange(members))], success: [put(entry, { uid, group, due, marker: 'true' })] } }]
    : [put(entry, task)];
  const { succeeded, responses } = await change('/v3/kv/txn', {
    compare: [{ key, target: 'MOD', mod_revision: dead.mod_revision }, ...ids.map(each => absent({ key: encode(each) }))],
    success: [...ids.map(each => put(each, task)), ...enqueue, remove(deadKey(name, uid))],
    failure: [{ request_range: { key } }],
  });
  if (succeeded) return;
  const unchanged = responses[0].response_range.kvs?.[0].mod_revision === dead.mod_revision;
  throw new Error(unchanged ? 'Another task in the queue has the ID of this one. Retry it when that one is done.' : GONE);
}

/** @param {Bytes} name @param {Bytes} uid */
export async function deleteDeadLetter(name, uid) {
  const { succeeded } = await change('/v3/kv/txn', {
    compare: [{ key: encode(deadKey(name, uid)), target: 'VERSION', result: 'GREATER', version: '0' }],
    success: [remove(deadKey(name, uid)), remove(valueKey(name, uid))],
  });
  if (!succeeded) throw new Error(GONE);
}
