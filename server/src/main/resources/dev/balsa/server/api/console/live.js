// @ts-check
/** Changes as they happen. */
import { call, watch } from './api.js';
import { decode, fromText, prefixRange, toLooseText } from './bytes.js';
import { fill, h, icon, refill, some } from './dom.js';
import { prefixField, row } from './events.js';
import { keepFresh, RETRY_MILLIS } from './fresh.js';
import { go } from './route.js';
import { ownRanges, problem } from './trouble.js';

/** @typedef {{number: number, text: string, element: () => HTMLElement}} Entry */

/** Rows on the page; the oldest are removed. */
const MOST = 500;

/** @type {import('./app.js').MakePage} */
export default function live(first, leaving) {
  let params = first;
  let seen = 0;
  /** @type {{seen: number, entries: Entry[]}|null} what there was when the pause began */
  let paused = null;
  /** Why changes may be missing; empty if none are. */
  let missed = '';
  /** Whether the server has confirmed the watch: no change is missed from then on. */
  let there = false;
  /** The revision at which the watch resumes; 0 for now. */
  let from = 0n;
  /** @type {Entry[]} the latest changes, for another filter */
  let latest = [];
  /** @type {Entry[]} the latest that the filter has let through, which others must not push out */
  let matches = [];
  /** @type {HTMLElement|null} why there is no list */
  let why = null;

  const list = h('ol', { class: 'changes card', 'aria-live': 'off' });
  const empty = () => h('li', { class: 'nothing' }, icon('live'), h('h3', null, 'No changes yet'), h('p', null, 'Every put and delete appears here as soon as it is committed.'));
  const state = h('span', { class: 'summary', role: 'status' });
  const prefix = prefixField('live', () => params);
  const filter = h('input', {
    placeholder: 'Filter by text', 'aria-label': 'Filter by text', spellcheck: 'false', value: toLooseText(params.has || ''),
    oninput: () => go('live', { ...params, has: fromText(filter.value) }, true),
  });
  const pause = h('button', { type: 'button', onclick: () => {
    paused = paused ? null : { seen, entries: known() };
    draw();
  } });

  /** @param {Entry} entry */
  const fits = entry => entry.text.includes(filter.value.toLowerCase());

  /** Newest last. */
  const known = () => [...new Set([...matches, ...latest])].sort((a, b) => a.number - b.number);

  function showState() {
    refill(pause, icon(paused ? 'play' : 'pause'), h('span', null, paused ? 'Resume' : 'Pause'));
    const changes = some(seen, 'change') + (seen > MOST ? `. The latest ${MOST}${filter.value && ' that match'} are listed.` : '.');
    fill(state, why ? 'Not watching.' : !there ? 'Connecting…' : paused ? 'Paused. ' + some(seen - paused.seen, 'new change') + '.' : seen ? changes : 'Waiting for changes…',
      missed && ' ' + missed);
  }

  function draw() {
    const entries = paused?.entries || known();
    refill(list, why ? h('li', null, why) : entries.length ? entries.filter(fits).slice(-MOST).reverse().map(entry => entry.element()) : empty());
    showState();
  }

  function forget() {
    latest = [];
    matches = [];
    seen = 0;
    from = 0n;
    missed = '';
    there = false;
    paused &&= { seen, entries: [] };
  }

  /** @param {any[]} events @param {bigint} connectedAt up to this revision they happened while the connection was lost, at a time that is not known */
  function arrived(events, connectedAt) {
    const now = new Date().toLocaleTimeString();
    const entries = events.map(({ type, kv }) => {
      const key = decode(kv.key);
      const value = decode(kv.value).slice(0, 4096);
      const change = { deleted: type === 'DELETE', created: kv.version === '1', key, revision: kv.mod_revision, value, more: false };
      return {
        number: ++seen, text: toLooseText(key + '\n' + value).toLowerCase(),
        element: () => row({ ...change, time: BigInt(change.revision) > connectedAt && h('time', null, now) }),
      };
    });
    const fitting = entries.filter(fits).slice(-MOST);
    latest = latest.concat(entries).slice(-MOST);
    matches = matches.concat(fitting).slice(-MOST);
    if (paused) return;
    list.querySelector('.nothing')?.remove();
    for (const element of fitting.map(entry => entry.element())) {
      element.classList.add('new');
      list.prepend(element);
      list.children[MOST]?.remove();
    }
  }

  /**
   * Whether the store has never reached the revisions that were shown, so that the watch would wait for them. A member
   * that only lags answers this read after it has caught up.
   *
   * @param {AbortSignal} signal
   */
  async function isReplaced(signal) {
    const { header } = await call('/v3/kv/range', { key: prefixRange(params.at || '').key, count_only: true }, { signal });
    return BigInt(header.revision) + 1n < from;
  }

  /**
   * Watches the prefix, from where the last connection broke.
   *
   * @param {AbortSignal} signal @param {() => void} current
   */
  async function follow(signal, current) {
    let connectedAt = 0n;
    for await (const answer of watch({ ...prefixRange(params.at || ''), start_revision: from ? String(from) : undefined }, signal)) {
      if (answer.canceled) {
        from = 0n;
        missed = 'Some changes were compacted before they could be shown.';
        break;
      }
      if (answer.created) {
        connectedAt = BigInt(answer.header.revision);
        if (connectedAt + 1n < from && await isReplaced(signal)) {
          forget();
          missed = 'The store has been replaced; History has its first changes.';
          draw();
          break;
        }
        there = true;
        why = null;
        from ||= connectedAt + 1n;
        current();
        draw();
      } else if (answer.events?.length) {
        arrived(answer.events, connectedAt);
        from = BigInt(answer.events.at(-1).kv.mod_revision) + 1n;
        showState();
      }
    }
    there &&= signal.aborted; // then it is about the next watch
    showState();
  }

  /** @type {(anew?: boolean) => Promise<void>} */
  const again = keepFresh(leaving, RETRY_MILLIS, follow, async (e, loaded) => {
    there = false;
    if (!loaded || e.isDenied) {
      forget();
      const reason = e.isDenied ? await ownRanges('live').catch(problem) : problem(e, again);
      if (!there) why = reason;
    }
    draw();
  });

  draw();
  return {
    element: h('div', { class: 'page' },
      h('header', null, h('h1', null, 'Live'), h('p', null, 'Changes as they happen, on all members. After a lost connection the missed ones follow.')),
      h('div', { class: 'bar' }, prefix.element, filter, pause), state, list),
    update(next) {
      const before = params;
      params = next;
      prefix.update();
      if (fromText(filter.value) !== (next.has || '')) filter.value = toLooseText(next.has || '');
      if (before.at !== next.at) {
        forget();
        why = null;
        again(true);
      }
      matches = [...matches.filter(entry => !fits(entry)), ...known().filter(fits)].slice(-MOST);
      draw();
    },
  };
}
