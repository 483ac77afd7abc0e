package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.SnapshotBackend;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The open {@link PinnedRevision}s of a store. Thread-safe.
 *
 * <p>A pin costs nothing while its revision is not compacted: its reader uses the newest view. When
 * a removal is about to pass it, it gets the view of that moment with a snapshot of the backend. So
 * compaction never waits for a reader. That view keeps the parts of the index that the store
 * replaces from then on, and its readers lose it if these take too much heap.
 */
final class RevisionPins {

  /** What an entry of a long history may take in its arrays, with their spare room. */
  private static final int ENTRY_BYTES = 16;

  /**
   * The state before a removal, and the pins that it has overtaken.
   *
   * @param replacedBytes the value of {@link #replacedBytes} at that time
   */
  record Frozen(View view, SnapshotBackend backend, long replacedBytes, Set<PinnedRevision> pins) {}

  private volatile long maxBytes;
  private volatile long pinnedBytes;

  // Guarded by this.

  /** Both are null after {@link #handOver}, so that open pins do not keep a replaced index. */
  private KeyIndex index;

  private Compactor compactor;

  /** Has the pins after {@link #handOver}; null before. */
  private RevisionPins successor;

  private final Set<PinnedRevision> following = new LinkedHashSet<>();
  private final ArrayDeque<Frozen> frozen = new ArrayDeque<>();

  /** Versions that only older revisions need may be gone. */
  private volatile long removing;

  private volatile boolean hasFrozen;

  /**
   * @param maxBytes the most heap that frozen views may keep
   */
  RevisionPins(KeyIndex index, Compactor compactor, long compactRevision, long maxBytes) {
    this.index = index;
    this.compactor = compactor;
    this.removing = compactRevision;
    this.maxBytes = maxBytes;
  }

  void limit(long bytes) {
    maxBytes = bytes;
  }

  /** What the frozen views kept when the store last changed. */
  long pinnedBytes() {
    return hasFrozen ? pinnedBytes : 0;
  }

  PinnedRevision add(long revision, Supplier<View> newest) {
    PinnedRevision pin = new PinnedRevision(this, newest, revision);
    add(pin);
    return pin;
  }

  private synchronized void add(PinnedRevision pin) {
    if (pin.revision() < removing) {
      pin.lost = true;
    } else if (successor != null) {
      successor.add(pin);
    } else {
      following.add(pin);
    }
  }

  /**
   * Passes the pins on to the contents that replace this store's. Those whose revision is compacted
   * there are lost. Apply thread.
   */
  synchronized void handOver(RevisionPins next) {
    while (!frozen.isEmpty()) {
      dropOldest();
    }
    following.forEach(next::add);
    following.clear();
    successor = next;
    index = null;
    compactor = null;
  }

  synchronized void remove(PinnedRevision pin) {
    if (successor != null) {
      successor.remove(pin);
      return;
    }
    Frozen kept = pin.frozen;
    pin.lost = true;
    pin.frozen = null;
    if (kept == null) {
      following.remove(pin);
    } else if (kept.pins.remove(pin) && kept.pins.isEmpty()) {
      frozen.removeIf(other -> other.pins.isEmpty());
      hasFrozen = !frozen.isEmpty();
      kept.backend.close();
    }
  }

  /** Called before the compacted versions of a view are removed. Apply thread, between batches. */
  void beforeRemoval(View view) {
    if (view.compactRevision() > removing) {
      freeze(view);
    }
  }

  private synchronized void freeze(View view) {
    removing = view.compactRevision();
    Set<PinnedRevision> overtaken = new LinkedHashSet<>(following);
    overtaken.removeIf(pin -> pin.revision() >= removing);
    if (!overtaken.isEmpty()) {
      BackendSnapshot snapshot = view.backend().snapshot();
      SnapshotBackend backend = new SnapshotBackend(view.backend(), snapshot);
      Frozen kept = new Frozen(view.on(backend), backend, replacedBytes(), overtaken);
      following.removeAll(overtaken);
      overtaken.forEach(pin -> pin.frozen = kept);
      frozen.add(kept);
      hasFrozen = true;
    }
  }

  /** Grows by what the index lets go of. */
  private long replacedBytes() {
    return index.replacedBytes() + compactor.removed() * ENTRY_BYTES;
  }

  /** Takes the oldest views from their readers while they keep too much heap. Apply thread. */
  void trim() {
    if (hasFrozen) {
      synchronized (this) {
        while (!frozen.isEmpty() && keptBytes() > maxBytes) {
          dropOldest();
        }
        pinnedBytes = frozen.isEmpty() ? 0 : keptBytes();
      }
    }
  }

  private void dropOldest() {
    new LinkedHashSet<>(frozen.element().pins).forEach(this::remove);
  }

  private long keptBytes() {
    long whole = 0;
    for (Frozen kept : frozen) {
      whole += kept.view.heapUsage().indexBytes();
    }
    return Math.min(whole, replacedBytes() - frozen.element().replacedBytes);
  }
}
