package dev.balsa.comparison;

import dev.balsa.comparison.Coordinator.Operation;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** The loads of one instance on its {@link Records}. */
final class RecordLoads {

  private static final int COUNT = 1_000;

  private final Records records;
  private final int index;
  private final AtomicLong created = new AtomicLong();
  private int round;

  RecordLoads(Records records, int index) {
    this.records = records;
    this.index = index;
  }

  /** Stores the records that all instances update. */
  long prepare() throws Exception {
    for (int i = 0; i < COUNT; i++) {
      records.prepare(Integer.toString(i));
    }
    return COUNT;
  }

  /** Returns the sum of their counts. */
  long total() throws Exception {
    long total = 0;
    for (int i = 0; i < COUNT; i++) {
      total += records.count(Integer.toString(i));
    }
    return total;
  }

  /** Returns the operation of a row. */
  Operation of(Row row) {
    String prefix = newPrefix();
    return switch (row) {
      case UPDATE, CROWD -> () -> records.update("0");
      case SPREAD -> () -> records.update(anyId());
      case STM -> () -> records.transact("0");
      case STM_SPREAD -> () -> records.transact(anyId());
      case CREATE -> () -> records.create(prefix + created.getAndIncrement());
      default -> throw new IllegalArgumentException("not a load on records: " + row);
    };
  }

  /** Removes what {@link Row#CREATE} has created, so that the store does not grow. */
  long removeCreated() throws Exception {
    records.remove(newPrefix(), created.get());
    round++;
    return created.getAndSet(0);
  }

  private String newPrefix() {
    return "new-" + index + "-" + round + "-";
  }

  private static String anyId() {
    return Integer.toString(ThreadLocalRandom.current().nextInt(COUNT));
  }
}
