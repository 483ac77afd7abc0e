package dev.balsa.watch;

import dev.balsa.mvcc.MvccException;

/** Sends lagging watchers the events that they have missed, one message at a time. */
final class CatchUp {

  /** The maximum number of distinct revisions in one message, as in etcd. */
  private static final int MAX_MESSAGE_REVISIONS = 1000;

  /** The budget is charged this much for reading one byte of a message from the store. */
  private static final int READ_BYTES_PER_SENT = 3;

  private final WatcherRegistry registry;
  private final WatchHistory history;
  private final RecentHistory recent;
  private final StoredHistory stored;
  private final WatchConfig config;
  private final BatchBuilder builder = new BatchBuilder();

  /** The last batch, which is shared by watchers of the same group that fell behind together. */
  private Shared shared;

  /** The events from one revision up to another; without a batch, one large revision. */
  private record Shared(
      WatcherGroup group, byte wants, long from, long to, long current, EventBatch batch) {}

  CatchUp(
      WatcherRegistry registry, WatchHistory history, RecentHistory recent, WatchConfig config) {
    this.registry = registry;
    this.history = history;
    this.recent = recent;
    this.stored = new StoredHistory(history, config);
    this.config = config;
  }

  /** Drops cached history, because no watcher is behind or the history was replaced. */
  void forget() {
    stored.clear();
    shared = null;
  }

  /**
   * Sends a lagging watcher, whose outbox is open, the next events that it has missed. Afterwards
   * it is synced, or at the end of its stream's list of lagging watchers, or canceled because the
   * history that it needs has been compacted.
   */
  void advance(Watcher watcher, long current, long maxRevisionBytes, WorkBudget budget) {
    if (isCompacted(watcher)) {
      cancel(watcher);
      return;
    }
    Shared part;
    try {
      part = next(watcher, current, maxRevisionBytes, budget);
    } catch (MvccException e) {
      if (e.kind() == MvccException.Kind.COMPACTED && isCompacted(watcher)) {
        cancel(watcher);
        return;
      }
      throw e;
    }
    watcher.stream.pace.sent(part.from, part.to, current);
    watcher.nextRevision = part.to;
    if (part.to > current) {
      registry.caughtUp(watcher);
    } else {
      registry.moveToEnd(watcher);
    }
    if (part.batch == null) {
      watcher.stream.sendLarge(watcher, current, part.from);
      return;
    }
    budget.charge(1 + part.batch.size(), part.batch.wireBytes());
    if (!part.batch.isEmpty()) {
      watcher.stream.sendEvents(watcher, current, part.batch);
    }
  }

  private boolean isCompacted(Watcher watcher) {
    return watcher.nextRevision < history.compactRevision();
  }

  private void cancel(Watcher watcher) {
    watcher.stream.remove(watcher);
    watcher.stream.outbox.sendNow(WatchMessage.compacted(watcher.id, history.compactRevision()));
  }

  @SuppressWarnings("ReferenceEquality")
  private Shared next(Watcher watcher, long current, long maxRevisionBytes, WorkBudget budget) {
    long from = watcher.nextRevision;
    if (shared != null
        && shared.group == watcher.group
        && shared.wants == watcher.wants
        && shared.from == from
        && shared.current == current) {
      return shared;
    }
    int revisions = Math.min(MAX_MESSAGE_REVISIONS, config.catchUpRevisions());
    long factor = watcher.stream.pace.factor(registry.lagging());
    builder.start(watcher.wants, history, revisions, factor * config.messageBytes());
    budget.extend(
        (factor - 1) * revisions / 4, (factor - 1) * READ_BYTES_PER_SENT * config.messageBytes());
    long at = from;
    do {
      RevisionRange revisionRange =
          at >= recent.first()
              ? recent.at(at)
              : stored.at(
                  watcher.group,
                  at,
                  Math.min(current, recent.first() - 1),
                  maxRevisionBytes,
                  budget);
      budget.charge(1, 0);
      if (!revisionRange.covers(at)) {
        break;
      }
      at = revisionRange.collect(watcher.group.range(), at, builder);
    } while (at <= current && !builder.isFull() && budget.isLeft());
    EventBatch batch = builder.build();
    shared =
        at == from
            ? new Shared(watcher.group, watcher.wants, from, from + 1, current, null)
            : new Shared(watcher.group, watcher.wants, from, at, current, batch);
    return shared;
  }
}
