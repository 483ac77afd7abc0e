/**
 * Finds damage in a running member's files, and decides what follows from damage of any kind.
 * Detectors only report; {@link dev.balsa.server.member.damage.DamagePolicy} decides.
 *
 * <pre>
 *   found by                                  then
 *   a read, or the Verifier                   the member runs on until the policy lets it stop
 *   a comparison of hashes (SelfHashCheck)    the same, if the policy finds its data wrong
 *   a write into a deleted directory          the same, but it acknowledges nothing more
 *   a leader that counts on lost entries      the policy stops it at once
 *   applying an entry, or a start             it cannot run
 * </pre>
 *
 * <p>In each case the member ends with a failure that {@link
 * dev.balsa.server.platform.errors.DataDamagedException#in} recognizes. The package {@code
 * cluster.join} rebuilds it when the policy allows that.
 *
 * <p>The policy also decides when a member that others contradict stops: for another history, a
 * removal that its log does not have, or a second process with its ID. The answers to a survey of
 * {@code cluster.join} are weighed there, and never stop a member that has a leader.
 *
 * <p>While the quorum needs a damaged member, reads of its damaged blocks fail with {@code
 * UNAVAILABLE}. A rebuild waits until the member would be admitted again, and a voter is not
 * rebuilt while membership changes are paused. If the damage returns, the member waits at least 10
 * s before its second rebuild, 1 min before the third, and 10 min before the fourth.
 *
 * <p>The daily verification takes half a percent of one thread, or five percent if a pass is late.
 * Damage on the disk is found only after the block has left the operating system's cache.
 *
 * <p>A member that has lost both files with its history ID may take the data of a newly founded
 * cluster. A cluster from etcd gets such an ID once all members run Balsa and have been connected.
 *
 * <p>The alarm about a member that an operator has to rebuild ends when its old ID is removed. If
 * alarms name too many voters to rebuild them, and their hashes differ, the operator decides as in
 * a tie.
 */
package dev.balsa.server.member.damage;
