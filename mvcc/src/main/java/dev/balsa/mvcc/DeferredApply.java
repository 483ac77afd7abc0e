package dev.balsa.mvcc;

import java.util.List;

/**
 * The result of applying one operation without running its reads.
 *
 * @param events the changes in order of their sub revision; empty if nothing changed
 */
public record DeferredApply(DeferredResult result, List<Event> events) {}
