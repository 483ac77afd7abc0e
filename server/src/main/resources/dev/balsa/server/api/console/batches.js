// @ts-check
/** Writes or deletes any number of keys in transactions that the server accepts, and records the outcome for each key. */
import { call, CallError } from './api.js';
import { encode } from './bytes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{key: Bytes, value: Bytes, lease?: string}} Pair lease: its ID as the gateway writes it */
/**
 * Keys to write, and how far that has come.
 *
 * @typedef {{pairs: Pair[], keep: boolean, outcomes: Map<Bytes, string>, interruption?: string, begun?: string, deleteUpTo?: string}} Transfer
 *   keep: whether existing keys stay as they are; outcomes: one of the constants, or the server's reason to refuse the key;
 *   interruption: why the last run ended early; begun: a revision from before the first write;
 *   deleteUpTo: deletes the keys instead, and keeps those that were written after this revision
 */
/** @typedef {Pair & {expires?: boolean}} Write expires: whether the stored key is known to have a lease */

export const WRITTEN = 'written';
export const KEPT = 'kept';
export const LEASE_GONE = 'lease is gone';
export const UNKNOWN = 'unknown';
export const PENDING = 'not written';

/** These fit the server's default limits; a server that refuses them gets smaller batches. */
const MAX_KEYS = 100;
const MAX_BYTES = 400000;

const MAX_RETRIES = 8;

export const TOO_MANY = /too many operations/;
export const TOO_LARGE = /too large|larger than max/i;
const NO_LEASE = /requested lease not found/;

/** @param {Transfer} transfer @param {Pair} pair */
export const outcomeOf = (transfer, pair) => transfer.outcomes.get(pair.key) || PENDING;

/** @param {Transfer} transfer */
export const unfinished = transfer => transfer.pairs.filter(pair => [PENDING, UNKNOWN].includes(outcomeOf(transfer, pair)));

/** @param {Pair} pair the key is sent twice */
const sizeOf = pair => 2 * pair.key.length + pair.value.length;

/** @returns {Promise<Set<string>|null>} null if the user may not list the leases */
async function existingLeases() {
  try {
    const { leases = [] } = await call('/v3/lease/leases');
    return new Set(leases.map((/** @type {any} */ lease) => lease.ID));
  } catch (e) {
    if (e instanceof CallError && e.isDenied) return null;
    throw e;
  }
}

/**
 * The transaction for one key. A put without a lease would make an expiring key permanent, so it
 * first expects a key without a lease, and is repeated with "ignore_lease" if there is one.
 *
 * @param {Write} write @param {boolean} keep @param {boolean} gone whether its lease no longer exists
 */
function transaction({ key: bytes, value, lease, expires }, keep, gone) {
  const key = encode(bytes);
  const compare = keep ? [{ key, target: 'VERSION', result: 'EQUAL', version: '0' }]
    : lease ? [] : [{ key, target: 'LEASE', result: expires ? 'NOT_EQUAL' : 'EQUAL', lease: '0' }];
  return { compare,
    success: gone ? [] : [{ request_put: { key, value: encode(value), lease, ignore_lease: expires } }],
    failure: keep ? [{ request_range: { key, keys_only: true } }] : [] };
}

/**
 * The transaction that deletes ranges, unless one of their keys was written after a revision.
 *
 * @param {{key: string}[]} ranges as the gateway takes them @param {string} revision
 */
export const deletion = (ranges, revision) => ({
  compare: ranges.map(range => ({ ...range, target: 'MOD', result: 'LESS', mod_revision: String(BigInt(revision) + 1n) })),
  success: ranges.map(range => ({ request_delete_range: range })),
});

/** @param {object[]} transactions @returns {Promise<any[]>} the answer to each */
async function commit(transactions) {
  // Nesting needs room in --max-txn-ops, which may be 1.
  const nested = transactions.length > 1;
  const request = nested ? { success: transactions.map(each => ({ request_txn: each })) } : transactions[0];
  for (let retries = 0; ; retries++) {
    try {
      const answer = await call('/v3/kv/txn', request);
      return nested ? answer.responses.map((/** @type {any} */ each) => each.response_txn || {}) : [answer];
    } catch (e) {
      if (retries === MAX_RETRIES || !/too many requests/.test(String(e))) throw e;
      await new Promise(resolve => setTimeout(resolve, 50 * 2 ** retries));
    }
  }
}

