// @ts-check
/** The differences of two texts, line by line (Myers, "An O(ND) Difference Algorithm", 1986). */
import { count, h, some } from './dom.js';

/** @typedef {{sign: ' '|'-'|'+', line: string}} Line */

/** With more differences, both texts are shown whole. */
const MOST = 1500;
const AROUND = 3;

/** @param {string} before @param {string} after @returns {Line[]} */
export function compare(before, after) {
  const a = before.split('\n');
  const b = after.split('\n');
  let start = 0;
  while (start < a.length && start < b.length && a[start] === b[start]) start++;
  let end = 0;
  while (end < a.length - start && end < b.length - start && a[a.length - 1 - end] === b[b.length - 1 - end]) end++;
  /** @param {string[]} lines @param {Line['sign']} sign @returns {Line[]} */
  const all = (lines, sign) => lines.map(line => ({ sign, line }));
  return [...all(a.slice(0, start), ' '), ...middle(a.slice(start, a.length - end), b.slice(start, b.length - end), all), ...all(a.slice(a.length - end), ' ')];
}

/**
 * @param {string[]} a @param {string[]} b @param {(lines: string[], sign: Line['sign']) => Line[]} all
 * @returns {Line[]}
 */
function middle(a, b, all) {
  /** @type {Map<number, number>[]} */
  const trace = [];
  const reach = new Map([[1, 0]]);
  for (let d = 0; d <= a.length + b.length; d++) {
    if (d > MOST) return [...all(a, '-'), ...all(b, '+')];
    trace.push(new Map(reach));
    for (let k = -d; k <= d; k += 2) {
      const down = k === -d || (k !== d && (reach.get(k - 1) ?? -1) < (reach.get(k + 1) ?? -1));
      let x = down ? reach.get(k + 1) ?? 0 : (reach.get(k - 1) ?? 0) + 1;
      while (x < a.length && x - k < b.length && a[x] === b[x - k]) x++;
      reach.set(k, x);
      if (x >= a.length && x - k >= b.length) return back(a, b, trace);
    }
  }
  return [];
}

/** @param {string[]} a @param {string[]} b @param {Map<number, number>[]} trace @returns {Line[]} */
function back(a, b, trace) {
  /** @type {Line[]} */
  const found = [];
  let x = a.length;
  let y = b.length;
  for (let d = trace.length - 1; d >= 0; d--) {
    const reach = trace[d];
    const k = x - y;
    const down = k === -d || (k !== d && (reach.get(k - 1) ?? -1) < (reach.get(k + 1) ?? -1));
    const from = down ? k + 1 : k - 1;
    const fromX = reach.get(from) ?? 0;
    while (x > fromX + (down ? 0 : 1) && y > fromX - from + (down ? 1 : 0)) {
      found.push({ sign: ' ', line: a[--x] });
      y--;
    }
    if (d > 0) found.push(down ? { sign: '+', line: b[--y] } : { sign: '-', line: a[--x] });
  }
  return found.reverse();
}

/** Unchanged characters around a change within a line, and the most of a line that is shown. */
const NEAR = 60;
const LONGEST = 2000;

/** @param {string} text */
const cut = text => (text.length > LONGEST ? [text.slice(0, LONGEST), more(text.length - LONGEST)] : text);

/** @param {number} characters */
const more = characters => h('span', { class: 'same' }, ` … ${count(characters)} more characters … `);

/** Whole words are marked, unless they are very long. */
const wordBefore = (/** @type {string} */ text) => /(?:^|\W)(\w{1,20})$/.exec(text.slice(-22))?.[1].length || 0;
const wordAfter = (/** @type {string} */ text) => /^(\w{1,20})(?:\W|$)/.exec(text.slice(0, 22))?.[1].length || 0;

/**
 * Both versions of a changed line with the changed part marked; null if they have too little in common.
 *
 * @param {string} before @param {string} after
 * @returns {[import('./dom.js').Child, import('./dom.js').Child]|null}
 */
function within(before, after) {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && before[start] === after[start]) start++;
  let end = 0;
  while (end < shorter - start && before[before.length - 1 - end] === after[after.length - 1 - end]) end++;
  if ((start + end) * 3 < shorter) return null;
  start -= wordBefore(before.slice(0, start));
  end -= wordAfter(before.slice(before.length - end));
  /** @param {string} line */
  const show = line => {
    const changed = line.slice(start, line.length - end);
    return [start > 2 * NEAR ? [more(start - NEAR), line.slice(start - NEAR, start)] : line.slice(0, start), changed && h('mark', null, cut(changed)),
      end > 2 * NEAR ? [line.slice(line.length - end, line.length - end + NEAR), more(end - NEAR)] : line.slice(line.length - end)];
  };
  return [show(before), show(after)];
}

/**
 * What each line shows: lines that were replaced one by one have their changed part marked.
 *
 * @param {Line[]} lines
 */
function contents(lines) {
  /** @type {import('./dom.js').Child[]} */
  const shown = lines.map(({ line }) => cut(line) || ' ');
  for (let i = 0; i < lines.length; i++) {
    if (lines[i].sign !== '-') continue;
    let added = i;
    while (lines[added]?.sign === '-') added++;
    const removed = added - i;
    for (let each = 0; each < removed && lines[added + each]?.sign === '+'; each++) {
      const both = within(lines[i + each].line, lines[added + each].line);
      if (both) [shown[i + each], shown[added + each]] = both;
    }
    i = added - 1;
  }
  return shown;
}

/**
 * Shows the lines that differ and a few around them.
 *
 * @param {string} before
 * @param {string} after
 */
export function showDiff(before, after) {
  const lines = compare(before, after);
  if (lines.every(line => line.sign === ' ')) return h('p', { class: 'nothing' }, 'No difference.');
  const near = lines.map((_, i) => lines.slice(Math.max(0, i - AROUND), i + AROUND + 1).some(line => line.sign !== ' '));
  const shown = contents(lines);
  const rows = [];
  for (let i = 0; i < lines.length; i++) {
    if (near[i]) {
      const { sign } = lines[i];
      rows.push(h('div', { class: sign === '-' ? 'gone' : sign === '+' ? 'come' : '' }, h('span', { class: 'sign' }, sign), shown[i]));
    } else if (!i || near[i - 1]) {
      let same = i;
      while (same < lines.length && !near[same]) same++;
      rows.push(h('div', { class: 'same' }, some(same - i, 'unchanged line')));
    }
  }
  return h('pre', { class: 'diff', tabindex: '0' }, rows);
}
