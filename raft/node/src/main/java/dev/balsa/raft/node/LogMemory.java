package dev.balsa.raft.node;

/**
 * How much of its log a node holds in the heap.
 *
 * @param maxBytes the most bytes of entries; only those that are not applied yet can exceed it
 * @param retainedBytes the most bytes of applied entries that no connected member needs
 * @param replayBytes the most bytes that are applied beyond a checkpoint, because a start reads
 *     them all
 * @param catchUpBytes how far a connected member may lag and still be served from the log on disk,
 *     however small a snapshot would be. It makes up for a small {@code maxBytes}
 */
public record LogMemory(long maxBytes, long retainedBytes, long replayBytes, long catchUpBytes) {

  /** 32 MiB of entries, and twice as much at a start. */
  public static final LogMemory DEFAULT = new LogMemory(32L << 20, 32L << 20, 64L << 20, 0);

  /**
   * The most bytes of log between two marks. The store writes as much to its files at a time
   * anyway.
   */
  long markBytes() {
    return Math.min(64L << 20, replayBytes / 2);
  }

  /**
   * Bytes that may wait to be applied before {@link AckThrottle} slows the leader down. This leaves
   * room for the entries that are on their way, which would otherwise have to be sent again.
   */
  long unappliedBytes() {
    return Math.min(markBytes(), maxBytes / 2);
  }
}