/** @param {Pair} pair */
async function isStored({ key, value }) {
  const { kvs = [] } = await call('/v3/kv/range', { key: encode(key) });
  return kvs.length > 0 && (kvs[0].value || '') === encode(value);
}

/**
 * Writes the keys that have no final outcome yet. A key that the server refuses does not hold up
 * the others; any other error ends the run, and is recorded instead of thrown.
 *
 * @param {Transfer} transfer
 * @param {AbortSignal} stop ends the run after the current transaction
 * @param {() => void} progressed
 */
export async function writeAll(transfer, stop, progressed) {
  const { keep, outcomes, deleteUpTo } = transfer;
  /** @type {Write[]} the next one is last */
  const queue = unfinished(transfer).reverse();
  /** @type {Set<string|undefined>} leases that have ended during the run */
  const ended = new Set();
  /** @type {Set<string>|null} */
  let leases = null;
  let maxKeys = MAX_KEYS;
  let maxBytes = MAX_BYTES;
  /** Falls below maxKeys while a refused key is being narrowed down. */
  let keys = maxKeys;

  /** @param {Write} write */
  const isGone = ({ lease }) => !!lease && (ended.has(lease) || leases?.has(lease) === false);

  /**
   * A key that exists may stem from an attempt whose answer was lost, even one that the browser has repeated by itself.
   *
   * @param {any} answer
   */
  const isNew = answer => BigInt(answer.responses?.[0].response_range?.kvs?.[0].create_revision || 0) > BigInt(transfer.begun || 0);

  function nextBatch() {
    let count = 1;
    let bytes = sizeOf(queue[queue.length - 1]);
    while (count < Math.min(keys, queue.length) && (bytes += sizeOf(queue[queue.length - 1 - count])) <= maxBytes) count++;
    return queue.splice(-count).reverse();
  }

  /** @param {Write[]} batch */
  const requeue = batch => queue.push(...[...batch].reverse());

  /** @param {Write[]} batch */
  async function write(batch) {
    const answers = await commit(batch.map(each => (deleteUpTo ? deletion([{ key: encode(each.key) }], deleteUpTo) : transaction(each, keep, isGone(each)))));
    for (const [i, each] of batch.entries()) {
      if (answers[i].succeeded) outcomes.set(each.key, isGone(each) ? LEASE_GONE : WRITTEN);
      else if (deleteUpTo) outcomes.set(each.key, KEPT);
      else if (!keep) queue.push({ ...each, expires: !each.expires });
      else outcomes.set(each.key, isNew(answers[i]) && await isStored(each) ? WRITTEN : KEPT);
    }
    keys = Math.min(maxKeys, 2 * keys);
  }

  /**
   * Throws the error again if neither a smaller batch nor skipping a key helps.
   *
   * @param {Write[]} batch @param {any} e
   */
  function recover(batch, e) {
    const tooLarge = e.status === 413 || TOO_LARGE.test(e.message);
    const tooMany = TOO_MANY.test(e.message);
    const aboutAKey = tooLarge || e.isDenied || NO_LEASE.test(e.message);
    if (batch.length > 1 && (tooMany || aboutAKey)) {
      keys = Math.floor(batch.length / 2);
      if (tooMany) maxKeys = keys;
      if (tooLarge) maxBytes = batch.reduce((sum, each) => sum + sizeOf(each), 0) / 2;
      requeue(batch);
    } else if (NO_LEASE.test(e.message)) {
      ended.add(batch[0].lease);
      outcomes.set(batch[0].key, LEASE_GONE);
    } else if (aboutAKey) {
      outcomes.set(batch[0].key, tooLarge ? `too large for ${e.status === 413 ? 'a proxy or for ' : ''}--max-request-bytes` : e.message);
    } else {
      if (!e.isRefusal) batch.forEach(each => outcomes.set(each.key, UNKNOWN));
      throw e;
    }
  }

  try {
    if (keep && queue.length) transfer.begun ??= (await call('/balsa/moment', { at: 'now' })).revision;
    if (queue.some(each => each.lease)) leases = await existingLeases();
    while (queue.length && !stop.aborted) {
      const batch = nextBatch();
      await write(batch).catch(e => recover(batch, e));
      progressed();
    }
    transfer.interruption = queue.length ? 'You have stopped it.' : undefined;
  } catch (e) {
    transfer.interruption = `It was interrupted: ${/** @type {Error} */ (e).message}.`;
  }
}
