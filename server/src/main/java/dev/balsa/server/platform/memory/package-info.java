/**
 * How much of the Java heap a member takes. {@link dev.balsa.server.platform.memory.MemoryPlan}
 * derives every size from the member's budget, and no other class takes a fraction of the heap.
 */
package dev.balsa.server.platform.memory;
