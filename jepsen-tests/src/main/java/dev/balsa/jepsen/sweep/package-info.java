/**
 * Fails every operation of a member once, and checks what the member does about it.
 *
 * <pre>
 *   Sweep                  SweepWorker, a JVM of its own
 *     list a scenario ---- a Trial without a failure records its points
 *     for each case   ---- a Trial fails that point; FileHook or AllocationHook asks the Injector
 *     findings       &lt;---- the checks of the Trial, Messages and Leaks
 * </pre>
 *
 * <p>A point is a call of the C library on a file, or the first allocation of a task. It is
 * identified by its place in the code and not by its position, so it is found again although
 * threads run in another order, and the repetitions of a loop count once. A case is a point with a
 * {@link dev.balsa.jepsen.sweep.Failure}.
 *
 * <p>Each scenario runs standalone and embedded, plain and encrypted. In an embedded member, all
 * calls of one kind on one thread count as one point. Allocations inside the JDK and libraries
 * never fail. The cluster of a scenario has one voter and at most one observer, without TLS or
 * users. A failed sync loses no data here; the simulator covers that.
 *
 * <p>Only EIO on a read, or EIO that lasts, may count as damage, which needs a rebuild or an
 * operator. Where no other member could rebuild it, or it was sending a snapshot, the sweep deletes
 * the record of that damage. Where the JDK or RocksDB drops the cause of a failure, a message may
 * give their guess instead.
 *
 * <p>Some points of background work depend on timing, so one or two cases in a hundred miss their
 * point; {@code --passed} tries them again. A heap that stays full hits the other threads wherever
 * they are, so such a case can find something new in any run.
 *
 * <p>The sweep needs Linux and {@code gcc}. A clean run shows that:
 *
 * <ul>
 *   <li>No acknowledged write is lost, no answer is wrong, and nothing hangs.
 *   <li>A member that cannot read or write is not ready, and its messages name the file and the
 *       cause.
 *   <li>When the failure ends, the member works or can be started again. No thread, file or socket
 *       is left over.
 * </ul>
 */
package dev.balsa.jepsen.sweep;
