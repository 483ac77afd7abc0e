package dev.balsa.client;

import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Tracks a lease's tickets and keys in the queues for locks and elections. A new attempt waits for
 * pending removals from its queue, so that it does not find itself behind its own predecessor.
 * Thread-safe.
 */
final class LeaseQueueKeys {

  static final int NO_SLOT = -1;

  private static final int MAX_DELETED = 10_000;

  private final Set<QueueTicket> tickets = new LinkedHashSet<>();
  private final Map<Bytes, CompletableFuture<Void>> pending = new LinkedHashMap<>();
  private final Set<Supplier<LeaseLostException>> locks = new LinkedHashSet<>();
  private final boolean granted;

  /** By queue: the slots that tickets use. */
  private final Map<Bytes, BitSet> slots = new HashMap<>();

  /** See {@link #noteDeleted}; the latest key is last. */
  private final Map<Bytes, Long> deleted = new LinkedHashMap<>();

  /**
   * @param granted whether this client has granted the lease; only then does it use slots, so that
   *     clients that share a lease never choose the same key
   */
  LeaseQueueKeys(boolean granted) {
    this.granted = granted;
  }

  synchronized void add(QueueTicket ticket) {
    tickets.add(ticket);
  }

  synchronized void remove(QueueTicket ticket) {
    tickets.remove(ticket);
  }

  /** Notes a lock that its owner has not released. The function returns null unless it was lost. */
  synchronized void addLock(Supplier<LeaseLostException> loss) {
    locks.add(loss);
  }

  synchronized void removeLock(Supplier<LeaseLostException> loss) {
    locks.remove(loss);
  }

  /** Forgets the locks, which end with the lease. The result returns null unless one was lost. */
  synchronized Supplier<LeaseLostException> takeLocks() {
    List<Supplier<LeaseLostException>> left = List.copyOf(locks);
    locks.clear();
    return () -> left.stream().map(Supplier::get).filter(Objects::nonNull).findFirst().orElse(null);
  }

  /** Returns the tickets that have to learn of the end of the lease. */
  synchronized List<QueueTicket> tickets() {
    return List.copyOf(tickets);
  }

  /**
   * Reserves the lowest free slot of a queue, which is the suffix of a key; 0 stands for none. Keys
   * are reused, because every read of the queue passes its deleted keys until they are compacted.
   *
   * @return {@link #NO_SLOT} if the ticket needs a random suffix
   */
  synchronized int reserveSlot(Bytes queue) {
    if (!granted) {
      return NO_SLOT;
    }
    BitSet used = slots.computeIfAbsent(queue, any -> new BitSet());
    int slot = used.nextClearBit(0);
    used.set(slot);
    return slot;
  }

  synchronized void releaseSlot(Bytes queue, int slot) {
    if (slot != NO_SLOT) {
      BitSet used = slots.get(queue);
      used.clear(slot);
      if (used.isEmpty()) {
        slots.remove(queue);
      }
    }
  }

  /** Completes, always normally, when no earlier removal from this queue is pending. */
  synchronized CompletableFuture<Void> finished(Bytes queue) {
    return pending.getOrDefault(queue, CompletableFuture.completedFuture(null));
  }

  /** Makes later attempts in a queue wait for a removal. */
  void addRemoval(Bytes queue, CompletableFuture<Void> removal) {
    CompletableFuture<Void> all;
    synchronized (this) {
      all = CompletableFuture.allOf(finished(queue), removal);
      pending.put(queue, all);
    }
    var unused = all.thenRun(() -> forget(queue, all));
  }

  private synchronized void forget(Bytes queue, CompletableFuture<Void> removed) {
    pending.remove(queue, removed);
  }

  /**
   * Notes that a key is gone if it was created up to a revision. Only a restore brings it back.
   *
   * @param key with its namespace, because another client may lock with this lease
   */
  synchronized void noteDeleted(Bytes key, long createdUpTo) {
    Long earlier = deleted.remove(key);
    deleted.put(key, earlier == null ? createdUpTo : Math.max(earlier, createdUpTo));
    if (deleted.size() > MAX_DELETED) {
      deleted.remove(deleted.keySet().iterator().next());
    }
  }

  synchronized int deletedCount() {
    return deleted.size();
  }

  /** Returns what was {@link #noteDeleted noted}, once the pending removals are over. */
  CompletableFuture<Map<Bytes, Long>> deleted() {
    CompletableFuture<?>[] removals;
    synchronized (this) {
      removals = pending.values().toArray(CompletableFuture<?>[]::new);
    }
    return CompletableFuture.allOf(removals).thenApply(over -> copyOfDeleted());
  }

  private synchronized Map<Bytes, Long> copyOfDeleted() {
    return Map.copyOf(deleted);
  }
}
