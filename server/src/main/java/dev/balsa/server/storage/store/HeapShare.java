package dev.balsa.server.storage.store;

import dev.balsa.mvcc.HeapUsage;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.LimitSettings;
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
 */
public record HeapShare(long bytes, long ceilingBytes, long heapBytes) {

  /** No limit; small enough to calculate with. */
  public static final HeapShare UNLIMITED = new HeapShare(1L << 56, 1L << 57);

  /** What the operator can do about a member that is too small. */
  public static final String REMEDY = "raise -Xmx, or --balsa-heap-share-bytes if you have set it";

  private static final long MIB = 1 << 20;

  /** What a large heap needs besides two stores: an old one and a snapshot that replaces it. */
  private static final long WORKING_BYTES = 128 * MIB;

  /** What an idle member takes, and room for the collector to work in. */
  private static final long IDLE_BYTES = 24 * MIB;

  /** The newest log entries and the caches take half of the heap, up to this. */
  private static final long MAX_BUFFER_BYTES = 640 * MIB;

  /** The member's tables for expiry take about twice as much as the store's tables of leases. */
  private static final int LEASE_FACTOR = 3;

  /** A store does not fit into the heap. */
  public static final class TooSmallException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooSmallException(String message) {
      super(message, null, false, false);
    }
  }

  /** A share in a heap that has nothing to spare beyond the ceiling. */
  public HeapShare(long bytes, long ceilingBytes) {
    this(bytes, ceilingBytes, ceilingBytes);
  }

  /** The configured share of this JVM's heap. */
  public static HeapShare of(BalsaConfig config) {
    return of(config.get(LimitSettings.HEAP_SHARE_BYTES), Runtime.getRuntime().maxMemory());
  }

  /**
   * The share for a value of the flag.
   *
   * @throws ConfigException if it is larger than the heap
   */
  public static HeapShare of(long setting, long heapBytes) {
    if (setting < 0 || heapBytes == Long.MAX_VALUE) {
      return UNLIMITED;
    } else if (setting > heapBytes) {
      throw new ConfigException(
          "--balsa-heap-share-bytes is %s, but the Java heap has only %s: lower it, or raise -Xmx"
              .formatted(text(setting), text(heapBytes)));
    }
    long share = setting > 0 ? setting : Math.max(heapBytes / 4, (heapBytes - WORKING_BYTES) / 2);
    long buffers = Math.min(heapBytes / 2, MAX_BUFFER_BYTES);
    long usable = Math.min(heapBytes / 4 * 3, heapBytes - buffers - IDLE_BYTES);
    long ceiling = Math.min(usable, Math.max(2 * share, heapBytes / 2));
    return new HeapShare(share, Math.max(ceiling, share + share / 4), heapBytes);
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
