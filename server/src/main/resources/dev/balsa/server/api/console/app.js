// @ts-check
/** The frame around the pages: navigation, the user, the state of this member. */
import access from './access.js';
import { call, hasUserChanged, loginWith, login, logout, promptly, throughBalsactl, user } from './api.js';
import changes from './changes.js';
import cluster from './cluster.js';
import { ask, button, complain, discard, field, fill, h, icon, notify, renewTimes } from './dom.js';
import { markStale, refreshAll, staleNote } from './fresh.js';
import jobs from './jobs.js';
import keys from './keys.js';
import leases from './leases.js';
import live from './live.js';
import load from './load.js';
import locks from './locks.js';
import { readAbout, renewOffers } from './rights.js';
import { address, discardEdits, go, here, losesEdits } from './route.js';

/**
 * A page: its content, what to do when only the parameters in the address change, when its first content is there, and
 * where the arrow keys begin.
 *
 * @typedef {{element: HTMLElement, update?: (params: import('./route.js').Params) => void, ready?: Promise<void>, focus?: () => void}} Page
 * @typedef {(params: import('./route.js').Params, leaving: AbortSignal) => Page} MakePage
 */

/**
 * All scripts are loaded at the start: a browser never retries one that has failed in an outage.
 *
 * @type {[string, import('./dom.js').Icon, string, string, MakePage][]}
 */
const PAGES = [
  ['keys', 'keys', 'Keys', 'k', keys],
  ['history', 'history', 'History', 'h', changes],
  ['live', 'live', 'Live', 'l', live],
  ['cluster', 'cluster', 'Cluster', 'c', cluster],
  ['load', 'load', 'Load', 'd', load],
  ['leases', 'leases', 'Leases', 'e', leases],
  ['locks', 'locks', 'Locks', 'o', locks],
  ['jobs', 'jobs', 'Jobs', 'j', jobs],
  ['access', 'access', 'Access', 'a', access],
];

const LOOK_MILLIS = 3000;

/** Carries the outcome of a log-out over the reload that clears the page. */
const FAREWELL = 'balsa-farewell';
let farewell = sessionStorage.getItem(FAREWELL);
sessionStorage.removeItem(FAREWELL);

const main = h('main', { id: 'main', tabindex: '-1' });
const links = h('nav', { 'aria-label': 'Pages' }, PAGES.map(([name, sign, title]) =>
  h('a', { href: address(name), 'data-page': name }, icon(sign), h('span', null, title))));
const state = h('a', { id: 'state', href: address('cluster') });
const person = h('span', { id: 'person' }, user() && button(user(), logOut, { icon: 'user', kind: 'quiet', title: 'Log out ' + user() }));

let shown = '';
let leaving = new AbortController();
/** @type {Page|null} */
let page = null;

/** Whether this member serves clients even as a learner. */
let observer = false;

/** Set where the server refuses the console's calls: no page could show anything. */
let refused = false;

async function show() {
  if (refused) return;
  const { page: name, params } = here();
  const found = PAGES.find(each => each[0] === name) || PAGES[0];
  for (const link of links.children) {
    if (link.getAttribute('data-page') === found[0]) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  }
  if (shown === found[0] && page?.update) {
    page.update(params);
    return;
  }
  leaving.abort();
  leaving = new AbortController();
  shown = found[0];
  page = found[4](params, leaving.signal);
  document.title = found[2] + ' · Balsa';
  fill(main, page.element);
  main.scrollTop = 0;
}

/**
 * Asks what the server allows.
 *
 * @param {AbortSignal} [signal]
 */
async function lookAround(signal) {
  try {
    ({ observer } = await readAbout(signal));
  } catch (e) {
    if (/** @type {any} */ (e).status !== 403) throw e;
    refused = true;
    leaving.abort();
    fill(main, h('div', { class: 'nothing', role: 'alert' }, icon('locks'), h('h3', null, 'The console is not available' + (throughBalsactl ? '' : ' as ' + location.hostname)),
      h('p', null, /** @type {Error} */ (e).message)));
  }
}

let gone = false;

/** Shows the state of this member. What it knows without a leader may be old, on every page. */
async function look() {
  const wasGone = gone;
  try {
    const status = await promptly(signal => lookAround(signal).then(() => call('/v3/maintenance/status', {}, { signal, quiet: true })));
    const [alarm] = status.errors || [];
    const leads = status.leader && status.leader === status.header.member_id;
    gone = false;
    state.className = alarm || !status.leader ? 'bad' : 'good';
    state.textContent = !status.leader ? 'no leader' : alarm ? 'alarm: ' + alarm.replace(/^etcdserver: /, '')
      : leads ? 'leader' : !status.isLearner ? 'follower' : observer ? 'observer' : 'learner';
    markStale(look, status.leader ? null : new Error('this member has no leader, so it may lack changes'));
  } catch (e) {
    gone = /** @type {any} */ (e).status === 0;
    state.className = gone ? 'bad' : '';
    state.textContent = gone ? 'unreachable' : '';
    markStale(look, gone ? e : null); // a page asks for a login by itself
  }
  if (wasGone && !gone) refreshAll(true); // their requests may hang on the old connections
}

async function keepLooking() {
  while (!refused) {
    await look();
    renewTimes();
    await new Promise(resolve => setTimeout(resolve, document.hidden ? 10 * LOOK_MILLIS : LOOK_MILLIS));
  }
}

document.addEventListener('visibilitychange', () => document.hidden || look());

