package dev.balsa.server.member.leases;

import dev.balsa.mvcc.Store;
import dev.balsa.server.state.apply.PooledLeases;
import dev.balsa.server.state.history.RevisionTimeRecorder;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;

/**
 * Keeps the date of each {@linkplain PooledLeases pooled lease}: the wall-clock time of its grant,
 * or of the renewal that its checkpoint records. The {@link LeaseClock} stands still while the
 * cluster is down, so only a date tells that expiring keys are past their time after an outage.
 * Apply thread only; changes happen inside the store's open batch.
 *
 * <p>Dates follow from the times that leaders put into the log, and are up to a second late. They
 * are in the records of the leases, and so in every snapshot and backup. Release 0.3.0 skips them,
 * and drops one when it changes that record.
 */
final class LeaseDates {

  private final Store store;
  private final LeaseClock clock;
  private final RevisionTimeRecorder times;

  /** The last time in the log and its term, and the last time of the terms before. */
  private long term;

  private long millis;
  private long earlierMillis;

  LeaseDates(Store store, LeaseClock clock, RevisionTimeRecorder times) {
    this.store = store;
    this.clock = clock;
    this.times = times;
  }

  /** Notes the time in the log, after a command or a snapshot. */
  void update() {
    earlierMillis = times.loggedTerm() == term ? earlierMillis : millis;
    term = times.loggedTerm();
    millis = times.loggedMillis();
  }

  /** Notes the time in a store that was opened or replaced. */
  void reload() {
    update();
    earlierMillis = millis;
  }

  /** Dates a lease whose time began so long before the current entry, which is of this term. */
  void date(long id, long entryTerm, long idleMillis) {
    PooledLeases.date(store, id, entryTerm == term ? millis - idleMillis : 0);
  }

  /**
   * Returns the time that each lease has left by its date, in nanoseconds; the largest number if
   * that is unknown.
   *
   * @param leaderTerm that of the leader which takes the leases over at {@code wallMillis}
   */
  LongUnaryOperator leftAt(long wallMillis, long leaderTerm) {
    long lastMillis = term == leaderTerm ? earlierMillis : millis;
    long clockMillis = clock.millis();
    return id -> {
      long date = store.leases().date(id);
      if (date == 0 && store.leases().stamp(id) != 0 && PooledLeases.isPooled(store.leases(), id)) {
        // Release 0.3.0 has written it, and it was at least this old at the log's last time.
        long idleMillis = clock.hasCheckpoint(id) ? clockMillis - clock.checkpointMillis(id) : 0;
        date = lastMillis == 0 ? 0 : lastMillis - idleMillis;
      }
      long endMillis = date + TimeUnit.SECONDS.toMillis(store.leases().get(id).ttlSeconds());
      return date <= 0
          ? Long.MAX_VALUE
          : TimeUnit.MILLISECONDS.toNanos(Math.max(0, endMillis - wallMillis));
    };
  }
}
