package dev.balsa.server.platform.memory;

import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.RocksConfig;

/**
 * Divides a member's memory budget. Pure: {@code MemoryPlanTest} enumerates heaps and settings.
 *
 * <pre>
 * MiB, in a heap of 256   base  share  caches  log  events  work  budget
 * a server                  12     64      32   32      32    68     240
 * an embedded member        12     64      10   10       6    26     128
 * </pre>
 *
 * <p>[INVARIANT] The six parts add up to no more than the budget that was asked for, unless that is
 * less than the share and the smallest sizes with which a member works. The other methods are
 * limits within these parts, except that a default budget yields to {@link #burstBytesBeside a
 * burst}.
 *
 * @param heapBytes the whole heap of the JVM
 * @param scaleBytes the heap of a server that has the same limits: this member's part of the heap
 * @param embedded whether the rest of the heap belongs to an application
 * @param members the number of members that divide the heap
 * @param strict whether the budget was set, so that no burst may exceed it
 * @param baseBytes what an idle member takes
 * @param shareBytes keys, versions, leases, users and watchers
 * @param cacheBytes the two caches of small values
 * @param logBytes the newest log entries, which is what consensus needs to go on
 * @param eventBytes the newest events, and as much again for their previous values
 * @param workBytes requests and responses under way, when the share is full
 */
