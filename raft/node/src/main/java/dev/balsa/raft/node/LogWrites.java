package dev.balsa.raft.node;

/**
 * How long a member waits for its log.
 *
 * @param count the batches that were synced since the start
 * @param totalNanos the time that they took together
 * @param pendingNanos how long the batch in flight has taken so far; 0 if there is none
 */
public record LogWrites(long count, long totalNanos, long pendingNanos) {}
