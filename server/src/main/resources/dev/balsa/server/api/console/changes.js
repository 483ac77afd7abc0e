// @ts-check
/** The latest changes of all keys, or of those with a prefix, newest first. */
import { call } from './api.js';
import { decode, prefixRange } from './bytes.js';
import { button, count, fill, h, icon, keyText, stamp, when } from './dom.js';
import { prefixField, row } from './events.js';
import { before as beforePast } from './moment.js';
import { ownRanges, problem } from './trouble.js';

const PAGE = 100;
const FEW = 12;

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
  const load = () => call('/balsa/changes', { ...prefixRange(prefix), before: beforePast(past), limit: FEW }, { signal, quiet: true }).then(answer => {
    fill(list, answer.changes.slice(0, FEW + 3).map(shown), !answer.changes.length && h('li', { class: 'nothing' }, 'Changes of keys will appear here.'));
  }).catch(() => fill(element, h('p', { class: 'nothing' }, 'Select a key to see its value.')));
  const element = h('div', { onrenew: load }, h('h2', null, 'Recent changes'), list);
  load();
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

  /** @param {string} [before] */
  async function load(before) {
    const asked = params.at;
    const answer = await call('/balsa/changes', { ...prefixRange(params.at || ''), before, limit: PAGE }, { signal: leaving });
    if (asked !== params.at) return;
    if (!before) {
      fill(list);
      day = undefined;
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
        await load(answer.next);
        more.remove();
      }, { kind: 'more' }));
      list.append(more);
    } else if (!list.firstChild) {
      list.append(h('li', { class: 'nothing' }, icon('history'), h('h3', null, params.at ? ['No changes under ', keyText(params.at)] : 'No changes yet'),
        h('p', null, answer.compact_revision > 0 ? 'Older changes are compacted.' : 'Every put and delete will be listed here, until it is compacted.')));
    }
  }

  const begin = () => load().catch(async e => {
    if (leaving.aborted) return;
    fill(summary);
    fill(list, h('li', null, e.isDenied ? await ownRanges('history') : problem(e, begin)));
  });

  begin();
  return {
    element: h('div', { class: 'page' },
      h('header', null, h('h1', null, 'History'), h('p', null, 'All changes, newest first. Select a key to see its versions.')),
      h('div', { class: 'bar' }, prefix.element, button('Refresh', begin, { icon: 'history' })), summary, list),
    update(next) {
      params = next;
      prefix.update();
      begin();
    },
  };
}
