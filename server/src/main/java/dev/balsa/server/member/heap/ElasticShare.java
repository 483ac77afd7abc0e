package dev.balsa.server.member.heap;

import dev.balsa.server.storage.store.HeapHeadroom;
import dev.balsa.server.storage.store.HeapShare;
import java.util.Optional;

/**
 * The share that limits a member's writes. It is the configured one, unless that would stop writes
 * for data that the member had no say in. Then it grows with the data for as long as the heap has
 * room. Only the apply thread calls {@link #update}.
 */
final class ElasticShare {

  /** Below the mark for a compaction, so that no history goes while the share can grow. */
  private static final int GROWTH_PERCENT = 84;

  /** Asking a heap without room costs full collections. */
  private static final long RETRY_NANOS = 10_000_000_000L;

  private final HeapShare configured;
  private final HeapHeadroom headroom;
  private volatile HeapShare current;
  private volatile boolean starting = true;
  private volatile boolean unchecked;
  private volatile boolean learner;

  private volatile ShareUse earlierUse = ShareUse.NONE;

  // These stay set, because a store with a retention shrinks and grows again.
  private volatile boolean tooSmallAtStart;
  private volatile boolean beyondAtStart;
  private volatile boolean exceeded;
  private volatile boolean beyondByUncheckedWrites;

  private volatile boolean growing;
  private long retryNanos;

  ElasticShare(HeapShare configured, HeapHeadroom headroom, long nowNanos) {
    this.configured = configured;
    this.headroom = headroom;
    current = configured;
    retryNanos = nowNanos;
  }

  /** See {@link HeapMeter#setRole}. */
  void setRole(boolean getsUncheckedWrites, boolean isLearner) {
    unchecked = getsUncheckedWrites;
    learner = isLearner;
  }

  void started() {
    starting = false;
  }

  void resumed(ShareUse use) {
    earlierUse = use;
  }

  boolean isOversized() {
    return exceeded && hadNoSay();
  }

  boolean mayGrow() {
    return hadNoSay() || learner;
  }

  private boolean hadNoSay() {
    return beyondByUncheckedWrites
        || switch (earlierUse) {
          case NONE -> tooSmallAtStart;
          case LIGHT -> beyondAtStart;
          case HEAVY -> false;
        };
  }

  boolean isGrowing() {
    return growing;
  }

  HeapShare current() {
    return current;
  }

  /**
   * @param keptBytes the history that a retention keeps, which can double until it is next due
   * @param wantedBytes the store, the watchers, and a write that was refused
   */
  void update(long storeBytes, long keptBytes, long wantedBytes, long nowNanos) {
    boolean beyond = storeBytes > configured.writeLimitBytes();
    if (beyond) {
      exceeded = true;
    }
    if (starting && storeBytes + keptBytes > configured.writeLimitBytes()) {
      tooSmallAtStart = true;
    }
    if (starting && beyond) {
      beyondAtStart = true;
    }
    if (beyond && unchecked) {
      beyondByUncheckedWrites = true;
    }
    if (!mayGrow()) {
      current = configured;
      growing = false;
    } else if (wantedBytes > current.bytes() / 100 * GROWTH_PERCENT && nowNanos - retryNanos >= 0) {
      Optional<HeapShare> larger = headroom.enlarged(storeBytes, wantedBytes + wantedBytes / 5);
      current = larger.orElse(current);
      growing = larger.isPresent();
      retryNanos = growing ? nowNanos : nowNanos + RETRY_NANOS;
    }
  }
}
