// @ts-check
/** Charts of the last minutes. */
import { h, s } from './dom.js';

const WIDTH = 300;
const HEIGHT = 90;

/**
 * The next round number, for the top of the scale.
 *
 * @param {number} value
 */
function round(value) {
  if (value <= 0) return 1;
  const unit = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 3, 5, 10].map(step => step * unit).find(step => step >= value * 0.999) || value;
}

/**
 * @param {string} title
 * @param {number[]} times in milliseconds
 * @param {{name: string, values: number[]}[]} lines the first is the main one
 * @param {(value: number) => string} write
 */
export function plot(title, times, lines, write) {
  const top = round(Math.max(...lines.flatMap(line => line.values), 0));
  const from = times[0];
  const length = Math.max(1, times[times.length - 1] - from);
  /** @param {number} i */
  const x = i => ((times[i] - from) / length) * WIDTH;
  /** @param {number} value */
  const y = value => HEIGHT - (value / top) * (HEIGHT - 4) - 1;
  const now = times.length - 1;
  const numbers = lines.map(() => h('b'));
  const time = h('span', { class: 'faint' });
  const mark = s('line', { class: 'mark', y1: 0, y2: HEIGHT });
  /** @param {number} i */
  const show = i => {
    lines.forEach((line, each) => { numbers[each].textContent = write(line.values[i] ?? 0); });
    time.textContent = i === now ? 'now' : new Date(times[i]).toLocaleTimeString();
    mark.setAttribute('x1', String(x(i)));
    mark.setAttribute('x2', String(x(i)));
    mark.toggleAttribute('hidden', i === now);
  };
  const picture = s('svg', {
    viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': title,
    onpointermove: (/** @type {PointerEvent} */ event) => {
      const box = picture.getBoundingClientRect();
      const wanted = from + ((event.clientX - box.left) / box.width) * length;
      const next = times.findIndex(each => each >= wanted);
      show(next < 0 ? now : next);
    },
    onpointerleave: () => show(now),
  }, lines.map((line, i) => {
    const path = line.values.map((value, at) => (at ? 'L' : 'M') + x(at).toFixed(1) + ' ' + y(value).toFixed(1)).join('');
    return [i === 0 && s('path', { class: 'area', d: path + `L${WIDTH} ${HEIGHT}L0 ${HEIGHT}Z` }), s('path', { class: 'line line' + i, d: path })];
  }), mark);
  show(now);
  return h('figure', { class: 'plot card' },
    h('figcaption', null, h('h3', null, title), time),
    h('div', { class: 'legend' }, lines.map((line, i) => h('span', { class: 'key' + i }, line.name, ' ', numbers[i]))),
    h('div', { class: 'picture' }, h('span', { class: 'top' }, write(top)), picture));
}