public record MemoryPlan(
    long heapBytes,
    long scaleBytes,
    boolean embedded,
    int members,
    boolean strict,
    long baseBytes,
    long shareBytes,
    long cacheBytes,
    long logBytes,
    long eventBytes,
    long workBytes) {

  private static final long MIB = 1 << 20;

  /** Classes and their constants, which the members of a JVM share. */
  private static final long JVM_BASE_BYTES = 8 * MIB;

  private static final long MEMBER_BASE_BYTES = 4 * MIB;

  /** What a leader sends ahead to a follower, whatever the follower's heap. */
  public static final long INFLIGHT_BYTES = 8 * MIB;

  /** The least for caches, and for events. */
  private static final long MIN_BUFFER_BYTES = 2 * MIB;

  /** Stands for a heap without a limit; small enough to calculate with. */
  private static final long MAX_HEAP_BYTES = 1L << 48;

  /**
   * What a plan is made from.
   *
   * @param guests the number of members that an application embeds together; 0 for a server
   * @param budgetBytes for all these members; 0 for the default
   * @param shareBytes for each of them; 0 or less for the default
   */
  public record Input(
      long heapBytes, int guests, long budgetBytes, long shareBytes, int maxRequestBytes) {}

  /** The plan of a server with the default settings. */
  public static MemoryPlan ofServer(long heapBytes) {
    return of(new Input(heapBytes, 0, 0, 0, 1_572_864));
  }

  /** Makes the plan of one member. */
  public static MemoryPlan of(Input input) {
    boolean embedded = input.guests() > 0;
    int members = Math.max(1, input.guests());
    long heap = Math.min(MAX_HEAP_BYTES, input.heapBytes());
    long usable = (heap - heap / 16) / members; // the collector needs the rest
    long budget = embedded ? heap / 2 / members : usable;
    if (input.budgetBytes() > 0) {
      budget = Math.min(usable, input.budgetBytes() / members);
    }
    long scale = Math.min(heap / members, 2 * budget);

    // A server's default leaves room for a second store, which a snapshot needs while it loads.
    long share = Math.max(heap / 4, (heap - 128 * MIB) / 2) / members;
    if (embedded || input.budgetBytes() > 0) {
      share = Math.min(share, budget / 2);
    }
    if (input.shareBytes() > share && input.budgetBytes() == 0) {
      budget = Math.min(usable, budget + input.shareBytes() - share);
    }
    share = input.shareBytes() > 0 ? input.shareBytes() : share;

    long base = MEMBER_BASE_BYTES + JVM_BASE_BYTES / members;
    long rest = budget - base - share;
    long minWork = Math.min(maxWork(heap), Math.max(6 * MIB, 4L * input.maxRequestBytes()));
    long minLog = Math.min(INFLIGHT_BYTES, heap / 8);
    long buffers = Math.min(rest - minWork, embedded ? rest / 2 : rest / 3 * 2);
    long log = clamp(buffers / 8 * 3, minLog, Math.min(256 * MIB, scale / 8));
    long caches =
        clamp(
            Math.min((buffers - log) / 5 * 3, buffers - log - MIN_BUFFER_BYTES),
            MIN_BUFFER_BYTES,
            Math.min(128 * MIB, scale / 8));
    long events = clamp(buffers - log - caches, MIN_BUFFER_BYTES, Math.min(32 * MIB, scale / 8));
    long work = clamp(rest - log - caches - events, minWork, maxWork(scale));
    return new MemoryPlan(
        heap,
        scale,
        embedded,
        members,
        input.budgetBytes() > 0,
        base,
        share,
        caches,
        log,
        events,
        work);
  }

  /**
   * Work is counted once, but a large request is copied, and G1 rounds it up to whole regions. A
   * heap survives that only if it gives work less than half.
   */
  private static long maxWork(long heapBytes) {
    return Math.max(heapBytes / 4, heapBytes / 2 - 24 * MIB);
  }

  /** If the bounds conflict, the lower one holds. */
  private static long clamp(long value, long least, long most) {
    return Math.max(least, Math.min(most, value));
  }

  /** The sum of the parts. */
  public long budgetBytes() {
    return baseBytes + shareBytes + cacheBytes + logBytes + eventBytes + workBytes;
  }

  /**
   * What requests and responses may take now. They borrow the unused part of the share, and keep
   * half of their own part whatever else the member holds.
   *
   * @param heldBytes the store, and what cannot wait or be turned away, such as open connections
   */
  public long workBytesBeside(long heldBytes) {
    return clamp(
        workBytes + shareBytes - heldBytes,
        workBytes / 2,
        Math.max(workBytes, maxWork(scaleBytes)));
  }

  /**
   * What one kind of work may take now, even beyond the budget. A limit that turns calls away or
   * holds up other clients has to follow the heap, because applications have sized that for their
   * bursts. The work of all members together still gets no more than that of a server.
   *
   * @param heldBytes the store, of which each member has a copy
   * @param otherWorkBytes what all other work in this JVM takes
   */
  public long burstBytesBeside(long heldBytes, long otherWorkBytes) {
    if (strict) {
      return 0;
    }
    long ofMember = baseBytes + cacheBytes + logBytes + eventBytes + heldBytes;
    long left = heapBytes - heapBytes / 16 - members * ofMember;
    // Buffers and store are rarely full at once, and applications rely on this third.
    long forWork = clamp(left, (heapBytes - 48 * MIB) / 3, maxWork(heapBytes));
    long forOneKind = Math.max(heapBytes / 4, (heapBytes - 48 * MIB) / 8 * 3);
    return Math.min(forOneKind, forWork - otherWorkBytes);
  }

  /** The heap that a limit follows if clients can notice it. */
  private long limitScaleBytes() {
    return strict ? scaleBytes : heapBytes;
  }

  /**
   * What the store and a deletion may take together. It follows the heap instead of the budget,
   * because a member must apply what others accept, and must be able to revoke every lease that an
   * earlier release has admitted. It leaves room for the buffers of a server.
   */
  public long ceilingBytes() {
    long usable =
        Math.min(heapBytes / 4 * 3, heapBytes - Math.min(heapBytes / 2, 640 * MIB) - 24 * MIB);
    return clamp(Math.max(2 * shareBytes, heapBytes / 2), shareBytes + shareBytes / 4, usable);
  }

  /** The applied entries that are kept although no connected member needs them. */
  public long retainedLogBytes() {
    return embedded ? Math.min(8 * MIB, logBytes / 4) : logBytes;
  }

  /** The log that a start reads at once, while buffers and work are still empty. */
  public long replayBytes() {
    return Math.min(scaleBytes / 4, budgetBytes() - baseBytes - shareBytes);
  }

  /** The log files from which a leader with few entries in the heap serves a follower that lags. */
  public long catchUpBytes() {
    long ofServer = ofServer(heapBytes).logBytes();
    return logBytes < ofServer ? Math.min(256 * MIB, replayBytes()) : 0;
  }

  /** The writes that have been proposed and are not applied yet. */
  public long pendingWriteBytes() {
    long most = Math.min(256 * MIB, maxWork(limitScaleBytes()) / 2);
    return embedded && !strict ? most : Math.min(most, workBytes / 4 * 3);
  }

  /** The large requests that are received at once. */
  public long arrivingBytes() {
    return workBytes / 4 * (strict ? 1 : members);
  }

  /** The parts of an old key index that slow readers keep after a compaction. */
  public long pinnedIndexBytes() {
    return clamp(limitScaleBytes() / 8, 4 * MIB, 128 * MIB);
  }

  /** The largest response that is read in one go. Each core may be reading one. */
  public long wholeResponseBytes(int cores) {
    return Math.min(32 * MIB, limitScaleBytes() / 8 / Math.max(4, cores));
  }

  /**
   * The largest revision that a watcher gets in one piece. For a larger one, a watcher that pauses
   * loses its stream.
   */
  public long wholeRevisionBytes() {
    return strict ? eventBytes / 8 : Math.min(4 * MIB, heapBytes / 64);
  }

  /** What one read may gather: keys to sort, or the console's changes of a revision. */
  public long readBufferBytes() {
    return limitScaleBytes() / 64;
  }

  /** The log entries that the archive reads at once; it takes about five times as much. */
  public long archiveChunkBytes() {
    return Math.min(8 * MIB, budgetBytes() / 90);
  }

  /** The connections of all client ports. */
  public int maxConnections() {
    return (int) Math.min(Integer.MAX_VALUE, limitScaleBytes() / (32 << 10));
  }

  /** The snapshots that clients save at once. */
  public long maxSnapshots() {
    return limitScaleBytes() / (8 * MIB);
  }

  /** The large messages that are converted at once; JSON takes about five times their size. */
  public long maxJsonConversions() {
    return Math.max(1, budgetBytes() / (120 * MIB));
  }

  /** The direct buffers that are kept for large responses. They are outside the heap. */
  public long spareBufferBytes() {
    return Math.min(16 * MIB, scaleBytes / 32);
  }

  /** The store's caches. The limit on the number of values bounds their objects. */
  public StoreConfig caches() {
    StoreConfig ofServer = StoreConfig.forHeap(scaleBytes);
    return new StoreConfig(
        ofServer.recentValues(),
        ofServer.recentValueMaxBytes(),
        cacheBytes / 2,
        cacheBytes / 2,
        ofServer.rebuildProgress());
  }

  /** The storage engine's buffers. They are outside the heap. */
  public RocksConfig engine() {
    return RocksConfig.forHeap(scaleBytes);
  }
}
