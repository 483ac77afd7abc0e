package dev.balsa.server.cluster.peer;

import dev.balsa.server.cluster.peer.PeerMethods.SnapshotPart;
import java.util.ArrayDeque;

/**
 * Limits the bytes of a snapshot that the receiver has not confirmed. HTTP/2 alone allows a
 * mebibyte, which may queue for a minute before a narrow link. Heartbeats and keep-alives wait
 * behind it, and both members give up. So the window starts small, and grows with each confirmed
 * part as long as parts do not queue. Thread-safe.
 */
final class SnapshotWindow {
  private static final int FIRST_BYTES = 16 << 10;

  /** The window doubles in each round trip, so the queue may become twice as long. */
  private static final long MAX_QUEUE_NANOS = 500_000_000L;

  private static final int PARTS = 4;

  private record Part(int bytes, long sentNanos) {}

  private final ArrayDeque<Part> unconfirmed = new ArrayDeque<>();
  private long unconfirmedBytes;
  private long fastestNanos = Long.MAX_VALUE;

  /** 0 until the receiver has accepted the snapshot, so that a refused one costs nothing. */
  private long windowBytes;

  /** The size of the part that may be sent now; 0 for none. */
  synchronized int nextBytes() {
    return unconfirmedBytes < windowBytes
        ? (int) Math.min(windowBytes / PARTS, SnapshotPart.MAX_DATA_BYTES)
        : 0;
  }

  synchronized void sent(int bytes, long nowNanos) {
    unconfirmed.add(new Part(bytes, nowNanos));
    unconfirmedBytes += bytes;
  }

  /** The receiver has accepted the snapshot, or later has taken the oldest part. */
  synchronized void confirmed(long nowNanos) {
    Part part = unconfirmed.poll();
    if (part == null) {
      windowBytes = FIRST_BYTES;
      return;
    }
    long nanos = nowNanos - part.sentNanos();
    fastestNanos = Math.min(fastestNanos, nanos);
    unconfirmedBytes -= part.bytes();
    windowBytes += nanos - fastestNanos < MAX_QUEUE_NANOS ? part.bytes() : 0;
  }
}
