// @ts-check
/** The part of the page Jobs that shows work queues and their dead letters. */
import { fromText } from './bytes.js';
import { ask, button, count, h, keyText, notify, refill, some, span, when } from './dom.js';
import { ofPrefix } from './ranges.js';
import { QUEUE } from './recipes.js';
import { mayWrite, offer } from './rights.js';
import { address } from './route.js';
import { deleteDeadLetter, retry, valueKey, workQueue } from './tasks.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {import('./tasks.js').WorkQueue} WorkQueue */
/** @typedef {import('./tasks.js').DeadLetter} DeadLetter */

const FIRST_LETTERS = 5;
const MORE_LETTERS = 100;

/** @param {() => Promise<void>} again loads the page at once */
export function queueList(again) {
  const element = h('div', { class: 'card scroll jobs work-queues' });
  /** @type {Map<Bytes, number>} */
  const listed = new Map();

  /** @param {WorkQueue} queue @param {DeadLetter} letter @param {string} verb @param {string} effect @param {typeof retry} action */
  function control({ name }, { uid }, verb, effect, action) {
    const danger = action === deleteDeadLetter;
    const confirm = async () => {
      const content = [h('p', null, keyText(uid), ' of ', keyText(name)), h('p', null, effect)];
      if (await ask(verb + ' this dead letter?', content, { ok: verb, danger, act: () => action(name, uid) })) {
        notify(danger ? 'Deleted' : 'Added to the queue');
        await again();
      }
    };
    return offer(button(verb + '…', confirm, { kind: danger ? 'danger writes' : 'writes' }), () => mayWrite(ofPrefix(name + QUEUE)));
  }

  /** @param {WorkQueue} queue @param {DeadLetter} letter */
  function letterRow(queue, letter) {
    const { id, group, attempts, error, errorAt, instance } = letter.state;
    return h('tr', { class: 'dead-letter' },
      h('td', { colspan: 6 },
        h('div', null, 'Dead letter ', h('a', { href: address('keys', { key: valueKey(queue.name, letter.uid) }), title: 'Shows its value' }, keyText(letter.uid)),
          id && [' with the ID ', keyText(fromText(id))], group && [' in the group ', keyText(fromText(group))]),
        h('div', { class: 'error' }, 'Attempt ', attempts, ' failed ', when(Number(errorAt)), instance && ' on ' + instance, ': ', h('code', null, error))),
      h('td', null,
        control(queue, letter, 'Retry', 'It is added to its queue again, with all its attempts, and at the end of its group.', retry),
        control(queue, letter, 'Delete', 'The task and its value are deleted, and it never runs.', deleteDeadLetter)));
  }

  /** @param {WorkQueue} each */
  function rows(each) {
    const note = (/** @type {import('./dom.js').Child} */ content) => h('tr', { class: 'notes' }, h('td', { colspan: 7 }, content));
    const rest = each.dead - each.letters.length;
    return h('tbody', null,
      h('tr', null,
        h('td', null, keyText(each.name)),
        h('td', { 'data-label': 'Backlog' }, count(each.backlog)),
        h('td', { 'data-label': 'Oldest due' }, each.dueMillis ? span(each.dueMillis / 1000) : h('span', { class: 'faint' }, '–')),
        h('td', { 'data-label': 'Delayed' }, count(each.delayed)),
        h('td', { 'data-label': 'Running' }, count(each.running)),
        h('td', { 'data-label': 'Dead letters', class: each.dead ? 'error' : '' }, count(each.dead)),
        h('td', { title: each.workers.join(', ') }, each.workers.length ? some(each.workers.length, 'worker') : h('span', { class: 'role gone' }, 'no worker'))),
      each.unreadable && note(h('div', { class: 'error' }, 'A worker cannot read the task ', h('code', null, each.unreadable),
        ', and logs why. To give it up, use ', h('code', null, 'balsactl queue delete'), '.')),
      each.letters.map(letter => letterRow(each, letter)),
      rest > 0 && note(button(`Show more of the other ${some(rest, 'dead letter')}`, () => {
        listed.set(each.name, each.letters.length + MORE_LETTERS);
        return again();
      })));
  }

  return {
    element,
    /** @param {Bytes} name @param {{signal: AbortSignal}} options */
    read: (name, options) => workQueue(name, listed.get(name) || FIRST_LETTERS, options),
    /** @param {WorkQueue[]} queues */
    show: queues => refill(element, !!queues.length && h('table', { class: 'stacked' },
      h('thead', null, h('tr', null, ['Work queue', 'Backlog', 'Oldest due', 'Delayed', 'Running', 'Dead letters', ''].map(title => h('th', null, title)))), queues.map(rows))),
  };
}
