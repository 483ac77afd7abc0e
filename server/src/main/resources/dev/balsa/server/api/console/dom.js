// @ts-check
/**
 * Makes elements. Keys, values and names become text nodes, never markup.
 *
 * @typedef {Node|string|number|null|undefined|false|any[]} Child
 * @typedef {import('./bytes.js').Bytes} Bytes
 */
import { parts } from './bytes.js';

/**
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Record<string, any>|null} [props] attributes; functions are listeners (onclick), true and false switches
 * @param {...Child} children
 * @returns {HTMLElementTagNameMap[T]}
 */
export function h(tag, props, ...children) {
  const element = document.createElement(tag);
  set(element, props);
  add(element, children);
  return element;
}

/** @param {string} tag @param {Record<string, any>|null} [props] @param {...Child} children */
export function s(tag, props, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  set(element, props);
  add(element, children);
  return element;
}

/** @param {Element} element @param {Record<string, any>|null|undefined} props */
export function set(element, props) {
  for (const [name, value] of Object.entries(props || {})) {
    if (typeof value === 'function') element.addEventListener(name.slice(2), value);
    else if (name === 'value') /** @type {HTMLInputElement} */ (element).value = value;
    else if (typeof value === 'boolean' && !name.startsWith('aria-')) element.toggleAttribute(name, value);
    else if (value !== null && value !== undefined) element.setAttribute(name, String(value));
  }
}

/** @param {Element} parent @param {Child[]} children */
function add(parent, children) {
  for (const child of children) {
    if (Array.isArray(child)) add(parent, child);
    else if (child !== null && child !== undefined && child !== false) parent.append(/** @type {any} */ (child) instanceof Node ? /** @type {Node} */ (child) : String(child));
  }
}

/** @param {Element} parent @param {...Child} children */
export function fill(parent, ...children) {
  parent.replaceChildren();
  add(parent, children);
}

/**
 * Replaces the content only if it differs, so that the focus stays.
 *
 * @param {Element} parent @param {...Child} children
 */
export function refill(parent, ...children) {
  const next = /** @type {Element} */ (parent.cloneNode(false));
  add(next, children);
  if (!next.isEqualNode(parent)) parent.replaceChildren(...next.childNodes);
}

/**
 * Marks the spaces that would look like a single one, or like none.
 *
 * @param {string} text
 */
const withSpaces = text => text.split(/(\s{2,}|^ | $|[^\S ])/).map((part, i) => (i % 2 ? h('span', { class: 'odd blank' }, part) : part));

/**
 * A key, or a part of one; bytes that are not readable text are escaped and marked.
 *
 * @param {Bytes} bytes
 * @param {string} [nothing]
 */
export function keyText(bytes, nothing = '(empty)') {
  if (!bytes) return h('span', { class: 'odd' }, nothing);
  return h('bdi', { class: 'key' }, parts(bytes).map(part => (part.odd ? h('span', { class: 'odd' }, part.text) : withSpaces(part.text))));
}

const ICONS = {
  balsa: 'M12 21V4M12 10l5.200-4M12 10L6.800 6M12 15.500l6-4.300M12 15.500l-6-4.300',
  keys: 'M3 5h6l2 2h10v12H3z',
  history: 'M12 7v5l3 2M4 12a8 8 0 1 0 2.500-5.800M4 4v4h4',
  live: 'M3 12h4l3-8 4 16 3-8h4',
  cluster: 'M5 4h14v6H5zM5 14h14v6H5zM8 7h.01M8 17h.01',
  load: 'M5 20v-9M12 20V4M19 20v-6',
  leases: 'M7 3h10M7 21h10M8 3c0 5 8 5 8 9s-8 4-8 9M16 3c0 5-8 5-8 9s8 4 8 9',
  locks: 'M6 11h12v9H6zM8.500 11V8a3.500 3.500 0 0 1 7 0v3',
  jobs: 'M4 6h16v14H4zM8 3v5M16 3v5M9 14l2 2 4-4',
  access: 'M9 11a3.500 3.500 0 1 0 0-7 3.500 3.500 0 0 0 0 7M3 20c0-4 3-6 6-6s6 2 6 6M16 5a3.500 3.500 0 0 1 0 6M18 14.500c2 .8 3 2.800 3 5.500',
  folder: 'M3 6h6l2 2h10v11H3z',
  file: 'M6 3h8l4 4v14H6zM14 3v4h4',
  open: 'M9 6l6 6-6 6',
  more: 'M6 12h.01M12 12h.01M18 12h.01',
  plus: 'M12 5v14M5 12h14',
  copy: 'M8 8h11v12H8zM5 16V4h11',
  link: 'M10 14a4 4 0 0 0 6 0l3-3a4 4 0 0 0-6-6l-1 1M14 10a4 4 0 0 0-6 0l-3 3a4 4 0 0 0 6 6l1-1',
  edit: 'M4 20h4L19 9l-4-4L4 16z',
  trash: 'M5 7h14M10 4h4M7 7l1 13h8l1-13M10 11v5M14 11v5',
  close: 'M6 6l12 12M18 6L6 18',
  back: 'M15 6l-6 6 6 6',
  theme: 'M12 3a9 9 0 1 0 9 9 7 7 0 0 1-9-9z',
  user: 'M12 12a4 4 0 1 0 0-8 4 4 0 0 0 0 8M5 20c0-4 3-6 7-6s7 2 7 6',
  down: 'M12 4v11M7 11l5 5 5-5M5 20h14',
  up: 'M12 16V5M7 9l5-5 5 5M5 20h14',
  pause: 'M9 5v14M15 5v14',
  play: 'M8 5l11 7-11 7z',
  help: 'M9.500 9a2.500 2.500 0 1 1 3.500 2.300c-.7.3-1 .8-1 1.700M12 17h.01M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18',
  alert: 'M12 4l9 16H3zM12 10v4M12 17h.01',
  search: 'M11 18a7 7 0 1 0 0-14 7 7 0 0 0 0 14M16 16l5 5',
};

