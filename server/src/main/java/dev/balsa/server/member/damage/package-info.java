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
 */
package dev.balsa.server.member.damage;
