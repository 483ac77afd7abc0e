// @ts-check
/** The page with all keys as a tree, and the selected one beside it; now, or at a moment of the past. */
import { call } from './api.js';
import { decode, encode, fromField, fromText, toField, toLooseText } from './bytes.js';
import { recentChanges } from './changes.js';
import { button, complain, count, fill, h, icon, keyText, some, stamp, when } from './dom.js';
import { editNew } from './edit.js';
import { prefixField } from './events.js';
import { keepFresh } from './fresh.js';
import { showKey } from './key.js';
import { pastAt } from './moment.js';
import { ofKey, ofPrefix } from './ranges.js';
import { currentCaller, mayRead, mayWriteSome, offer } from './rights.js';
import { address, go } from './route.js';
import { search as searchNames } from './search.js';
import { prefixMenu, restoreAll } from './transfer.js';
import { keyTree } from './tree.js';
import { ownRanges, problem } from './trouble.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

const PAGE = 100;

/** How often to look for changes of other clients; less often where reading the tree takes long. */
const EVERY = 1000;
const AT_LEAST_EVERY = 10000;

/** @type {import('./app.js').MakePage} */
export default function keys(first, leaving) {
  const options = { signal: leaving };
  let params = first;
  /** @type {import('./moment.js').Past|null} the moment that is shown; null for now */
  let past = null;
  /** The revision and the permissions that the tree was read with; empty if it has none. */
  let shown = '';
  /** Whether the user may not read all keys that begin with the text. */
  let denied = false;
  /** @type {import('./transfer.js').Selection} the keys that are shown */
  let selection = { prefix: null, hits: [] };
  let searching = new AbortController();
  leaving.addEventListener('abort', () => searching.abort());
  let searched = Promise.resolve();

  /** @param {string} revision */
  const stateAt = revision => revision + JSON.stringify(currentCaller());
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
        offer(h('button', { type: 'button', class: 'primary writes', title: 'New key (n)', 'data-key': 'n', onclick: create }, icon('plus'), h('span', null, 'New')), mayWriteSome),
        prefixMenu(shownKeys, changed, () => past?.revision)),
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

  /** Waits for a search that is under way. */
  async function shownKeys() {
    await ready;
    await searched;
    return selection;
  }

  /** @param {boolean} [again] whether the same keys are read again: what is open stays open */
  async function load(again = false) {
    const wanted = () => [at(), separator(), params.then].join('\n');
    const asked = wanted();
    if (!again) {
      searching.abort();
      selection = { prefix: null, hits: [] };
    }
    try {
      const level = await tree.readFirstLevel(at(), again);
      if (asked !== wanted()) return;
      if (!again) tree.clear();
      denied = false;
      await tree.show(level, at());
      if (asked !== wanted()) return;
      shown = stateAt(level.revision);
      selection = { ...selection, prefix: level.keys === '0' ? null : at() };
      fill(summary, at() && level.keys === '0' ? ['No key begins with ', keyText(at())] : [some(level.keys, 'key'), at() && [' under ', keyText(at())]], ' · revision ', count(past?.revision || level.revision));
      if (level.keys === '0' && !at()) fill(tree.element, empty());
      if (!at() || (level.keys !== '0' && at().endsWith(separator()))) {
        searching.abort();
        await showFound(null, []);
        return;
      }
    } catch (e) {
      if (asked !== wanted() || leaving.aborted) return;
      const { isDenied } = /** @type {any} */ (e);
      if (again && !isDenied) throw e; // what was read before stays, marked as out of date
      const why = isDenied ? await ownRanges('keys').catch(problem) : problem(e, load);
      if (asked !== wanted()) return;
      if (again && denied) {
        tree.element.firstElementChild?.replaceWith(why || h('div'));
      } else {
        fill(summary);
        tree.clear();
        fill(tree.element, why || h('div'), tree.found);
        selection = { prefix: null, hits: [] };
      }
      denied = isDenied;
      shown = '';
      if (!isDenied || !at()) return;
    }
    const done = searchInside(at(), again);
    searched = done.catch(() => {}); // it shows its failure itself
    if (again) await done; // the next look for changes waits for it; the first paint does not
  }

  const empty = () => h('div', { class: 'nothing' }, icon('keys'), h('h3', null, past ? 'There were no keys at this time' : 'No keys yet'), !past && [
    offer(h('p', { class: 'writes' }, button('Create the first key', create, { kind: 'primary' })), mayWriteSome),
    h('p', null, 'or in a terminal: ', h('code', null, 'etcdctl put greeting hello')),
  ]);

  /** @param {import('./dom.js').Child} heading @param {any[]} entries */
  function showFound(heading, entries) {
    selection = { ...selection, hits: entries.map(entry => (entry.prefix ? ofPrefix(decode(entry.prefix)) : ofKey(decode(entry.key)))) };
    return tree.showFound(heading, entries);
  }

  /**
   * Shows the keys that contain a text, except those that the tree has because they begin with it.
   *
   * @param {Bytes} text @param {boolean} again whether the last result stays meanwhile
   */
  async function searchInside(text, again) {
    searching.abort();
    searching = new AbortController();
    const { signal } = searching;
    if (!again) await showFound('Searching…', []);
    const entries = [];
    let more = false;
    try {
      for await (const entry of searchNames(text, ofPrefix(''), { separator: encode(separator()), revision: past?.revision, limit: PAGE }, signal)) {
        if (!denied && decode(entry.prefix || entry.key).startsWith(text)) continue;
        more = entries.length === PAGE;
        if (more) break;
        entries.push(entry);
      }
    } catch (e) {
      if (signal.aborted) return;
      await showFound('The search has failed: ' + /** @type {Error} */ (e).message, []);
      if (/** @type {any} */ (e).isDenied) return;
      shown = ''; // so that it is repeated
      throw e;
    }
    if (signal.aborted) return;
    const where = !mayRead(ofPrefix('')) && ' among the keys that you may read';
    await showFound(entries.length ? ['Names that contain ', keyText(text), where, more && ` (the first ${entries.length})`]
      : selection.prefix === null && ['No name contains ', keyText(text), where], entries);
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
      offer(button(at() ? 'Restore this prefix…' : 'Restore all…', () => past && restoreAll({ prefix: at(), hits: [] }, past.revision), { icon: 'history', kind: 'restores' }),
        () => mayRead(ofPrefix(at())) && mayWriteSome(ofPrefix(at()))), toNow(),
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

  /** Without permission for the tree, the state that the search has seen. */
  let searchedState = '';

  /**
   * Shows what other clients have changed.
   *
   * @param {AbortSignal} signal
   */
  async function follow(signal) {
    await ready;
    if (params.then) return EVERY;
    await searched;
    const { revision } = await call('/balsa/moment', { at: 'now' }, { signal, quiet: !shown && !denied });
    const state = stateAt(revision);
    if (state === (denied ? searchedState : shown) || params.then) return EVERY;
    const begun = performance.now();
    await load(true);
    searchedState = state;
    if (params.key === undefined) detail.firstElementChild?.dispatchEvent(new Event('renew'));
    return Math.min(AT_LEAST_EVERY, 10 * (performance.now() - begun));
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
        selection = { prefix: null, hits: [] };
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
  keepFresh(leaving, EVERY, follow);
  return { element, update, ready, focus: tree.focus };
}
