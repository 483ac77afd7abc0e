// @ts-check
/** Every version of a key that is not compacted, and the difference between two of them. */
import { call } from './api.js';
import { decode, encode } from './bytes.js';
import { button, count, fill, h, refill, size, when } from './dom.js';
import { loadOnce } from './fresh.js';
import { before as beforePast } from './moment.js';
import { ofKey } from './ranges.js';
import { mayWrite, offer } from './rights.js';
import { address, go } from './route.js';
import { problem } from './trouble.js';
import { showChange, showValue } from './values.js';

const PAGE = 50;

/** For the way to a version that the address names. */
const LONG_PAGE = 1000;

/**
 * @param {import('./bytes.js').Bytes} key @param {import('./route.js').Params} params
 * @param {AbortSignal} leaving @param {(old: any) => Promise<void>} back restores a version
 * @param {import('./moment.js').Past|null} past only versions up to then
 */
export function showVersions(key, params, leaving, back, past) {
  const list = h('ol', { class: 'versions' });
  const difference = h('div', { class: 'difference' });
  const more = h('li');
  /** @type {any[]} */
  const versions = [];
  let oldest = 0n;
  /**
   * A version; one that outlived a compaction is read at the compacted revision.
   *
   * @param {string|undefined} revision @param {AbortSignal} signal
   */
  const at = async (revision, signal) => {
    if (!revision) return null;
    const from = BigInt(revision) < oldest ? oldest : revision;
    const answer = await call('/v3/kv/range', { key: encode(key), revision: String(from), serializable: true }, { signal });
    return answer.kvs?.[0] || null;
  };

  /** @param {string|undefined} revision */
  const indexOf = revision => versions.findIndex(each => each.kv.mod_revision === revision);

  /** @param {string} label @param {any} version */
  const restore = (label, version) => offer(button(label, () => back(version), { icon: 'history', kind: 'primary restores' }), () => mayWrite(ofKey(key)));

  /** @param {AbortSignal} signal */
  async function choose(signal) {
    const missing = [params.rev, params.to].find(revision => revision && indexOf(revision) < 0);
    if (missing) {
      fill(difference, h('p', { class: 'nothing' }, `This history has no version of revision ${missing}.`, oldest > 0 && ' It may be compacted.'));
      return;
    }
    const chosen = params.rev ? indexOf(params.rev) : 0;
    const version = versions[chosen];
    if (!version) {
      fill(difference);
      return;
    }
    const base = params.to || versions[chosen + 1]?.kv.mod_revision;
    for (const row of list.children) row.setAttribute('aria-current', String(row.getAttribute('data-revision') === version.kv.mod_revision));
    const marked = /** @type {HTMLElement} */ (list.children[chosen]);
    list.scrollTop += marked.getBoundingClientRect().top - list.getBoundingClientRect().top - list.clientHeight / 2;
    const [before, after] = await Promise.all([at(base, signal), at(version.kv.mod_revision, signal)]);
    const deleted = after ? null : await at(String(BigInt(version.kv.mod_revision) - 1n), signal);
    const choice = h('select', {
      'aria-label': 'Compare with', onchange: () => go('keys', { ...params, tab: 'history', rev: version.kv.mod_revision, to: choice.value }),
    }, versions.filter(each => each !== version).map(each => h('option', { value: each.kv.mod_revision, selected: each.kv.mod_revision === base }, 'revision ' + each.kv.mod_revision)));
    fill(difference,
      h('div', { class: 'bar' }, h('span', null, 'Revision ', h('b', null, version.kv.mod_revision)), choice.options.length > 0 && ['compared with', choice],
        !past && h('a', { href: address('keys', { key, then: version.kv.mod_revision }) }, 'View all keys at this revision'),
        after && (chosen > 0 || past) && restore('Restore this version', after),
        deleted && restore('Restore the deleted value', deleted)),
      after ? before ? showChange(decode(before.value), decode(after.value)) : showValue(decode(after.value))
        : h('p', { class: 'nothing' }, 'The key was deleted at this revision.'));
  }

  /** @param {string|undefined} before @param {number} limit @param {AbortSignal} signal @returns {Promise<string|undefined>} where older versions begin */
  async function load(before, limit, signal) {
    const answer = await call('/balsa/changes', { key: encode(key), before, limit, preview: 1 }, { signal });
    oldest = BigInt(answer.compact_revision);
    more.remove();
    versions.push(...answer.changes);
    list.append(...answer.changes.map((/** @type {any} */ change) => {
      const { kv, type } = change;
      const what = type === 'DELETE' ? 'deleted' : kv.version === '1' ? 'created' : 'changed';
      return h('li', { 'data-revision': kv.mod_revision },
        h('a', { href: address('keys', { ...params, tab: 'history', rev: kv.mod_revision, to: undefined }) },
          h('span', { class: 'what ' + what }, what), h('b', null, count(kv.mod_revision)), h('span', { class: 'faint' }, type === 'PUT' && size(change.size)), change.user && h('span', { class: 'faint' }, change.user), when(change.time_ms)));
    }));
    if (answer.next) {
      fill(more, button('Show older versions', () => load(answer.next, PAGE, leaving), { kind: 'more' }));
      list.append(more);
    } else {
      list.append(h('li', { class: 'end' }, answer.compact_revision > 0 ? 'Older versions are compacted (up to revision ' + count(answer.compact_revision) + ').' : versions.length ? 'No older versions.' : 'This key has no history.'));
    }
    return answer.next;
  }

  /** Whether the list reaches the versions that the address names, and the one before them. */
  const isLongEnough = () => versions.length > 0 && [params.rev, params.to].every(revision =>
    !revision || !/^\d+$/.test(revision) || BigInt(versions[versions.length - 1].kv.mod_revision) < BigInt(revision));

  loadOnce(leaving, async signal => {
    versions.length = 0;
    fill(list);
    let next = await load(beforePast(past), PAGE, signal);
    while (next && !isLongEnough()) next = await load(next, LONG_PAGE, signal);
    await choose(signal);
  }, (e, again) => refill(difference, problem(e, again)));
  return h('div', { class: 'past' }, list, difference);
}
