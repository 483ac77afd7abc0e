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
 */
package dev.balsa.server.platform.memory;
