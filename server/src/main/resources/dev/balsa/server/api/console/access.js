// @ts-check
/** Users, their roles, and the permissions of the roles. */
import { call, change } from './api.js';
import { encode, fromField, prefixEnd } from './bytes.js';
import { ask, button, complain, field, fill, h, icon, notify, refill } from './dom.js';
import { keepFresh } from './fresh.js';
import { fromFields, rangeText } from './ranges.js';
import { currentCaller, readAbout } from './rights.js';
import { problem } from './trouble.js';

const REFRESH_MILLIS = 5000;

const auth = (/** @type {string} */ what, /** @type {object} */ body = {}) => change('/v3/auth/' + what, body);

const self = () => currentCaller().user;

/** @type {Record<string, string>} */
const WORDS = { READ: 'read', WRITE: 'write', READWRITE: 'read and write' };

/** @type {import('./app.js').MakePage} */
export default function access(_, leaving) {
  const state = h('div');
  const users = h('div', { class: 'card scroll' });
  const roles = h('div', { class: 'members' });
  const newUser = h('header', { class: 'administers' }, h('h2', null, 'Users'), button('New user', addUser, { icon: 'plus', kind: 'writes' }));
  const newRole = button('New role', addRole, { icon: 'plus', kind: 'writes administers' });
  /** The revision of the users and roles that are shown, as far as root has asked. */
  let shown = '';

  /** @param {AbortSignal} signal */
  async function show(signal) {
    const read = (/** @type {string} */ what, /** @type {object} */ body = {}) => call('/v3/auth/' + what, body, { signal });
    const readRoles = (/** @type {string[]} */ names) => Promise.all(names.map(async role => ({ role, perm: (await read('role/get', { role })).perm || [] })));
    const listed = await read('user/list').catch(e => {
      if (e.isDenied) return null;
      throw e;
    });
    const { auth_enabled: enabled } = await readAbout(signal);
    if (!listed) {
      showOwn(await readRoles((await read('user/get', { name: self() })).roles || []));
      return;
    }
    const revision = [(await read('status')).authRevision, enabled, self()].join();
    if (revision === shown) return;
    /** @type {string[]} */
    const names = (await read('user/list')).users || [];
    /** @type {string[]} */
    const all = (await read('role/list')).roles || [];
    const found = await Promise.all(names.map(async name => ({ name, roles: (await read('user/get', { name })).roles || [] })));
    const rights = await readRoles(all);
    shown = revision;
    const ready = found.some(each => each.name === 'root' && each.roles.includes('root'));
    fill(state, enabled
      ? h('div', { class: 'note good' }, icon('locks'), h('p', null, h('b', null, 'Authentication is on. '), 'Every client must log in', self() ? ['; you are ', h('b', null, self())] : '', '.'), button('Turn off…', switchOff, { kind: 'danger writes' }))
      : h('div', { class: 'note' }, icon('locks'), h('p', null, h('b', null, 'Authentication is off. '), 'Every client that can reach this server has full access.', !ready && ' To turn it on, create the user root first.'),
        ready ? button('Turn on…', switchOn, { kind: 'primary writes' }) : button('Create root…', () => makeRoot(names.includes('root')), { kind: 'primary writes' })));
    fill(users, h('table', { class: 'users' }, h('thead', null, h('tr', null, ['User', 'Roles', ''].map(title => h('th', null, title)))),
      h('tbody', null, found.map(each => userRow(each, all)), !found.length && h('tr', null, h('td', { colspan: 3, class: 'nothing' }, 'No users yet.')))));
    fill(roles, rights.map(each => roleCard(each)), !rights.length && h('p', { class: 'nothing' }, 'No roles yet. A role grants its users access to keys or prefixes.'));
  }

  /**
   * What a user sees who is not root.
   *
   * @param {{role: string, perm: any[]}[]} rights
   */
  function showOwn(rights) {
    shown = '';
    fill(users);
    fill(state, h('div', { class: 'note' }, icon('locks'), h('p', null, 'You are ', h('b', null, self()), '. These are your roles; only root can see and change all users and roles.')));
    fill(roles, rights.map(each => roleCard(each, true)));
  }

  /** @param {{name: string, roles: string[]}} each @param {string[]} all */
  function userRow({ name, roles: has }, all) {
    const free = [...new Set([...all, 'root'])].filter(role => !has.includes(role));
    const give = h('select', { class: 'writes', 'aria-label': 'Add a role to ' + name, onchange: () => act(auth('user/grant', { user: name, role: give.value })) },
      h('option', { value: '' }, 'Add role…'), free.map(role => h('option', null, role)));
    return h('tr', null, h('td', null, h('b', null, name)),
      h('td', null, h('span', { class: 'chips' }, has.map(role => h('span', { class: 'chip' }, role,
        button('', () => act(auth('user/revoke', { name, role })), { icon: 'close', kind: 'quiet writes', title: 'Remove role ' + role + ' from ' + name }))), free.length > 0 && give)),
      h('td', null, button('Password…', () => password(name), { kind: 'writes' }), button('Delete…', () => sure(`Delete user ${name}?`, 'They can no longer log in, and their current sessions end.', () => auth('user/delete', { name })), { kind: 'danger writes' })));
  }

  /** @param {{role: string, perm: any[]}} each @param {boolean} [looking] without buttons */
  function roleCard({ role, perm }, looking = false) {
    return h('article', { class: 'card member' }, h('header', null, h('h2', null, role)),
      h('ul', { class: 'rights' }, perm.map(right => h('li', null, h('span', { class: 'what' }, WORDS[right.permType || 'READ']), h('span', { class: 'label' }, rangeText(fromFields(right))),
        !looking && button('', () => act(auth('role/revoke', { role, key: right.key, range_end: right.range_end })), { icon: 'close', kind: 'quiet writes', title: 'Revoke this permission' }))),
      !perm.length && h('li', { class: 'faint' }, role === 'root' ? 'full access' : 'no permissions yet')),
      !looking && h('div', { class: 'bar' }, role !== 'root' && button('Grant access…', () => grant(role), { icon: 'plus', kind: 'writes' }),
        button('Delete…', () => sure(`Delete role ${role}?`, 'Its users lose the access that it grants.', () => auth('role/delete', { role })), { kind: 'danger writes' })));
  }

  /** @param {Promise<any>} done */
  async function act(done) {
    try {
      await done;
    } catch (e) {
      complain(e);
    }
    shown = ''; // resets the list of roles that was used
    await load();
  }

  /** @param {string} title @param {string} what @param {() => Promise<any>} doIt */
  async function sure(title, what, doIt) {
    if (await ask(title, h('p', null, what), { ok: 'Delete', danger: true, act: doIt })) await load();
  }

  const secret = () => field('Password', h('input', { name: 'password', type: 'password', required: true, autocomplete: 'new-password' }));

  /** @param {string} name */
  async function password(name) {
    if (await ask('New password for ' + name, secret(), { ok: 'Change', act: form => auth('user/changepw', { name, password: form.get('password') }) })) notify('Password changed');
  }

  async function addUser() {
    if (await ask('New user', [field('Name', h('input', { name: 'name', required: true, autocomplete: 'off' })), secret()],
      { ok: 'Add', act: form => auth('user/add', { name: form.get('name'), password: form.get('password') }) })) await load();
  }

  /** @param {boolean} exists whether there is a user root, who lacks the role */
  async function makeRoot(exists) {
    if (await ask('Create root', [
      h('p', null, exists && 'The user root exists, and gets this password and the role root. ', 'Root has full access. Store its password safely: without it, users can no longer be managed.'), secret(),
    ], {
      ok: 'Create', act: async form => {
        await auth(exists ? 'user/changepw' : 'user/add', { name: 'root', password: form.get('password') });
        await auth('user/grant', { user: 'root', role: 'root' });
      },
    })) await load();
  }

  async function addRole() {
    if (await ask('New role', field('Name', h('input', { name: 'name', required: true, autocomplete: 'off' })), { ok: 'Add', act: form => auth('role/add', { name: form.get('name') }) })) await load();
  }

  /** @param {string} role */
  async function grant(role) {
    if (await ask('Grant ' + role + ' access', [
      field('Key or prefix', h('input', { name: 'key', spellcheck: 'false', autocapitalize: 'off', placeholder: '/config/' })),
      h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'prefix', checked: true }), 'All keys with this prefix; leave it empty for all keys'),
      field('Access', h('select', { name: 'type' }, ['READWRITE', 'READ', 'WRITE'].map(type => h('option', { value: type }, WORDS[type])))),
    ], {
      ok: 'Grant', act: form => {
        const key = fromField(String(form.get('key')));
        if (!key && !form.get('prefix')) throw new Error('Enter a key.');
        return auth('role/grant', { name: role, perm: { permType: form.get('type'), key: encode(key || '\0'), range_end: form.get('prefix') ? encode(prefixEnd(key)) : '' } });
      },
    })) await load();
  }

  async function switchOn() {
    if (await ask('Turn on authentication?', h('p', null, 'Every client must then log in and is limited to the permissions of its roles. Clients that do not log in are refused immediately.'),
      { ok: 'Turn on', danger: true, act: () => auth('enable') })) await load();
  }

  async function switchOff() {
    if (await ask('Turn off authentication?', h('p', null, 'Every client that can reach this server then has full access.'), { ok: 'Turn off', danger: true, act: () => auth('disable') })) await load();
  }

  /** @type {() => Promise<void>} */
  const load = keepFresh(leaving, REFRESH_MILLIS, show, (e, loaded) => loaded || refill(state, problem(e, load)));
  return {
    element: h('div', { class: 'page' },
      h('header', null, h('h1', null, 'Users and roles')), state,
      newUser, users, h('header', null, h('h2', null, 'Roles'), newRole), roles),
  };
}
