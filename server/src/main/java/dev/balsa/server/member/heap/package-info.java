/**
 * Keeps a member within its share of the Java heap. {@link dev.balsa.server.member.heap.HeapMeter}
 * counts what is taken, {@link dev.balsa.server.member.heap.HeapCost} estimates what a request
 * adds, and {@link dev.balsa.server.member.heap.HeapGuard} decides.
 *
 * <p>The member that receives a request decides before it proposes it. So a refused request has no
 * effect, and applying the log never depends on a heap.
 *
 * <p>As the share fills, counting the writes under way:
 *
 * <ol>
 *   <li>At 85 %, or if a write does not fit, the leader compacts the older half of the history, as
 *       long as that makes room and no voter keeps its history.
 *   <li>At 87.5 %, puts and grants are refused.
 *   <li>At 90.6 %, so are the small results with which the handlers of a queue finish their tasks.
 *   <li>At 93.75 %, so are leases of up to ten minutes, and the {@link
 *       dev.balsa.server.member.heap.CoordinationWrites} of locks, elections, jobs and partitions.
 *       The writes that a lock guards are ordinary ones.
 *   <li>At 100 %, so are watchers, which also get no more than half of the share.
 *   <li>At 125 %, so are users and Kubernetes' compactor.
 * </ol>
 *
 * <p>A delete or an {@code ignore_value} transaction that the heap could not apply is refused at
 * any level, and so is a put that makes its lease too large to revoke. While a delete runs, each
 * key takes about 256 bytes plus five times its length.
 *
 * <p>An observer's share grows while its heap has room. So does that of a voter which had no say in
 * its data: see {@link dev.balsa.server.member.heap.ShareUse}. A share is new until a voter has
 * started within it, and again after a run with another size, but not after a rollback.
 *
 * <p>{@code memory.md} in the manual has what an operator acts on.
 */
package dev.balsa.server.member.heap;
