package dev.balsa.server.storage.store;

import dev.balsa.mvcc.HeapUsage;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.LimitSettings;
import dev.balsa.server.config.MemorySettings;
import dev.balsa.server.platform.memory.MemoryPlan;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * How much of the Java heap a member's keys, versions, leases and watchers may take.
 *
 * @param bytes the share; writes are refused before it is exceeded
 * @param ceilingBytes what the store and its deletions can take even while the log and the caches
 *     are full. It is well above the share, because a member must apply what others accept. A
 *     larger store is kept as long as {@link HeapHeadroom} finds room
 * @param heapBytes the whole heap, which no store can exceed
 * @param embedded whether the rest of the heap belongs to an application
 */
public record HeapShare(long bytes, long ceilingBytes, long heapBytes, boolean embedded) {

  /** No limit; small enough to calculate with. */
  public static final HeapShare UNLIMITED = new HeapShare(1L << 56, 1L << 57);

  /** What the operator can do about a member that is too small. */
  public static final String REMEDY = "raise -Xmx, or --balsa-heap-share-bytes if you have set it";

  private static final long MIB = 1 << 20;

  /** The member's tables for expiry take about twice as much as the store's tables of leases. */
  private static final int LEASE_FACTOR = 3;

  /** A store does not fit into the heap. */
  public static final class TooSmallException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooSmallException(String message) {
      super(message, null, false, false);
    }
  }

  /** The share of a server. */
  public HeapShare(long bytes, long ceilingBytes, long heapBytes) {
    this(bytes, ceilingBytes, heapBytes, false);
  }

  /** A share in a heap that has nothing to spare beyond the ceiling. */
  public HeapShare(long bytes, long ceilingBytes) {
    this(bytes, ceilingBytes, ceilingBytes);
  }

  /** The configured share of this JVM's heap. */
  public static HeapShare of(BalsaConfig config) {
    return config.get(LimitSettings.HEAP_SHARE_BYTES) < 0
        ? UNLIMITED
        : of(MemorySettings.plan(config));
  }

  /** The share that a plan has. */
  public static HeapShare of(MemoryPlan plan) {
    return new HeapShare(plan.shareBytes(), plan.ceilingBytes(), plan.heapBytes(), plan.embedded());
  }

  /** What may be taken before ordinary writes are refused. */
  public long writeLimitBytes() {
    return bytes / 8 * 7;
  }

  /** What a store will take once a member runs on it. */
  public static long bytesOf(HeapUsage usage) {
    return usage.indexBytes() + usage.attachmentBytes() + LEASE_FACTOR * usage.leaseBytes();
  }

  /** The check while a store is loaded, beside one that takes so much already. */
  Consumer<HeapUsage> loadCheck(long currentBytes) {
    HeapHeadroom headroom = new HeapHeadroom(this, currentBytes);
    return usage -> {
      if (!headroom.holds(currentBytes + bytesOf(usage), 0, false)) {
        throw tooSmall(bytesOf(usage));
      }
    };
  }

  /** The failure for a store that has reached this size. */
  public static TooSmallException tooSmall(long storeBytes) {
    return tooSmall("keys, versions and leases take at least " + text(storeBytes));
  }

  /** The failure for a committed deletion that needs this much. */
  public static TooSmallException tooSmallToDelete(long bytes) {
    return tooSmall("deleting many keys at once needs at least " + text(bytes) + " more");
  }

  private static TooSmallException tooSmall(String reason) {
    return new TooSmallException(
        "this member's Java heap is too small for the cluster's data: " + reason + "; " + REMEDY);
  }

  /** A size for a message. */
  public static String text(long bytes) {
    return String.format(
        Locale.ROOT, bytes < 10 * MIB ? "%.1f MiB" : "%.0f MiB", 1.0 * bytes / MIB);
  }
}