/** @typedef {keyof typeof ICONS} Icon */

/** @param {Icon} name */
export const icon = name =>
  s('svg', { class: 'icon', viewBox: '0 0 24 24', 'aria-hidden': 'true' }, s('path', { d: ICONS[name] }));

/**
 * A listener that ignores events while it is at work, as the second click of a double click. What it throws is shown.
 *
 * @param {() => any} action
 */
export function oneAtATime(action) {
  let busy = false;
  return async () => {
    if (busy) return;
    busy = true;
    try {
      await action();
    } catch (e) {
      complain(e);
    }
    busy = false;
  };
}

/**
 * @param {Child} label
 * @param {() => any} action what it throws is shown
 * @param {{icon?: Icon, kind?: string, title?: string, disabled?: boolean}} [look]
 */
export function button(label, action, look = {}) {
  return h('button', {
    type: 'button', class: look.kind || '', title: look.title, 'aria-label': label ? undefined : look.title, disabled: !!look.disabled,
    onclick: oneAtATime(action),
  }, look.icon && icon(look.icon), label && h('span', null, label));
}

/** @returns {HTMLElement} */
function toasts() {
  const there = document.getElementById('toasts');
  if (there) return there;
  const made = h('div', { id: 'toasts', role: 'status', 'aria-live': 'polite' });
  document.body.append(made);
  return made;
}

/**
 * A short message that disappears by itself.
 *
 * @param {Child} text
 * @param {string} [kind]
 */
export function notify(text, kind = '') {
  const toast = h('div', { class: 'toast ' + kind }, text);
  toasts().append(toast);
  setTimeout(() => toast.remove(), kind === 'bad' ? 9000 : 3500);
}

/** @param {any} e */
export function complain(e) {
  if (e?.name === 'AbortError') return;
  notify(e?.message || String(e), 'bad');
}

/** After so long, the user may leave a dialog whose request has no answer. */
const WAIT_MILLIS = 5000;

/**
 * A modal dialog with a form. A request that has been sent cannot be cancelled, so its outcome is reported even if the
 * dialog is gone by then.
 *
 * @param {string} title
 * @param {Child} content the form's fields
 * @param {{ok: string, danger?: boolean, wide?: boolean, stops?: boolean, act: (form: FormData, closed: AbortSignal) => any, cancel?: string|false}} ways
 *   act may refuse by throwing; stops: whether act ends when the dialog is closed; cancel: false for no such button
 * @returns {Promise<any>} what act returned; undefined if the user cancelled
 */
export function ask(title, content, ways) {
  return new Promise(resolve => {
    /** @type {any} */
    let result;
    const closed = new AbortController();
    const wrong = h('p', { class: 'wrong', role: 'alert' });
    const ok = h('button', { class: ways.danger ? 'danger' : 'primary' }, ways.ok);
    const cancel = h('button', { type: 'button', hidden: ways.cancel === false, onclick: () => close() }, ways.cancel || 'Cancel');
    const sent = h('p', { class: 'hint', role: 'status', hidden: true }, 'The request has been sent, and cannot be cancelled. Waiting for the answer…');
    /** Whether act is running, and goes on without the dialog. */
    let committed = false;
    /** @param {boolean} now */
    const commit = now => {
      committed = cancel.disabled = now;
      sent.hidden = !now;
      cancel.textContent = ways.cancel || 'Cancel';
    };
    const form = h('form', {
      method: 'dialog',
      onsubmit: async (/** @type {SubmitEvent} */ event) => {
        event.preventDefault();
        if (ok.disabled) return;
        ok.disabled = true;
        wrong.textContent = '';
        commit(!ways.stops);
        const waited = setTimeout(() => {
          cancel.disabled = false;
          if (committed) cancel.textContent = 'Continue in the background';
        }, WAIT_MILLIS);
        try {
          result = await ways.act(new FormData(form), closed.signal);
          if (result === undefined) result = true;
          dialog.close();
        } catch (e) {
          wrong.textContent = /** @type {any} */ (e)?.message || String(e);
          if (committed && !dialog.open) complain(e);
        }
        clearTimeout(waited);
        commit(false);
        ok.disabled = false;
        if (closed.signal.aborted) resolve(result);
      },
      onkeydown: (/** @type {KeyboardEvent} */ event) => {
        if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) form.requestSubmit(ok);
      },
    }, h('h2', null, title), content, wrong, sent, h('footer', null, cancel, ok));
    const texts = [...form.querySelectorAll('textarea')].map(area => ({ area, before: area.value }));
    const close = async () => {
      if (cancel.disabled) return;
      if (committed || texts.every(({ area, before }) => area.value === before) || await discard()) dialog.close();
    };
    const dialog = h('dialog', {
      class: ways.wide ? 'wide' : '', 'aria-label': title,
      oncancel: (/** @type {Event} */ event) => {
        event.preventDefault();
        close();
      },
      onclose: () => {
        closed.abort();
        dialog.remove();
        if (committed) notify('The request is not cancelled. Its outcome will be shown here.');
        else resolve(result);
      },
    }, form);
    document.body.append(dialog);
    dialog.showModal();
    // Enter confirms, except where that destroys something.
    const input = /** @type {HTMLElement|null} */ (form.querySelector('[autofocus]') || form.querySelector('input, textarea, select'));
    (input || (ways.danger ? cancel : ok)).focus();
  });
}

