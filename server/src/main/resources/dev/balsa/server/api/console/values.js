// @ts-check
/** Shows a value as what it is. */
import { beginning, parts, toText } from './bytes.js';
import { showDiff } from './diff.js';
import { h } from './dom.js';
import { kubernetes } from './kubernetes.js';
import { message } from './proto.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/**
 * One way to look at a value.
 *
 * @typedef {{name: string, text: string, paint?: (text: string) => import('./dom.js').Child}} Look
 */

/** Characters that a page shows without a pause; the rest on demand. */
const MOST = 200000;

const JSON_PARTS = /"(?:[^"\\]|\\.)*"|[-+0-9.eE]+|true|false|null|[{}[\],:]/g;

/**
 * Indents JSON without parsing it, which would change long numbers.
 *
 * @param {string} text
 */
export function tidyJson(text) {
  let out = '';
  let depth = 0;
  const line = () => '\n' + '  '.repeat(depth);
  const tokens = text.match(JSON_PARTS) || [];
  tokens.forEach((token, i) => {
    const empty = /[{[]/.test(tokens[i - 1]) && /^[}\]]$/.test(token);
    if (token === '}' || token === ']') {
      depth--;
      out += (empty ? '' : line()) + token;
    } else {
      if (i && /^[{[,]$/.test(tokens[i - 1])) out += line();
      out += token === ':' ? ': ' : token;
      if (token === '{' || token === '[') depth++;
    }
  });
  return out;
}

/** @param {string} text */
function isJson(text) {
  if (!/^\s*[[{]/.test(text)) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** @param {string} text */
const paintJson = text =>
  text.split(/("(?:[^"\\]|\\.)*"(?:\s*:)?|\b-?\d[-+0-9.eE]*|\btrue\b|\bfalse\b|\bnull\b)/).map((part, i) =>
    i % 2 === 0 ? part : h('span', { class: part.endsWith(':') ? 'name' : part[0] === '"' ? 'string' : 'number' }, part));

/** @param {string} text */
const paintYaml = text =>
  text.split(/^([ -]*[^\s:#"'][^:\n]*:(?= |$)|\s*#.*$)/m).map((part, i) => (i % 2 === 0 ? part : h('span', { class: /^\s*#/.test(part) ? 'comment' : 'name' }, part)));

/** @param {string} text */
const isYaml = text => {
  const lines = text.split('\n').filter(line => line.trim() && !/^\s*#|^---/.test(line));
  return lines.length > 1 && /^[\w."'/-]+:( |$)/.test(lines[0]) && lines.filter(line => /^\s*(- )?[\w."'/-]+:( |$)|^\s*- /.test(line)).length > lines.length * 0.6;
};

/** @param {Bytes} bytes */
export function hexDump(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const row = [...bytes.slice(at, at + 16)];
    const numbers = row.map(byte => byte.charCodeAt(0).toString(16).padStart(2, '0'));
    lines.push(at.toString(16).padStart(6, '0') + '  ' + numbers.slice(0, 8).join(' ').padEnd(23) + '  ' + numbers.slice(8).join(' ').padEnd(23)
      + '  ' + row.map(byte => (byte >= ' ' && byte <= '~' ? byte : '·')).join(''));
  }
  return lines.join('\n');
}

/**
 * Ways to look at a value, the most specific one first.
 *
 * @param {Bytes} bytes
 * @returns {Look[]}
 */
export function looks(bytes) {
  /** @type {Look[]} */
  const found = [];
  const object = kubernetes(bytes);
  if (object) found.push({ name: 'Kubernetes ' + object.kind, text: object.text, paint: paintYaml });
  const text = toText(bytes);
  const odd = text === null || parts(beginning(bytes, 4096)).some(part => part.odd && !/^(\\x0[9ad])+$/.test(part.text));
  if (text !== null && !object) {
    if (isJson(text)) found.push({ name: 'JSON', text: tidyJson(text), paint: paintJson });
    else if (!odd && isYaml(text)) found.push({ name: 'YAML', text, paint: paintYaml });
    if (!odd || !bytes) found.push({ name: 'Text', text });
  }
  const fields = odd && !object ? message(bytes) : null;
  if (fields) found.push({ name: 'Protobuf', text: fields, paint: paintYaml });
  found.push({ name: 'Bytes', text: hexDump(bytes.slice(0, MOST)) });
  return found;
}

/**
 * The difference of two values, in the most specific form that both have and that shows one.
 *
 * @param {Bytes} before @param {Bytes} after
 */
export function showChange(before, after) {
  const old = looks(before);
  const now = looks(after);
  if (!before) return showDiff('', now[0].text);
  const both = now.map(look => [old.find(each => each.name === look.name), look]).find(([from, to]) => from && from.text !== to?.text);
  if (!both && before !== after) return h('p', { class: 'nothing' }, 'The values differ only after the first 200,000 bytes.');
  return showDiff(both?.[0]?.text || '', both?.[1]?.text || '');
}

/**
 * A value, and ways to look at it.
 *
 * @param {Bytes} bytes
 * @param {string} [chosen] the name of the way that was chosen before
 * @param {(name: string) => void} [onChoice]
 */
export function showValue(bytes, chosen, onChoice) {
  const all = looks(bytes);
  const body = h('pre', { class: 'value', tabindex: '0' });
  /** @param {Look} look @param {boolean} [whole] */
  const show = (look, whole) => {
    const cut = !whole && look.text.length > MOST;
    const text = cut ? look.text.slice(0, MOST) : look.text;
    body.replaceChildren(h('code', null, look.paint && text.length <= MOST ? look.paint(text) : text || h('span', { class: 'odd' }, '(empty)')),
      ...(cut ? [h('button', { type: 'button', onclick: () => show(look, true) }, 'Show the rest')] : []));
    for (const tab of choice.children) tab.setAttribute('aria-pressed', String(tab.textContent === look.name));
  };
  const choice = h('div', { class: 'choice', role: 'group', 'aria-label': 'Show as' }, all.map(look =>
    h('button', {
      type: 'button', onclick: () => {
        show(look);
        onChoice?.(look.name);
      },
    }, look.name)));
  show(all.find(look => look.name === chosen) || all[0]);
  return h('div', { class: 'shown' }, choice, body);
}
