// @ts-check
/** The page with all keys as a tree, and the selected one beside it; now, or at a moment of the past. */
import { call } from './api.js';
import { decode, encode, fromField, fromText, prefixEnd, toField, toLooseText } from './bytes.js';
import { recentChanges } from './changes.js';
import { button, complain, count, fill, h, icon, keyText, some, stamp, when } from './dom.js';
import { editNew } from './edit.js';
import { prefixField } from './events.js';
import { showKey } from './key.js';
import { pastAt } from './moment.js';
import { address, go } from './route.js';
import { prefixMenu, restoreAll } from './transfer.js';
import { keyTree } from './tree.js';
import { ownRanges, ownRights, problem } from './trouble.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

const PAGE = 100;

/** How often to look for changes of other clients; less often where reading the tree takes long. */
const EVERY = 1000;

/** @type {import('./app.js').MakePage} */
export default function keys(first, leaving) {
  const options = { signal: leaving };
  let params = first;
  /** @type {import('./moment.js').Past|null} the moment that is shown; null for now */
  let past = null;
  /** The newest revision that the tree has. */
  let shown = '';
  /** Counts the searches, so that only the latest one shows its result. */
  let searches = 0;

  const at = () => params.at || '';
  const separator = () => (params.sep === ' ' ? '' : params.sep || '/');
  const create = () => editNew(at(), changed).catch(complain);

  const search = prefixField('keys', () => params, 'Search keys');
  search.input.addEventListener('keydown', event => {
    if (event.key === 'ArrowDown') {
      event.preventDefault();
      tree.focus();
    }
  });
  const separatorField = h('input', {
    class: 'separator', 'aria-label': 'Separator of levels', title: 'Separator of levels', maxlength: '8', spellcheck: 'false',
    onchange: () => go('keys', { ...params, sep: fromField(separatorField.value) === '/' ? '' : fromField(separatorField.value) || ' ' }, true),
  });
  const moment = h('input', {
    placeholder: 'now', list: 'moments', title: '10m, 09:30, 2026-12-20 09:30, yesterday 18:00, or a revision', autocomplete: 'off', spellcheck: 'false',
    onchange: () => go('keys', { ...params, then: fromText(moment.value.trim()) }),
  });
  const tree = keyTree({
    read: (prefix, from, limit) => readTree({ prefix: encode(prefix), from: encode(from), limit }),
    params: () => ({ at: params.at, sep: params.sep, then: params.then, key: params.key }),
    leaveUp: () => search.input.focus(),
  });
  const summary = h('p', { class: 'summary' });
  const banner = h('div', { class: 'banner', role: 'status' });
  const detail = h('section', { class: 'detail', 'aria-label': 'Key' });
  const element = h('div', { class: 'keys' }, banner,
    h('section', { class: 'browse', 'aria-label': 'Keys' },
      h('div', { class: 'bar' }, search.element, separatorField,
        h('button', { type: 'button', class: 'primary writes', title: 'New key (n)', 'data-key': 'n', onclick: create }, icon('plus'), h('span', null, 'New')),
        prefixMenu(at, changed, () => past?.revision)),
      h('label', { class: 'moment' }, 'View at', moment, h('datalist', { id: 'moments' }, ['10m', '1h', '1d', 'yesterday 18:00'].map(value => h('option', { value })))),
      summary, tree.element),
    detail);

  /** @param {object} query */
  const readTree = query => call('/balsa/tree', { separator: encode(separator()), revision: past?.revision, ...query }, options);

  /** @param {Bytes} [key] to be shown now; none if the key was deleted */
  function changed(key) {
    if (key !== undefined && key !== params.key) go('keys', { ...params, key });
    load(true).catch(complain);
  }

  /** @param {boolean} [again] whether the same keys are read again: what is open stays open */
  async function load(again = false) {
    const wanted = () => [at(), separator(), params.then].join('\n');
    const asked = wanted();
    try {
      const level = await readTree({ prefix: encode(at()), limit: again ? tree.size() : PAGE });
      if (asked !== wanted()) return;
      if (!again) tree.clear();
      shown = level.revision;
      await tree.show(level, at());
      if (asked !== wanted()) return;
      fill(summary, at() && level.keys === '0' ? ['No key begins with ', keyText(at())] : [some(level.keys, 'key'), at() && [' under ', keyText(at())]], ' · revision ', count(past?.revision || level.revision));
      if (level.keys === '0' && !at()) fill(tree.element, empty());
      if (!at() || (level.keys !== '0' && at().endsWith(separator()))) {
        tree.showFound(null, []);
        return;
      }
    } catch (e) {
      const denied = /** @type {any} */ (e).isDenied;
      if (!again && !leaving.aborted) { // else what was read before stays
        const why = denied ? await ownRanges('keys') : problem(e, () => load());
        if (asked !== wanted()) return;
        fill(summary);
        tree.clear();
        fill(tree.element, why, tree.found);
      }
      if (!denied || !at()) return;
    }
    const number = ++searches;
    const searching = searchInside(at(), again, () => asked === wanted() && number === searches);
    if (again) await searching; // the next look for changes waits for it; the first paint does not
  }

  const empty = () => h('div', { class: 'nothing' }, icon('keys'), h('h3', null, past ? 'There were no keys at this time' : 'No keys yet'), !past && [
    h('p', { class: 'writes' }, button('Create the first key', create, { kind: 'primary' })),
    h('p', null, 'or in a terminal: ', h('code', null, 'etcdctl put greeting hello')),
  ]);

  /**
   * Shows the keys that contain a text but do not begin with it.
   *
   * @param {Bytes} text @param {boolean} again whether the last result stays meanwhile @param {() => boolean} wanted
   */
  async function searchInside(text, again, wanted) {
    if (!again) tree.showFound('Searching…', []);
    try {
      const { entries, more, where } = await find(text, [''], wanted).then(all => ({ ...all, where: '' }), async e => {
        if (!e.isDenied) throw e;
        return { ...await find(text, await ownPrefixes(), wanted), where: ' under the prefixes that you may read' };
      });
      if (!wanted()) return;
      const heading = entries.length ? ['Names that contain ', keyText(text), where, more && ` (the first ${entries.length})`]
        : !tree.element.querySelector(':scope > .level .row') && ['No name contains ', keyText(text), where];
      tree.showFound(heading, entries);
    } catch (e) {
      if (wanted() && !leaving.aborted) tree.showFound('The search has failed: ' + /** @type {Error} */ (e).message, []);
    }
  }

  /** @param {Bytes} text @param {Bytes[]} prefixes @param {() => boolean} wanted */
  async function find(text, prefixes, wanted) {
    /** @type {any[]} */
    const entries = [];
    for (const prefix of prefixes) {
      let from = '';
      do {
        if (entries.length >= PAGE || !wanted()) return { entries, more: true };
        const part = await readTree({ prefix: encode(prefix), contains: encode(text), from, limit: PAGE });
        entries.push(...part.entries.filter((/** @type {any} */ entry) => !decode(entry.prefix || entry.key).startsWith(text)));
        from = part.next;
      } while (from);
    }
    return { entries, more: false };
  }

  /** The prefixes that the user may read, without those inside another one. */
  async function ownPrefixes() {
    const all = (await ownRights()).filter(right => decode(right.range_end) === prefixEnd(decode(right.key))).map(right => decode(right.key));
    return [...new Set(all)].filter(prefix => !all.some(other => other !== prefix && prefix.startsWith(other))).sort();
  }

  /** Finds the revision of the moment in the address, and names the moment there so that the link means the same everywhere. */
  async function findMoment() {
    const asked = params.then;
    const then = await pastAt(asked, leaving);
    if (asked !== params.then) return false;
    if ((then?.name || '') !== (asked || '')) {
      go('keys', { ...params, then: then?.name }, true);
      return false;
    }
    past = then;
    showMoment();
    return true;
  }

  function showMoment() {
    const isTime = past?.name.includes('T');
    const name = past && (isTime ? stamp(new Date(past.name)) : 'revision ' + count(past.revision));
    moment.value = past ? isTime ? String(name) : past.revision : '';
    element.classList.toggle('then', !!past);
    fill(banner, past && [
      icon('history'), h('p', null, h('b', null, 'You are viewing ', name), isTime ? [' · revision ', count(past.revision)] : past.millis && [' · ', when(past.millis)], ' ', h('span', null, 'You can restore keys from here, but not edit them.')),
      button(at() ? 'Restore this prefix…' : 'Restore all…', () => past && restoreAll(at(), past.revision), { icon: 'history', kind: 'restores' }), toNow(),
    ]);
  }

  const toNow = () => h('a', { class: 'button', href: address('keys', { ...params, then: undefined, rev: undefined, to: undefined }) }, 'Back to now');

  let looking = new AbortController();
  leaving.addEventListener('abort', () => looking.abort());

  function showDetail() {
    looking.abort();
    looking = new AbortController();
    fill(detail, params.key === undefined ? recentChanges(at(), looking.signal, past) : showKey(params.key, params, changed, looking.signal, past));
  }

  /** Shows what other clients have changed. */
  async function follow() {
    let pause = EVERY;
    while (!leaving.aborted) {
      await new Promise(resolve => setTimeout(resolve, pause));
      if (document.hidden || past || params.then || document.querySelector('dialog[open]')) continue;
      try {
        const { revision } = await call('/balsa/moment', { at: 'now' }, { ...options, quiet: true });
        if (revision === shown || past || params.then) continue;
        const begun = performance.now();
        await load(true);
        shown = revision;
        if (params.key === undefined) detail.firstElementChild?.dispatchEvent(new Event('renew'));
        pause = Math.max(EVERY, 10 * (performance.now() - begun));
      } catch {
        // The state at the top of the page says that the member does not answer.
      }
    }
  }

  /** @param {import('./route.js').Params} next @param {boolean} [start] */
  function update(next, start) {
    const before = params;
    params = next;
    search.update();
    separatorField.value = toField(separator());
    element.classList.toggle('looks', next.key !== undefined);
    if (start || before.then !== next.then) {
      looking.abort();
      ready = findMoment().then(async found => {
        if (!found) return;
        if (!start || next.key !== undefined) showDetail();
        await load();
        // The keys are painted before anything else is asked for.
        if (start && next.key === undefined) requestAnimationFrame(() => setTimeout(() => detail.firstChild || showDetail()));
      }).catch(e => {
        if (leaving.aborted) return;
        moment.value = toLooseText(next.then || '');
        fill(summary);
        fill(detail);
        fill(tree.element, problem(e), h('p', { class: 'nothing' }, toNow()));
      });
      return;
    }
    if ((before.at || '') !== at() || before.sep !== next.sep) {
      ready = load();
      if (past) showMoment();
    } else tree.mark();
    if (before.key !== next.key || !detail.firstChild) showDetail();
    else if (before.tab !== next.tab || before.rev !== next.rev || before.to !== next.to) detail.firstElementChild?.dispatchEvent(new CustomEvent('turn', { detail: next }));
  }

  let ready = Promise.resolve();
  update(first, true);
  follow();
  return { element, update, ready, focus: tree.focus };
}
