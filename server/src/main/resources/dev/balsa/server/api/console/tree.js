// @ts-check
/** Keys as a tree that loads each level when it is opened. */
import { decode } from './bytes.js';
import { complain, count, fill, h, icon, keyText, refill } from './dom.js';
import { address } from './route.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

const PAGE = 100;
const MAX_ENTRIES = 1000;

/**
 * @typedef {{
 *   read: (prefix: Bytes, from: Bytes, limit: number) => Promise<any>,
 *   params: () => import('./route.js').Params,
 *   leaveUp: () => void
 * }} Source read: a part of a level; leaveUp: moves the focus above the tree
 */

/** @param {Source} source */
export function keyTree({ read, params, leaveUp }) {
  const element = h('div', { role: 'tree', 'aria-label': 'Keys', onkeydown: keyboard });
  /**
   * Every level above one of these is open, and stays so when the tree is read again.
   *
   * @type {Set<Bytes>}
   */
  const open = new Set();

  /**
   * Reads as many entries of a level as an element shows, and no fewer than a page.
   *
   * @param {Bytes} prefix @param {HTMLElement|null} parent
   */
  async function readShown(prefix, parent) {
    // The user may scroll on meanwhile.
    const shown = () => Math.max(PAGE, parent?.querySelectorAll(':scope > [data-row]').length || 0);
    const level = await read(prefix, '', Math.min(MAX_ENTRIES, shown()));
    while (level.next && parent && level.entries.length < shown()) {
      const rest = await read(prefix, decode(level.next), Math.min(MAX_ENTRIES, shown() - level.entries.length));
      level.entries.push(...rest.entries);
      level.next = rest.next;
    }
    return level;
  }

  /**
   * Makes the rows of a level match what was read, and leaves those that have not changed in place,
   * so that focus and scroll position stay.
   *
   * @param {HTMLElement} parent @param {any} level @param {Bytes} prefix @param {number} depth
   */
  async function fit(parent, level, prefix, depth) {
    const first = !parent.firstChild;
    /** @type {Map<string, any>} */
    const wanted = new Map(level.entries.map((/** @type {any} */ entry) => [entry.prefix === undefined ? entry.key : entry.prefix + '/', entry]));
    /** @type {Map<string|null, HTMLElement>} */
    const there = new Map();
    for (const child of /** @type {HTMLElement[]} */ ([...parent.children])) {
      const id = child.getAttribute('data-row');
      if (id && wanted.has(id)) there.set(id, child);
      else child.remove();
    }
    let place = parent.firstElementChild;
    const opened = [];
    for (const [id, entry] of wanted) {
      let row = there.get(id);
      if (row) {
        place = row.nextElementSibling;
        renew(row, entry);
      } else {
        row = entry.prefix === undefined ? leaf(entry, prefix, depth) : branch(entry, prefix, depth);
        row.setAttribute('data-row', id);
        row.classList.toggle('new', !first);
        parent.insertBefore(row, place);
      }
      const name = decode(entry.prefix);
      if (name && [...open].some(each => each.startsWith(name))) opened.push(expand(row, name, depth));
    }
    if (level.next) parent.append(more(decode(level.next), prefix, depth));
    await Promise.all(opened);
  }

  /** @param {Bytes} from @param {Bytes} prefix @param {number} depth */
  function more(from, prefix, depth) {
    const button = h('button', {
      type: 'button', class: 'more', onclick: async () => {
        seen.disconnect();
        button.disabled = true;
        try {
          const rest = await read(prefix, from, PAGE);
          const next = h('div');
          await fit(next, rest, prefix, depth);
          button.replaceWith(...next.childNodes);
          mark();
        } catch (e) {
          button.disabled = false;
          complain(e);
        }
      },
    }, 'Show more');
    const seen = new IntersectionObserver(entries => entries.some(each => each.isIntersecting) && button.click());
    seen.observe(button);
    return button;
  }

  /** @param {any} entry */
  const version = entry => entry.version !== '1' && h('span', { class: 'pill faint', title: 'Writes since it was created' }, 'v' + entry.version);

  /** @param {any} entry @param {Bytes} prefix @param {number} depth */
  function leaf(entry, prefix, depth) {
    const key = decode(entry.key);
    return h('div', { role: 'treeitem', 'aria-level': depth, 'aria-selected': 'false', 'data-entry': entry.key },
      h('a', { class: 'row', tabindex: '-1', href: address('keys', { ...params(), key }) },
        h('span', { class: 'turn' }), icon('file'), h('span', { class: 'label' }, keyText(key.slice(prefix.length), '(the prefix itself)')), version(entry)));
  }

  /** @param {any} entry @param {Bytes} prefix @param {number} depth */
  function branch(entry, prefix, depth) {
    const name = decode(entry.prefix);
    const row = h('div', { role: 'treeitem', 'aria-level': depth, 'aria-expanded': 'false', 'data-entry': entry.prefix },
      h('div', {
        class: 'row', tabindex: '-1', onclick: (/** @type {Event} */ event) => {
          if (/** @type {Element} */ (event.target).closest('a')) return;
          focusRow(row);
          turn(row, name, depth).catch(complain);
        },
      }, h('span', { class: 'turn' }, icon('open')), icon('folder'), h('span', { class: 'label' }, keyText(name.slice(prefix.length))),
      h('span', { class: 'pill', title: 'Keys below' }, count(entry.keys)),
      h('a', { class: 'into', tabindex: '-1', title: 'Show only this', 'aria-label': 'Show only this', href: address('keys', { ...params(), at: name, find: undefined }) }, icon('search'))));
    return row;
  }

  /** @param {HTMLElement} row @param {any} entry */
  function renew(row, entry) {
    const pill = row.querySelector('.pill');
    if (entry.prefix !== undefined) fill(/** @type {Element} */ (pill), count(entry.keys));
    else {
      pill?.remove();
      const now = version(entry);
      if (now) row.firstElementChild?.append(now);
    }
  }

  /** @param {HTMLElement} row @param {Bytes} name @param {number} depth */
  async function turn(row, name, depth) {
    if (row.getAttribute('aria-expanded') === 'true') {
      for (const each of open) if (each.startsWith(name)) open.delete(each);
      row.querySelector('[role=group]')?.remove();
      row.setAttribute('aria-expanded', 'false');
    } else {
      open.add(name);
      await expand(row, name, depth).catch(e => {
        open.delete(name);
        row.setAttribute('aria-expanded', 'false'); // else it would look empty
        throw e;
      });
      mark();
    }
  }

  /**
   * Reads what is below a branch, or reads it again.
   *
   * @param {HTMLElement} row @param {Bytes} name @param {number} depth
   */
  async function expand(row, name, depth) {
    row.setAttribute('aria-expanded', 'true');
    const there = /** @type {HTMLElement|null} */ (row.querySelector('[role=group]'));
    const group = there || h('div', { role: 'group' });
    await fit(group, await readShown(name, there), name, depth + 1);
    if (!there && row.getAttribute('aria-expanded') === 'true' && !row.querySelector('[role=group]')) row.append(group);
  }

  /** Shows which key is selected. */
  function mark() {
    const { key } = params();
    const wanted = key === undefined ? null : btoa(key);
    for (const row of element.querySelectorAll('[role=treeitem]:not([aria-expanded])')) {
      row.setAttribute('aria-selected', String(row.getAttribute('data-entry') === wanted));
    }
    const focus = element.querySelector('[aria-selected=true] > .row') || element.querySelector('.row');
    if (!element.querySelector('.row[tabindex="0"]')) focus?.setAttribute('tabindex', '0');
  }

  /** @param {Element|null|undefined} item */
  function focusRow(item) {
    const row = /** @type {HTMLElement|null|undefined} */ (item?.querySelector('.row'));
    if (!row) return;
    for (const other of element.querySelectorAll('.row[tabindex="0"]')) other.setAttribute('tabindex', '-1');
    row.setAttribute('tabindex', '0');
    row.focus();
  }

  /** @param {KeyboardEvent} event */
  function keyboard(event) {
    const item = /** @type {HTMLElement} */ (event.target).closest('[role=treeitem]');
    if (!item) return;
    const rows = [...element.querySelectorAll('[role=treeitem]')];
    const position = rows.indexOf(item);
    const expanded = item.getAttribute('aria-expanded');
    const click = () => /** @type {HTMLElement} */ (item.querySelector('.row')).click();
    /** @type {Record<string, () => void>} */
    const moves = {
      ArrowDown: () => focusRow(rows[position + 1]),
      ArrowUp: () => (position ? focusRow(rows[position - 1]) : leaveUp()),
      Home: () => focusRow(rows[0]),
      End: () => focusRow(rows[rows.length - 1]),
      ArrowRight: () => (expanded === 'false' ? click() : expanded && focusRow(rows[position + 1])),
      ArrowLeft: () => (expanded === 'true' ? click() : focusRow(item.parentElement?.closest('[role=treeitem]'))),
      Enter: click,
      ' ': click,
    };
    if (moves[event.key]) {
      event.preventDefault();
      event.stopPropagation();
      moves[event.key]();
    }
  }

  const root = h('div', { class: 'level' });
  const heading = h('p', { class: 'summary' });
  const results = h('div', { class: 'level' });
  const footer = h('div');
  const found = h('div', { class: 'found', hidden: true }, heading, results, footer);
  return {
    element,
    /** Below the tree: what a search has found. */
    found,
    mark,
    /** Moves the focus to the selected key, or to the first one. */
    focus: () => focusRow(element.querySelector('.row[tabindex="0"]')?.parentElement),
    /** @param {Bytes} prefix @param {boolean} again whether it is the level that is shown */
    readFirstLevel: (prefix, again) => readShown(prefix, again ? root : null),
    /** Another tree: nothing of the last one stays. */
    clear() {
      open.clear();
      const { key } = params();
      if (key !== undefined) open.add(key); // and so every level above it
      fill(root);
      fill(results);
      found.hidden = true;
      fill(element, root, found);
    },
    /** @param {any} level the first one @param {Bytes} prefix */
    async show(level, prefix) {
      if (root.parentElement !== element) fill(element, root, found);
      await fit(root, level, prefix, 1);
      mark();
    },
    /**
     * Shows what a search has found. Rows that it found before stay as they are.
     *
     * @param {import('./dom.js').Child} title nothing to hide the result @param {any[]} entries
     * @param {import('./dom.js').Child} below
     */
    showFound(title, entries, below) {
      refill(footer, below);
      found.hidden = !title;
      fill(heading, title);
      return fit(results, { entries }, '', 1).then(mark);
    },
  };
}