/** Asks before unsaved text is lost. */
export const discard = () =>
  ask('Discard your changes?', h('p', null, 'They have not been saved.'), { ok: 'Discard', danger: true, cancel: 'Keep editing', act: () => true });

/** @param {string} label @param {HTMLElement} input @param {Child} [hint] */
export const field = (label, input, hint) =>
  h('label', { class: 'field' }, h('span', null, label), input, hint && h('small', null, hint));

/** @param {string} text @param {string} what */
export async function copy(text, what) {
  if (navigator.clipboard) {
    await navigator.clipboard.writeText(text);
  } else { // Without TLS, browsers offer the clipboard to pages from localhost only.
    const area = h('textarea', { value: text });
    (document.querySelector('dialog[open]') || document.body).append(area); // nothing behind a dialog can be selected
    area.select();
    const copied = document.execCommand('copy');
    area.remove();
    if (!copied) throw new Error('The browser has refused to copy this.');
  }
  notify(what + ' copied');
}

/** @param {number|string|bigint} number */
export const count = number => String(number).replace(/\B(?=(\d{3})+$)/g, '\u202f');

/** @param {number|string} number @param {string} one @param {string} [many] */
export const some = (number, one, many = one + 's') => count(number) + ' ' + (String(number) === '1' ? one : many);

/** @param {number|string} bytes */
export function size(bytes) {
  let left = Number(bytes);
  const units = ['B', 'KB', 'MB', 'GB', 'TB'];
  let unit = 0;
  while (left >= 1000 && unit < units.length - 1) {
    left /= 1000;
    unit++;
  }
  return (unit && left < 100 ? left.toFixed(1) : Math.round(left)) + ' ' + units[unit];
}

/** @param {number} seconds */
export function span(seconds) {
  const whole = Math.max(0, Math.round(seconds));
  if (whole < 120) return whole + ' s';
  if (whole < 7200) return Math.round(whole / 60) + ' min';
  if (whole < 172800) return Math.round(whole / 3600) + ' h';
  return Math.round(whole / 86400) + ' days';
}

/**
 * A time in the user's zone, as balsactl and the field for a moment take it again.
 *
 * @param {Date} date
 */
export const stamp = date => new Date(date.getTime() - date.getTimezoneOffset() * 60000).toISOString().slice(0, 19).replace('T', ' ');

/** @param {Date} date */
const offset = date => {
  const minutes = Math.abs(date.getTimezoneOffset());
  return (date.getTimezoneOffset() > 0 ? '-' : '+') + [minutes / 60, minutes % 60].map(part => String(Math.floor(part)).padStart(2, '0')).join(':');
};

/** @param {string|number|undefined} millis */
export function when(millis) {
  if (!millis) return null;
  const date = new Date(Number(millis));
  return h('time', { datetime: date.toISOString(), title: stamp(date) + ' ' + offset(date) }, ago(date));
}

/** @param {Date} date */
function ago(date) {
  const seconds = (Date.now() - date.getTime()) / 1000;
  return seconds < 5 ? 'just now' : seconds < 7200 ? span(seconds) + ' ago' : stamp(date);
}

/** "Just now" does not stay true. */
export function renewTimes() {
  for (const time of document.querySelectorAll('time[datetime]')) refill(time, ago(new Date(String(time.getAttribute('datetime')))));
}

/**
 * Downloads a file.
 *
 * @param {string} name
 * @param {BlobPart[]} content
 * @param {string} type
 */
export function save(name, content, type) {
  const address = URL.createObjectURL(new Blob(content, { type }));
  const link = h('a', { href: address, download: name });
  document.body.append(link);
  link.click();
  link.remove();
  setTimeout(() => URL.revokeObjectURL(address), 60000);
}
