package dev.balsa.client;

import dev.balsa.client.QueuedWrite.Addition;
import dev.balsa.client.engine.threads.ClientTimer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The turn that stores the waiting additions to a {@link SharedCounter}.
 *
 * <p>It changes one of the counter's keys (a cell) if that is unchanged, and reads all of them.
 * After a conflict the client moves to another cell, as {@link
 * java.util.concurrent.atomic.LongAdder} does. With a single key, a busy client next to the leader
 * would win every time, and the others would starve. The client remembers the cell that it wrote
 * last, so an addition needs no read first.
 *
 * <p>All cells of a counter that expires have the lease of the first one, and so vanish together.
 */
final class CounterRound extends Turn<Addition> {

  private static final int MAX_CELLS = 64;

  /** The number of idle counters whose cell is remembered. */
  private static final int MAX_REMEMBERED = 1_024;

  /** Up to this time to live, a lease ends a counter noticeably late; see {@link #endOnTime}. */
  private static final long MAX_TIMED_SECONDS = 10;

  /** The cell to write, and what is known of the counter's cells. */
  private record Choice(int cell, List<KeyValue> cells) {}

  /** The cells that a client wrote last, oldest first. Thread-safe. */
  static final class LastCells {
    private final Map<Bytes, Choice> choices = new LinkedHashMap<>();

    private synchronized Choice take(Bytes prefix) {
      return choices.remove(prefix);
    }

    private synchronized void remember(Bytes prefix, Choice choice) {
      choices.put(prefix, choice);
      if (choices.size() > MAX_REMEMBERED) {
        choices.remove(choices.keySet().iterator().next());
      }
    }
  }

  private int cell;
  private List<KeyValue> cells;
  private Txn txn;

  CounterRound(KeyWrites host, Addition first, Succession succession) {
    super(host, first, succession, true);
  }

  @Override
  void begin(Object known) {
    Choice last = known instanceof Choice choice ? choice : host.lastCells.take(key);
    if (last == null) {
      read(Get.prefix(key), found -> write(anyCell(found.kvs(), 0)));
    } else {
      write(last);
    }
  }

  private Choice anyCell(List<KeyValue> existing, int spare) {
    int count = Math.max(1, Math.min(MAX_CELLS, existing.size() + spare));
    return new Choice(host.context.environment().random().nextInt(count), existing);
  }

  private void write(Choice choice) {
    cell = choice.cell();
    cells = choice.cells();
    for (Addition each : host.leading(key, Addition.class, Integer.MAX_VALUE)) {
      if (!applied.isEmpty()
          && !host.timeouts.mayShare(applied.get(0).sinceNanos, each.sinceNanos)) {
        break;
      }
      applied.add(each);
    }
    if (applied.isEmpty()) {
      end(choice);
      return;
    }
    try {
      txn = transaction();
    } catch (InvalidRequestException noNumber) {
      fail(noNumber);
      return;
    }
    host.offer(this);
  }

  private Txn transaction() {
    long ignored = sum(cells); // fails before the write if a cell holds no number
    Bytes cellKey = keyOf(cell);
    Optional<KeyValue> old = own(cells);
    long value = old.map(CounterRound::number).orElse(0L) + total();
    long revision = old.map(KeyValue::modRevision).orElse(0L);
    Txn write = Txn.when(Compare.modRevision(KeyRange.key(cellKey)).equalTo(revision));
    Put put = Put.of(cellKey, Bytes.of(Long.toString(value)));
    if (old.isPresent()) { // after a restore, the same revision may hold another value
      write = write.and(Compare.value(cellKey).equalTo(old.get().value()));
      put = old.get().lease() == 0 ? put : put.keepingLease();
    } else if (cells.isEmpty() && applied.get(0).ttlSeconds > 0) {
      write = write.and(Compare.createRevision(KeyRange.prefix(key)).equalTo(0));
      put = put.withTtlSeconds(applied.get(0).ttlSeconds);
    } else if (joinsLease()) {
      KeyValue other = cells.get(0);
      write = write.and(Compare.lease(KeyRange.key(other.key())).equalTo(other.lease()));
      put = put.withLease(other.lease());
    }
    return write.then(put, Get.prefix(key)).orElse(Get.prefix(key));
  }

