/**
 * Finds damage in a running member's files, and decides when that member may stop.
 *
 * <pre>
 *   found by                                  then
 *   a read, or the Verifier                   the member runs on until DamagePolicy lets it go
 *   a comparison of hashes (SelfHashCheck)    it stops at once, because its answers may be wrong
 *   applying an entry, or a start             it cannot run
 * </pre>
 *
 * <p>In each case the member ends with a failure that {@link
 * dev.balsa.server.platform.errors.DataDamagedException#in} recognizes. The package {@code
 * cluster.join} rebuilds it.
 */
package dev.balsa.server.member.damage;
