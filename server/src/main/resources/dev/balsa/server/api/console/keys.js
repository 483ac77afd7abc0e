// @ts-check
/** The page with all keys as a tree, and the selected one beside it; now, or at a moment of the past. */
import { call } from './api.js';
import { decode, encode, fromField, fromText, toField, toLooseText } from './bytes.js';
import { recentChanges } from './changes.js';
import { button, complain, count, fill, h, icon, keyText, refill, some, stamp, when } from './dom.js';
import { editNew } from './edit.js';
import { prefixField } from './events.js';
import { keepFresh, loadOnce } from './fresh.js';
import { showKey } from './key.js';
import { pastAt } from './moment.js';
import { ofKey, ofPrefix } from './ranges.js';
import { currentCaller, mayRead, mayWriteSome, offer, renewOffers } from './rights.js';
import { address, go } from './route.js';
import { search as searchNames } from './search.js';
import { prefixMenu, rangesOf, restoreAll } from './transfer.js';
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
  /** Whether the moment in the address has been found. Until then, no keys are shown. */
  let hasMoment = false;
  let finding = new AbortController();
  /** The revision and the permissions that the tree was read with; empty if it has none. */
  let shown = '';
  /** Whether the user may not read all keys that begin with the text. */
  let denied = false;
  /** @type {import('./transfer.js').Selection} the keys that are shown */
  let selection = { prefix: null, hits: [] };
  let searching = new AbortController();
  let looking = new AbortController();
  leaving.addEventListener('abort', () => [finding, searching, looking].forEach(each => each.abort()));
  let searched = Promise.resolve();
  /** How many hits of the search are listed, and whether there are more. */
  let listed = PAGE;
  let hasMoreHits = false;

  /** @param {string} revision */
  const stateAt = revision => revision + JSON.stringify(currentCaller());
  const at = () => params.at || '';
  const separator = () => (params.sep === ' ' ? '' : params.sep || '/');
  const create = () => editNew(at(), changed).catch(complain);

  // Typed text is searched for everywhere; a link to a level shows only that.
  const search = prefixField('keys', () => ({ ...params, find: '1' }), 'Search keys');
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
    params: () => ({ at: params.at, find: params.find, sep: params.sep, then: params.then, key: params.key }),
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

  /** Waits for a search that is under way, and adds the hits that are not listed yet. */
  async function shownKeys() {
    await ready;
    await searched;
    return hasMoreHits ? { ...selection, hits: (await hitsOf(at(), Infinity, leaving)).map(rangeOf) } : selection;
  }

  function forgetKeys() {
    searching.abort();
    selection = { prefix: null, hits: [] };
    listed = PAGE;
    hasMoreHits = false;
  }

  /** @param {boolean} [again] whether the same keys are read again: what is open stays open */
  async function load(again = false) {
    if (!hasMoment) return;
    const wanted = () => [at(), params.find, separator(), params.then].join('\n');
    const asked = wanted();
    if (!again) forgetKeys();
    try {
      const level = await tree.readFirstLevel(at(), again);
      if (asked !== wanted()) return;
      if (!again) tree.clear();
      denied = false;
      await tree.show(level, at());
      if (asked !== wanted()) return;
      shown = stateAt(past?.revision || level.revision);
      selection = { ...selection, prefix: level.keys === '0' ? null : at() };
      fill(summary, at() && level.keys === '0' ? ['No key begins with ', keyText(at())] : [some(level.keys, 'key'), at() && [' under ', keyText(at())]], ' · revision ', count(past?.revision || level.revision));
      if (level.keys === '0' && !at()) fill(tree.element, empty());
      if (!at() || (!params.find && level.keys !== '0' && at().endsWith(separator()))) {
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
        forgetKeys();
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

  /** @param {any} entry */
  const rangeOf = entry => (entry.prefix ? ofPrefix(decode(entry.prefix)) : ofKey(decode(entry.key)));

  /** @param {import('./dom.js').Child} heading @param {any[]} entries any beyond those that are listed show that there are more */
  function showFound(heading, entries) {
    selection = { ...selection, hits: entries.map(rangeOf) };
    hasMoreHits = entries.length > listed;
    renewOffers();
    return tree.showFound(heading, entries.slice(0, listed), hasMoreHits && button('Show more', () => {
      listed += PAGE;
      return searchInside(at(), true);
    }, { kind: 'more' }));
  }

  /**
   * Finds the names that contain a text, except those that the tree has because they begin with it.
   *
   * @param {Bytes} text @param {number} most @param {AbortSignal} signal
   */
  async function hitsOf(text, most, signal) {
    const entries = [];
    for await (const entry of searchNames(text, ofPrefix(''), { separator: encode(separator()), revision: past?.revision, limit: Math.min(most, 10 * PAGE) }, signal)) {
      if (denied || !decode(entry.prefix || entry.key).startsWith(text)) entries.push(entry);
      if (entries.length === most) break;
    }
    return entries;
  }

  /** @param {Bytes} text @param {boolean} again whether the last result stays meanwhile */
  async function searchInside(text, again) {
    searching.abort();
    searching = new AbortController();
    const { signal } = searching;
    if (!again) await showFound('Searching…', []);
    let entries;
    try {
      entries = await hitsOf(text, listed + 1, signal);
    } catch (e) {
      if (signal.aborted) return;
      await showFound('The search has failed: ' + /** @type {Error} */ (e).message, []);
      if (/** @type {any} */ (e).isDenied) return;
      shown = ''; // so that it is repeated
      throw e;
    }
    if (signal.aborted) return;
    const where = !mayRead(ofPrefix('')) && ' among the keys that you may read';
    await showFound(entries.length ? ['Names that contain ', keyText(text), where, entries.length > listed && ` (the first ${listed})`]
      : selection.prefix === null && ['No name contains ', keyText(text), where], entries);
  }

  /**
   * Finds the revision of the moment in the address, names the moment there so that the link means the same everywhere, and shows its keys.
   *
   * @param {AbortSignal} signal
   */
  async function openMoment(signal) {
    const then = await pastAt(params.then, signal);
    if (signal.aborted) return;
    if ((then?.name || '') !== (params.then || '')) {
      go('keys', { ...params, then: then?.name }, true);
      return;
    }
    past = then;
    hasMoment = true;
    showMoment();
    if (params.key !== undefined && !detail.firstChild) showDetail();
    await load();
    // The keys are painted before anything else is asked for.
    requestAnimationFrame(() => setTimeout(() => !hasMoment || leaving.aborted || detail.firstChild || showDetail()));
  }

  function showMoment() {
    const isTime = past?.name.includes('T');
    const name = past && (isTime ? stamp(new Date(past.name)) : 'revision ' + count(past.revision));
    moment.value = past ? isTime ? String(name) : past.revision : '';
    fill(banner, past && [
      icon('history'), h('p', null, h('b', null, 'You are viewing ', name), isTime ? [' · revision ', count(past.revision)] : past.millis && [' · ', when(past.millis)], ' ', h('span', null, 'You can restore keys from here, but not edit them.')),
      offer(button(at() ? 'Restore these keys…' : 'Restore all…', () => shownKeys().then(all => past && restoreAll(all, past.revision)), { icon: 'history', kind: 'restores' }),
        () => rangesOf(selection).some(range => mayWriteSome(range))), toNow(),
    ]);
  }

  const toNow = () => h('a', { class: 'button', href: address('keys', { ...params, then: undefined, rev: undefined, to: undefined }) }, 'Back to now');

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
    if (!hasMoment) return EVERY;
    await searched;
    const { revision } = await call('/balsa/moment', { at: 'now' }, { signal, quiet: !shown && !denied });
    const state = stateAt(past?.revision || revision);
    if (state === (denied ? searchedState : shown)) return EVERY;
    const begun = performance.now();
    await load(true);
    searchedState = state;
    if (params.key === undefined) detail.firstElementChild?.dispatchEvent(new Event('renew'));
    return Math.min(AT_LEAST_EVERY, 10 * (performance.now() - begun));
  }

  /** @param {import('./route.js').Params} next */
  function update(next) {
    const before = params;
    params = next;
    search.update();
    separatorField.value = toField(separator());
    element.classList.toggle('looks', next.key !== undefined);
    if (!hasMoment || before.then !== next.then) {
      [finding, looking].forEach(each => each.abort());
      finding = new AbortController();
      hasMoment = false;
      forgetKeys();
      [banner, summary, tree.element, detail].forEach(part => fill(part));
      moment.value = toLooseText(next.then || '');
      element.classList.toggle('then', !!next.then);
      ready = loadOnce(finding.signal, openMoment, (e, again) => refill(tree.element, problem(e, again), h('p', { class: 'nothing' }, toNow())));
      return;
    }
    if ((before.at || '') !== at() || before.find !== next.find || before.sep !== next.sep) {
      ready = loadOnce(finding.signal, () => load(), complain);
      if (past) showMoment();
    } else tree.mark();
    if (before.key !== next.key || !detail.firstChild) showDetail();
    else if (before.tab !== next.tab || before.rev !== next.rev || before.to !== next.to) detail.firstElementChild?.dispatchEvent(new CustomEvent('turn', { detail: next }));
  }

  let ready = Promise.resolve();
  update(first);
  keepFresh(leaving, EVERY, follow);
  return { element, update, ready, focus: tree.focus };
}
