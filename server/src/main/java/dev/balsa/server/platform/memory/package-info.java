/**
 * How much of the Java heap a member takes. {@link dev.balsa.server.platform.memory.MemoryPlan}
 * derives every size from the member's budget, and no other class takes a fraction of the heap.
 *
 * <p>Beside what {@code memory.md} names, these can take a member beyond its budget for a while:
 *
 * <ul>
 *   <li>the keys of a large delete, while it is applied;
 *   <li>work that has borrowed from the share, until its calls end;
 *   <li>log entries that are not committed yet, by as much as the leader has writes in progress;
 *   <li>the records of exactly-once writes and of simple tokens, a few megabytes each if there are
 *       thousands of clients;
 *   <li>an upload to S3, by 16 MiB;
 *   <li>about 20 bytes for each key whose large value is read repeatedly.
 * </ul>
 *
 * <p>If you set only the budget, the share takes half of it at most. If you raise only the share,
 * say by 100 MiB, an embedded member's budget also grows by 100 MiB. A budget must leave 30 MiB
 * beside the share, and more if you raise {@code --max-request-bytes}; otherwise the member refuses
 * to start. The members of one {@code EmbeddedBalsa} divide one budget, but each of them gets the
 * whole share that you set.
 *
 * <p>Leave room for what the budget does not cover:
 *
 * <ul>
 *   <li><b>Results that your application holds,</b> and the values of an embedded member without a
 *       directory.
 *   <li><b>A second copy of the keys,</b> while a member loads the leader's snapshot.
 *   <li><b>Direct memory.</b> If {@code -XX:MaxDirectMemorySize} is below the heap, members and
 *       clients need about 5 MB of it, plus 50 KB for each client that has stopped reading.
 *   <li><b>Garbage.</b> Under a burst of large values, the heap grows far beyond what is live, and
 *       shrinks minutes later. Set {@code -Xmx} if the machine has other work.
 * </ul>
 *
 * <p>Before an embedded member gives up for lack of heap, or refuses your application a large
 * result, it asks for a garbage collection. That can clear your soft references.
 *
 * <p>On Windows, a server whose heap runs out prints only {@code OutOfMemoryError}. With G1, the
 * launcher has a server collect its garbage every two minutes, which gives memory back to the
 * system; {@code -XX:+DisableExplicitGC} prevents that.
 */
package dev.balsa.server.platform.memory;