  @Override
  Op op() {
    return txn;
  }

  @Override
  public int bytes() {
    return 8 * key.size() + 64;
  }

  @Override
  void succeeded(OpResult result, long revision) {
    TxnResult compared = (TxnResult) result;
    if (!compared.succeeded()) {
      lost(anyCell(compared.get(0).kvs(), 2));
      return;
    }
    List<KeyValue> now = compared.get(1).kvs();
    policy.won(host.context.nanoTime());
    endOnTime(applied.get(0).ttlSeconds, now, revision);
    long value;
    try {
      value = sum(now) - total();
    } catch (InvalidRequestException e) { // a cell was overwritten since the last read
      fail(new OutcomeUnknownException(e.getMessage(), e));
      return;
    }
    for (Addition each : applied) {
      value += each.delta;
      each.succeed(value);
    }
    host.lastCells.remember(key, new Choice(cell, own(now).stream().toList()));
    // Before the next turn, which callers that add again at once can then still join.
    applied.forEach(Addition::deliver);
    applied.clear();
    end(null);
  }

  @Override
  void refused(Throwable failure) {
    if (failure instanceof NotAllowedException && joinsLease()) {
      // The lease may also hold keys of another user. An existing cell just keeps it.
      end(new Choice(cellOf(cells.get(0)), cells));
    } else if (failure instanceof BalsaException) {
      fail(failure);
    } else { // an interceptor has thrown, perhaps after sending
      accept(failure);
    }
  }

  /**
   * Deletes a counter that this client has just created once its time is over. A server grants no
   * lease below two seconds and ends one up to half a second late, which would stretch the windows
   * of a rate limit. If the request fails, the lease still ends the counter.
   */
  private void endOnTime(long ttlSeconds, List<KeyValue> now, long revision) {
    if (ttlSeconds > 0
        && ttlSeconds <= MAX_TIMED_SECONDS
        && now.size() == 1
        && now.get(0).createRevision() == revision) {
      Compare same = Compare.createRevision(KeyRange.key(now.get(0).key())).equalTo(revision);
      Txn end = Txn.when(same).then(Delete.range(KeyRange.prefix(key))).idempotent();
      Runnable send = () -> host.kv.commitInline(end).seen();
      ClientTimer.Alarm ignored =
          host.context.timer().after(TimeUnit.SECONDS.toNanos(ttlSeconds), send);
    }
  }

  /** Whether the write adds a cell to a counter that expires. */
  private boolean joinsLease() {
    return !cells.isEmpty()
        && cells.get(0).lease() != 0
        && cellOf(cells.get(0)) >= 0
        && own(cells).isEmpty();
  }

  /** Returns the number of a cell; -1 for another key. */
  private int cellOf(KeyValue stored) {
    return IntStream.range(0, MAX_CELLS)
        .filter(each -> keyOf(each).equals(stored.key()))
        .findFirst()
        .orElse(-1);
  }

  private Bytes keyOf(int number) {
    return key.plus(Integer.toString(number));
  }

  private Optional<KeyValue> own(List<KeyValue> all) {
    Bytes cellKey = keyOf(cell);
    return all.stream().filter(each -> each.key().equals(cellKey)).findFirst();
  }

  private long total() {
    return applied.stream().mapToLong(each -> each.delta).sum();
  }

  static long sum(List<KeyValue> cells) {
    return cells.stream().mapToLong(CounterRound::number).sum();
  }

  private static long number(KeyValue cell) {
    try {
      return Long.parseLong(cell.valueText());
    } catch (NumberFormatException quotesTheValue) {
      throw new InvalidRequestException(
              "the key " + cell.key() + " belongs to a counter, but its value is not a number",
              null)
          .about(cell.key());
    }
  }
}