/**
 * Nothing of the last user may stay: no value, no typed text, and no request that waits for the login. A reload has to
 * follow. It is not enough, because it waits for the member and can be stopped.
 */
function clearPage() {
  discardEdits();
  leaving.abort();
  fill(document.body);
  document.body.hidden = true; // a late answer may still open a dialog
}

/** Another user gets a new page. */
function followUser() {
  if (!hasUserChanged()) return;
  clearPage();
  location.reload();
}

addEventListener('storage', followUser); // another tab has logged out, or has opened a new link
addEventListener('pageshow', followUser); // the browser has kept this page for its Back button

async function logOut() {
  if (losesEdits({ page: '', params: {} }) && !await discard()) return;
  clearPage();
  sessionStorage.setItem(FAREWELL, await logout());
  location.reload();
}

/** @param {FormData} form */
async function logIn(form) {
  await login(String(form.get('name')), String(form.get('password')));
  if (!hasUserChanged()) return lookAround();
  followUser();
  return new Promise(() => {});
}

loginWith(async () => {
  const done = await ask('Log in', [
    h('p', null, farewell || 'This server requires a user. Only this tab keeps your token.'),
    field('Name', h('input', { name: 'name', required: true, autofocus: true, autocomplete: 'username', value: user() })),
    field('Password', h('input', { name: 'password', type: 'password', autocomplete: 'current-password' })),
  ], { ok: 'Log in', act: logIn });
  farewell = null;
  if (done) refreshAll();
  return !!done;
});

/** theme.js applies it. */
function otherTheme() {
  localStorage.setItem('balsa-theme', document.documentElement.dataset.theme === 'dark' ? 'light' : 'dark');
  dispatchEvent(new Event('balsa-theme'));
}

const HELP = [
  ['/', 'go to the search field'], ['g, then a letter', PAGES.map(([, , title, letter]) => letter + ' ' + title).join(' · ')],
  ['↓', 'go to the keys'], ['↑ ↓ → ←', 'move in the tree, open and close a level'], ['Enter', 'show a key'],
  ['e', 'edit the selected key'], ['Ctrl Enter', 'save'], ['n', 'new key'], ['t', 'light or dark'], ['?', 'this help'],
];

function help() {
  return ask('Keyboard shortcuts', h('dl', { class: 'keyboard' }, HELP.map(([key, what]) => [h('dt', null, h('kbd', null, key)), h('dd', null, what)])),
    { ok: 'Close', act: () => true });
}

/**
 * The button behind a key, unless it is hidden.
 *
 * @param {string} key
 */
const shortcut = key => [.../** @type {NodeListOf<HTMLElement>} */ (main.querySelectorAll(`[data-key="${key}"]`))].find(each => each.getClientRects().length);

let chord = false;
addEventListener('keydown', event => {
  const target = /** @type {HTMLElement} */ (event.target);
  if (event.ctrlKey || event.metaKey || event.altKey || target.matches('input, textarea, select') || document.querySelector('dialog[open]')) return;
  const aim = PAGES.find(each => each[3] === event.key);
  const act = chord && aim ? () => go(aim[0], {})
    : event.key === '/' ? () => /** @type {HTMLElement|null} */ (main.querySelector('input[type=search]'))?.focus()
      : event.key === '?' ? help
        : event.key === 't' ? otherTheme
          : event.key === 'ArrowDown' && page?.focus && !main.contains(target) ? page.focus
            : event.key === 'e' || event.key === 'n' ? () => shortcut(event.key)?.click()
              : null;
  chord = event.key === 'g' && !chord;
  if (act) {
    event.preventDefault();
    act();
  }
});

// The first click of a double click may have put another button under the pointer: Resume for Pause, or that of the next row.
addEventListener('click', event => {
  if (event.detail < 2 || !(/** @type {Element} */ (event.target).closest('button'))) return;
  event.preventDefault();
  event.stopPropagation();
}, true);

let shownAddress = location.hash;
addEventListener('hashchange', async () => {
  const wanted = location.hash;
  if (losesEdits(here())) {
    history.replaceState(null, '', shownAddress || address('keys'));
    if (!await discard()) return;
    discardEdits();
    history.replaceState(null, '', wanted);
  }
  shownAddress = wanted;
  show().catch(complain);
});

const begun = show().catch(complain);
const rights = look();
// The frame and what is in it are painted together, unless the server takes longer than the eye notices.
await Promise.race([Promise.all([rights, begun.then(() => page?.ready)]), new Promise(resolve => setTimeout(resolve, 150))]);
document.body.append(
  h('a', { class: 'skip', href: '#main', onclick: (/** @type {Event} */ event) => {
    event.preventDefault();
    main.focus();
  } }, 'Skip to content'),
  h('header', { id: 'top' },
    h('a', { id: 'name', href: address('keys') }, icon('balsa'), 'Balsa'),
    h('span', { id: 'host' }, location.host), state, h('span', { class: 'read-only' }, 'read-only'), h('span', { class: 'gap' }), person,
    button('', otherTheme, { icon: 'theme', kind: 'quiet', title: 'Light or dark' }),
    button('', help, { icon: 'help', kind: 'quiet', title: 'Keyboard shortcuts' })),
  staleNote, links, main);
renewOffers();
if (farewell && throughBalsactl) notify(farewell);
addEventListener('beforeunload', event => {
  if (losesEdits({ page: '', params: {} })) event.preventDefault();
});
setTimeout(keepLooking, LOOK_MILLIS);
