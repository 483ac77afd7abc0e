/**
 * Compares the members after a run: {@link dev.balsa.jepsen.live.judge.Agreement} records their
 * hashes, contents and histories for the checkers; {@link dev.balsa.jepsen.live.judge.Gaps}
 * measures for how long no write succeeded. {@link dev.balsa.jepsen.live.judge.AuditFiles} and
 * {@link dev.balsa.jepsen.live.judge.RevisionDates} check what the history does not hold.
 */
package dev.balsa.jepsen.live.judge;
