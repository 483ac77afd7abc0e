// @ts-check
/** The latest changes of all keys, or of those with a prefix, newest first. */
import { call } from './api.js';
import { decode, prefixRange } from './bytes.js';
import { button, count, fill, h, icon, keyText, refill, stamp, when } from './dom.js';
import { prefixField, row } from './events.js';
import { keepFresh, loadOnce } from './fresh.js';
import { before as beforePast } from './moment.js';
import { ownRanges, problem } from './trouble.js';

const PAGE = 100;
const FEW = 12;
const REFRESH_MILLIS = 3000;

/** @param {any} change as the server sends it */
function shown({ type, kv, preview, size, time_ms: time }) {
  const value = decode(preview);
  return row({
    deleted: type === 'DELETE', created: kv.version === '1', key: decode(kv.key), revision: kv.mod_revision, value, more: value.length < Number(size), time: when(time),
  });
}

/**
 * The last few changes, shown while no key is selected.
 *
 * @param {import('./bytes.js').Bytes} prefix
 * @param {AbortSignal} signal
 * @param {import('./moment.js').Past|null} past only changes up to then
 */
export function recentChanges(prefix, signal, past) {
  const list = h('ol', { class: 'recent' });
  const hint = () => refill(element, h('p', { class: 'nothing' }, 'Select a key to see its value.'));
  const load = (/** @type {AbortSignal} */ turn) => call('/balsa/changes', { ...prefixRange(prefix), before: beforePast(past), limit: FEW }, { signal: turn, quiet: true }).then(answer => {
    fill(list, answer.changes.slice(0, FEW + 3).map(shown), !answer.changes.length && h('li', { class: 'nothing' }, 'Changes of keys will appear here.'));
    if (!list.parentNode) fill(element, title, list);
  }, e => (e.isDenied ? hint() : Promise.reject(e)));
  const title = h('h2', null, 'Recent changes');
  const element = h('div', { onrenew: () => load(signal).catch(hint) }, title, list);
  loadOnce(signal, load, hint);
  return element;
}

/** @type {import('./app.js').MakePage} */
export default function changes(first, leaving) {
  let params = first;
  const list = h('ol', { class: 'changes card' });
  const prefix = prefixField('history', () => params);
  const summary = h('p', { class: 'summary' });
  /** @type {string|undefined} */
  let day;
  const newer = h('p', { class: 'note', role: 'status', hidden: true }, 'There are newer changes. Refresh shows them.');
  /** The revision up to which there is no change that the list lacks; empty before it is loaded. */
  let checked = '';

  /** @param {AbortSignal} signal @param {string} [before] */
  async function load(signal, before) {
    const asked = params.at;
    const answer = await call('/balsa/changes', { ...prefixRange(params.at || ''), before, limit: PAGE }, { signal });
    if (asked !== params.at) return;
    if (!before) {
      fill(list);
      day = undefined;
      checked = answer.revision;
      newer.hidden = true;
      fill(summary, 'Revision ', count(answer.revision), answer.compact_revision > 0 && [' · compacted up to ', count(answer.compact_revision)]);
    }
    for (const change of answer.changes) {
      const date = change.time_ms ? stamp(new Date(Number(change.time_ms))).slice(0, 10) : 'Time unknown';
      if (date !== day) {
        day = date;
        list.append(h('li', { class: 'day' }, date === stamp(new Date()).slice(0, 10) ? 'Today' : date));
      }
      list.append(shown(change));
    }
    if (answer.incomplete_revision) {
      list.append(h('li', { class: 'day' }, `Revision ${answer.incomplete_revision} has more changes; select a longer prefix to see them`));
    }
    if (answer.next) {
      const more = h('li', null, button('Show older changes', async () => {
        await load(leaving, answer.next);
        more.remove();
      }, { kind: 'more' }));
      list.append(more);
    } else if (!list.firstChild) {
      list.append(h('li', { class: 'nothing' }, icon('history'), h('h3', null, params.at ? ['No changes under ', keyText(params.at)] : 'No changes yet'),
        h('p', null, answer.compact_revision > 0 ? 'Older changes are compacted.' : 'Every put and delete will be listed here, until it is compacted.')));
    }
  }

  /**
   * The list does not move while the user reads it.
   *
   * @param {AbortSignal} signal
   */
  async function lookForNewer(signal) {
    const { revision } = await call('/balsa/moment', { at: 'now' }, { signal });
    if (BigInt(revision) < BigInt(checked)) await load(signal); // another store, or a member that lags
    if (BigInt(revision) <= BigInt(checked) || !newer.hidden) return;
    const { changes: [latest] } = await call('/balsa/changes', { ...prefixRange(params.at || ''), limit: 1, preview: 1 }, { signal });
    newer.hidden = !latest || BigInt(latest.kv.mod_revision) <= BigInt(checked);
    checked = revision;
  }

  const again = keepFresh(leaving, REFRESH_MILLIS, signal => (checked ? lookForNewer(signal) : load(signal)), async (e, loaded) => {
    if (loaded) return;
    const why = e.isDenied ? await ownRanges('history').catch(problem) : problem(e, begin);
    if (checked) return;
    fill(summary);
    refill(list, h('li', null, why));
  });

  function begin() {
    checked = '';
    newer.hidden = true;
    return again(true);
  }

  return {
    element: h('div', { class: 'page' },
      h('header', null, h('h1', null, 'History'), h('p', null, 'All changes, newest first. Select a key to see its versions.')),
      h('div', { class: 'bar' }, prefix.element, button('Refresh', begin, { icon: 'history' })), newer, summary, list),
    update(next) {
      params = next;
      prefix.update();
      begin();
    },
  };
}
