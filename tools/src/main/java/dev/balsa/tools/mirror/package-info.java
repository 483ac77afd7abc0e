/**
 * Copies a running cluster to another one and keeps it up to date until clients move over.
 *
 * <pre>
 *   source                                            destination
 *   ------                                            -----------
 *   all keys at one revision, page by page   ----&gt;    one transaction per page: puts + position
 *   watch from the next revision             ----&gt;    one transaction per revision: puts, deletions + position
 * </pre>
 *
 * <p>The position is a key of the destination, {@code balsa.mirror/PREFIX>DEST-PREFIX}. It is
 * written in the same transaction as the data, on the condition that it is still what this mirror
 * wrote last. So every change arrives exactly once, a mirror that was killed resumes where it was,
 * and of two mirrors with the same task one stops.
 *
 * <pre>
 *   copy    3f1c9a 120 0 6b6579   copying the keys of revision 120 of cluster 3f1c9a, up to the key 6b6579 so far
 *   follow  3f1c9a 125 0          everything up to revision 125 is there
 *   follow  3f1c9a 125 2          and two changes of the next revision, which is too large for one transaction
 * </pre>
 *
 * <p>If the source compacts changes before the mirror has read them, the mirror copies again, which
 * also removes keys that the source no longer has.
 *
 * <p>A mirror cannot preserve revisions, versions and history of keys (the destination counts its
 * own), leases (see {@link dev.balsa.tools.mirror.ExpiringKeys}), users and roles. A snapshot
 * preserves all of them; see {@code balsautl}.
 */
package dev.balsa.tools.mirror;
