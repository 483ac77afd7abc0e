// @ts-check
/** The moment that a page shows: now, or one of the past. */
import { call } from './api.js';
import { fromText, toLooseText } from './bytes.js';

/**
 * A moment of the past.
 *
 * @typedef {{revision: string, name: import('./bytes.js').Bytes, millis: string|undefined}} Past name: as it stands in an
 *   address, a revision or a time in UTC, so that a link means the same everywhere; millis: when the revision was written
 */

/**
 * Finds the revision of a moment.
 *
 * @param {import('./bytes.js').Bytes|undefined} typed as balsactl takes it: 10m, yesterday 18:00, 57; nothing for now
 * @param {AbortSignal} signal
 * @returns {Promise<Past|null>} null for now
 */
export async function pastAt(typed, signal) {
  if (!typed) return null;
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const found = await call('/balsa/moment', { at: toLooseText(typed), zone }, { signal });
  return found.moment === 'now' ? null : { revision: found.at_revision, name: fromText(found.moment), millis: found.time_ms };
}

/** @param {Past|null} past @returns {string|undefined} for "before" of /balsa/changes */
export const before = past => (past ? String(BigInt(past.revision) + 1n) : undefined);
