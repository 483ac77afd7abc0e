// @ts-check
/** Changes as they happen. */
import { watch } from './api.js';
import { decode, fromText, prefixRange, toLooseText } from './bytes.js';
import { complain, fill, h, icon, some } from './dom.js';
import { prefixField, row } from './events.js';
import { go } from './route.js';
import { ownRanges, problem } from './trouble.js';

/** Rows on the page; the oldest are removed. */
const MOST = 500;

/** @type {import('./app.js').MakePage} */
export default function live(first, leaving) {
  let params = first;
  let paused = false;
  let seen = 0;
  /** The value of seen when the pause began. */
  let seenBeforePause = 0;
  /** Whether changes were compacted before they could be shown. */
  let missed = false;
  /** Whether the server has confirmed the watch: no change is missed from then on. */
  let there = false;
  /** Why no changes arrive. */
  let trouble = '';
  /** @type {{text: string, element: HTMLElement}[]} newest last */
  let rows = [];
  /** @type {{text: string, element: HTMLElement}[]} arrived while paused */
  let held = [];
  let watching = new AbortController();
  leaving.addEventListener('abort', () => watching.abort());

  const list = h('ol', { class: 'changes card', 'aria-live': 'off' });
  const empty = h('li', { class: 'nothing' }, icon('live'), h('h3', null, 'No changes yet'), h('p', null, 'Every put and delete appears here as soon as it is committed.'));
  const state = h('span', { class: 'summary', role: 'status' });
  const prefix = prefixField('live', () => params);
  const filter = h('input', {
    placeholder: 'Filter by text', 'aria-label': 'Filter by text', spellcheck: 'false', value: toLooseText(params.has || ''),
    oninput: () => go('live', { ...params, has: fromText(filter.value) }, true),
  });
  const pause = h('button', { type: 'button', onclick: () => {
    paused = !paused;
    seenBeforePause = seen;
    if (!paused) {
      held.forEach(show);
      held = [];
    }
    showState();
  } });

  function showState() {
    fill(pause, icon(paused ? 'play' : 'pause'), h('span', null, paused ? 'Resume' : 'Pause'));
    const changes = some(seen, 'change') + (seen > MOST ? `. The latest ${MOST} are listed.` : '.');
    fill(state, trouble || (paused ? 'Paused. ' + some(seen - seenBeforePause, 'new change') + '.' : seen ? changes : there ? 'Waiting for changes…' : 'Connecting…'),
      missed && ' Some changes were compacted before they could be shown.');
  }

  /** @param {{text: string, element: HTMLElement}} entry */
  const fits = entry => entry.text.includes(filter.value.toLowerCase());

  /** @param {{text: string, element: HTMLElement}} entry */
  function show(entry) {
    empty.remove();
    rows.push(entry);
    entry.element.hidden = !fits(entry);
    list.prepend(entry.element);
    if (rows.length > MOST) rows.shift()?.element.remove();
  }

  /** @param {any} event @param {boolean} late whether it happened while the connection was lost, at a time that is not known */
  function arrived(event, late) {
    const key = decode(event.kv.key);
    const value = decode(event.kv.value);
    const entry = {
      text: (toLooseText(key) + '\n' + toLooseText(value.slice(0, 4096))).toLowerCase(),
      element: row({
        deleted: event.type === 'DELETE', created: event.kv.version === '1', key, revision: event.kv.mod_revision, value, more: false,
        time: !late && h('time', null, new Date().toLocaleTimeString()),
      }),
    };
    entry.element.classList.add('new');
    if (paused) {
      held.push(entry);
      if (held.length > MOST) held.shift();
    } else {
      show(entry);
    }
  }

  /** Watches the prefix, and resumes where it was if the connection breaks. */
  async function follow() {
    watching.abort();
    watching = new AbortController();
    const { signal } = watching;
    rows = [];
    held = [];
    seen = 0;
    seenBeforePause = 0;
    missed = false;
    there = false;
    trouble = '';
    fill(list, empty);
    showState();
    let from = 0n;
    let connectedAt = 0n;
    while (!signal.aborted) {
      try {
        for await (const answer of watch({ ...prefixRange(params.at || ''), start_revision: from ? String(from) : undefined }, signal)) {
          if (answer.canceled) {
            from = 0n;
            missed = true;
            break;
          }
          there = true;
          trouble = '';
          if (answer.created) connectedAt = BigInt(answer.header.revision);
          if (!from) from = BigInt(answer.header.revision) + 1n;
          const events = answer.events || [];
          seen += events.length;
          for (const event of events.slice(-MOST)) {
            arrived(event, BigInt(event.kv.mod_revision) <= connectedAt);
            from = BigInt(event.kv.mod_revision) + 1n;
          }
          showState();
        }
      } catch (e) {
        if (signal.aborted) return;
        if (/** @type {any} */ (e).status !== 0) {
          trouble = 'Not watching.';
          showState();
          const why = /** @type {any} */ (e).isDenied ? await ownRanges('live').catch(() => problem(e)) : problem(e, () => { follow().catch(complain); });
          if (!signal.aborted) fill(list, h('li', null, why));
          return;
        }
        trouble = 'This member does not answer. Reconnecting…';
      }
      if (signal.aborted) return;
      trouble ||= 'Reconnecting…';
      showState();
      await new Promise(resolve => setTimeout(resolve, 1000));
    }
  }

  follow().catch(complain);
  return {
    element: h('div', { class: 'page' },
      h('header', null, h('h1', null, 'Live'), h('p', null, 'Changes as they happen, on all members. After a lost connection the missed ones follow.')),
      h('div', { class: 'bar' }, prefix.element, filter, pause), state, list),
    update(next) {
      const before = params;
      params = next;
      prefix.update();
      if (fromText(filter.value) !== (next.has || '')) filter.value = toLooseText(next.has || '');
      if (before.at !== next.at) follow().catch(complain);
      for (const entry of rows) entry.element.hidden = !fits(entry);
    },
  };
}
