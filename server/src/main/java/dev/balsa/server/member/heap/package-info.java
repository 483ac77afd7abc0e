/**
 * Keeps a member within its share of the Java heap. {@link dev.balsa.server.member.heap.HeapMeter}
 * counts what is taken, {@link dev.balsa.server.member.heap.HeapCost} estimates what a request
 * adds, and {@link dev.balsa.server.member.heap.HeapGuard} decides.
 *
 * <p>The member that receives a request decides before it proposes it. So a refused request has no
 * effect, and applying the log never depends on a heap.
 *
 * <p>The manual lists the rules in {@code memory.md}; a new rule needs a line there.
 */
package dev.balsa.server.member.heap;
