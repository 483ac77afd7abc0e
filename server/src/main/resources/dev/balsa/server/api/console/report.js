// @ts-check
/** The dialogs of an import, a copy or a restore: the question, the progress, and what was written. */
import { KEPT, LEASE_GONE, outcomeOf, PENDING, unfinished, UNKNOWN, writeAll, WRITTEN } from './batches.js';
import { toField } from './bytes.js';
import { ask, button, count, fill, h, keyText, notify, save, some } from './dom.js';
import { protect } from './route.js';

/** @typedef {import('./batches.js').Pair} Pair */
/** @typedef {import('./batches.js').Transfer} Transfer */
/** @typedef {import('./dom.js').Child} Child */

/** Keys that are named for each outcome; the full list is a file. */
const NAMED = 5;

/** @type {Record<string, string>} */
const PHRASES = {
  [WRITTEN]: 'written',
  [KEPT]: 'left with the current value',
  [LEASE_GONE]: 'skipped, because their lease is gone',
  [UNKNOWN]: 'may or may not have been written',
  [PENDING]: 'not written',
};

/**
 * Asks, and then writes while the dialog stays open. Closing it stops the writes.
 *
 * @param {string} title @param {Child} content
 * @param {{ok: string, danger?: boolean, cancel?: string}} ways
 * @param {(form: FormData, closed: AbortSignal) => Promise<Transfer>} prepare what it throws is shown in the dialog
 * @returns {Promise<Transfer|undefined>} undefined if no write was tried
 */
async function askAndWrite(title, content, ways, prepare) {
  const progress = h('div', { role: 'status', hidden: true });
  /** @type {Transfer|undefined} */
  let transfer;
  let writing = Promise.resolve();
  await ask(title, [content, progress], {
    ...ways, stops: true, act: async (form, closed) => {
      progress.hidden = false;
      fill(progress, h('progress'));
      const begun = await prepare(form, closed).finally(() => { progress.hidden = true; });
      if (closed.aborted) return;
      const bar = h('progress', { max: begun.pairs.length, value: String(begun.outcomes.size) });
      fill(progress, bar, h('small', null, 'Writing ', some(begun.pairs.length, 'key'), '. Closing this window stops it; keys that are written stay.'));
      progress.hidden = false;
      transfer = begun;
      writing = writeAll(begun, closed, () => { bar.value = begun.outcomes.size; }).finally(protect(next => !next.page));
      await writing;
    },
  });
  await writing;
  return transfer;
}

/** @param {Transfer} transfer */
function byOutcome(transfer) {
  /** @type {Map<string, Pair[]>} */
  const groups = new Map(Object.keys(PHRASES).map(outcome => [outcome, []]));
  for (const pair of transfer.pairs) {
    const outcome = outcomeOf(transfer, pair);
    if (!groups.has(outcome)) groups.set(outcome, []);
    groups.get(outcome)?.push(pair);
  }
  return new Map([...groups].filter(([, pairs]) => pairs.length));
}

/** @param {Transfer} transfer @param {Map<string, Pair[]>} groups */
const details = (transfer, groups) => [
  transfer.interruption && h('p', { class: 'note' }, transfer.interruption),
  [...groups].map(([outcome, pairs]) => h('details', { open: outcome !== WRITTEN && outcome !== KEPT },
    h('summary', null, some(pairs.length, 'key'), ' ', PHRASES[outcome] || 'refused: ' + outcome),
    h('ul', { class: 'few' }, pairs.slice(0, NAMED).map(pair => h('li', null, keyText(pair.key))), pairs.length > NAMED && h('li', null, '…')))),
  h('p', null, button('Download the full list', () =>
    save('report.tsv', transfer.pairs.map(pair => toField(pair.key) + '\t' + outcomeOf(transfer, pair) + '\n'), 'text/tab-separated-values'), { icon: 'down' })),
];

/**
 * Asks, writes, and says what was written. Then offers to continue after an interruption, and to
 * write the keys whose lease is gone.
 *
 * @param {string} title @param {Child} content the form's fields, with a checkbox "keep"
 * @param {{ok: string, done: string}} words done: such as "copied"
 * @param {(form: FormData, closed: AbortSignal) => Promise<Pair[]>} read finds all keys, before any is written
 * @returns {Promise<boolean>} whether keys may have changed
 */
export async function transferKeys(title, content, { ok, done }, read) {
  const transfer = await askAndWrite(title, content, { ok }, async (form, closed) =>
    ({ pairs: await read(form, closed), keep: !!form.get('keep'), outcomes: new Map() }));
  if (!transfer) return false;
  for (let again = true; again;) {
    const groups = byOutcome(transfer);
    const [written, kept, gone] = [WRITTEN, KEPT, LEASE_GONE].map(outcome => groups.get(outcome) || []);
    const summary = `${count(written.length)} of ${some(transfer.pairs.length, 'key')} ${done}`;
    if (written.length + kept.length === transfer.pairs.length) {
      notify(summary + (kept.length ? '; ' + some(kept.length, 'keeps its current value', 'keep their current value') : ''));
      again = false;
    } else if (unfinished(transfer).length) {
      again = !!await askAndWrite(summary, details(transfer, groups), { ok: 'Continue', cancel: 'Close' }, async () => transfer);
    } else if (gone.length) {
      const warning = h('p', { class: 'note' }, 'The skipped keys were meant to expire. Written now, they stay for ever, which can block a lock or a partition. Only a key that exists with another lease keeps that one.');
      again = !!await askAndWrite(summary, [details(transfer, groups), warning], { ok: `Write ${some(gone.length, 'key')} anyway`, danger: true, cancel: 'Close' }, async () => {
        for (const pair of gone) {
          pair.lease = undefined;
          transfer.outcomes.delete(pair.key);
        }
        return transfer;
      });
    } else {
      await ask(summary, details(transfer, groups), { ok: 'Close', cancel: false, act: () => true });
      again = false;
    }
  }
  return true;
}
