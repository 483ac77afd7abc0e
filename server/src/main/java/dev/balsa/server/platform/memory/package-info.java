/**
 * How much of the Java heap a member takes. {@link dev.balsa.server.platform.memory.MemoryPlan}
 * derives every size from the member's budget, and no other class takes a fraction of the heap.
 *
 * <p>The documentation of {@code dev.balsa.embedded} says what the budget does not cover.
 *
 * <p>On Windows, a server whose heap runs out prints only {@code OutOfMemoryError}. With G1, the
 * launcher has a server collect its garbage every two minutes, which gives memory back to the
 * system; {@code -XX:+DisableExplicitGC} prevents that.
 */
package dev.balsa.server.platform.memory;
