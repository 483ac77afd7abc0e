package dev.balsa.tools.history;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Op;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Predicate;

/**
 * Iterates over the differences between two states of a range, in key order. For two revisions of
 * one cluster it reads only keys, and values just for those that were written in between.
 */
public final class Comparison implements Iterator<Difference> {

  /** Maximum number of reads in a transaction that every server accepts. */
  private static final int MAX_READS = 100;

  /**
   * Maximum number of values read at once where most keys were written, and the approximate limit
   * of their total size.
   */
  private static final int MAX_VALUES = 2_000;

  private static final long MAX_BYTES = 8 << 20;

  /** A key that was written between the two states. */
  private record Written(Bytes key, boolean existed, boolean exists) {}

  private final Predicate<Bytes> selected;
  private final State from;
  private final State to;

  /** Whether equal revisions imply equal values, because both states belong to one cluster. */
  private final boolean sameHistory;

  private final Listing before;
  private final Listing after;
  private final ArrayDeque<Difference> found = new ArrayDeque<>();

  /** Limit of values for the next batch; adapts to their size. */
  private int limit = MAX_READS;

  /** Number of keys that the last batch covered. */
  private int passed;

  public Comparison(BalsaClient client, KeyRange range, long from, long to) {
    this(range, new State(client, from), new State(client, to));
  }

  /**
   * @param from the old state; it may come from another cluster, such as a restored one
   */
  public Comparison(KeyRange range, State from, State to) {
    this(range, key -> true, from, to);
  }

  /**
   * @param selected the keys of the range to compare
   */
  public Comparison(KeyRange range, Predicate<Bytes> selected, State from, State to) {
    this.selected = selected;
    this.from = from;
    this.to = to;
    this.sameHistory = from.client() == to.client();
    this.before = new Listing(range, from);
    this.after = new Listing(range, to);
  }

  @Override
  public boolean hasNext() {
    while (found.isEmpty()) {
      List<Written> written = written();
      if (written.isEmpty()) {
        return false;
      }
      if (!sameHistory || (written.size() > 1 && written.size() > passed / 2)) {
        readAll(written);
      } else {
        readEach(written);
      }
    }
    return true;
  }

  @Override
  public Difference next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return found.remove();
  }

  /** The next batch of written keys, whose values are read together. */
  private List<Written> written() {
    List<Written> written = new ArrayList<>();
    int reads = 0;
    passed = 0;
    while (canGrow(written.size(), reads) && (before.peek() != null || after.peek() != null)) {
      passed++;
      KeyValue old = before.peek();
      KeyValue now = after.peek();
      int order = old == null ? 1 : now == null ? -1 : old.key().compareTo(now.key());
      if (order <= 0) {
        before.next();
      }
      if (order >= 0) {
        after.next();
      }
      Bytes key = order <= 0 ? old.key() : now.key();
      if (!selected.test(key)) {
        if (written.isEmpty()) {
          passed = 0;
        } else if (!sameHistory) {
          break; // the batch is read as a range, which must not span other keys
        }
      } else if (!sameHistory || order != 0 || old.modRevision() != now.modRevision()) {
        written.add(new Written(key, order <= 0, order >= 0));
        reads += order == 0 ? 2 : 1;
      }
    }
    return written;
  }

  /**
   * Whether the batch may grow. Beyond the limit of single reads it may only contain consecutive
   * written keys, because those are read as a range.
   */
  private boolean canGrow(int written, int reads) {
    return reads < MAX_READS - 1 || (written == passed && reads < limit - 1);
  }

  /** Most keys of this part were written: reads the whole part from both states. */
  private void readAll(List<Written> written) {
    KeyRange part =
        KeyRange.between(written.get(0).key(), written.get(written.size() - 1).key().plus("\0"));
    Map<Bytes, KeyValue> old = valuesIn(part, from);
    Map<Bytes, KeyValue> now = valuesIn(part, to);
    for (Written each : written) {
      add(new Difference(each.key(), old.get(each.key()), now.get(each.key())));
    }
    long bytes = 1;
    for (Map<Bytes, KeyValue> values : List.of(old, now)) {
      bytes += values.values().stream().mapToLong(kv -> kv.value().size()).sum();
    }
    long fitting = MAX_BYTES * (old.size() + now.size()) / bytes;
    limit = (int) Math.max(MAX_READS, Math.min(Math.min(MAX_VALUES, 4L * limit), fitting));
  }

  private static Map<Bytes, KeyValue> valuesIn(KeyRange part, State state) {
    Map<Bytes, KeyValue> values = new HashMap<>();
    Get get = Get.range(part).atRevision(state.revision());
    for (KeyValue kv : state.client().kv().get(get).await().kvs()) {
      values.put(kv.key(), kv);
    }
    return values;
  }

  private void add(Difference difference) {
    if (!difference.isNone()) {
      found.add(difference);
    }
  }

  /** Reads the written keys one by one; only for two revisions of one cluster. */
  private void readEach(List<Written> written) {
    List<Op> reads = new ArrayList<>();
    for (Written each : written) {
      if (each.existed()) {
        reads.add(Get.key(each.key()).atRevision(from.revision()));
      }
      if (each.exists()) {
        reads.add(Get.key(each.key()).atRevision(to.revision()));
      }
    }
    TxnResult values =
        to.client().kv().commit(Txn.of(reads.toArray(Op[]::new)).idempotent()).await();
    int next = 0;
    for (Written each : written) {
      KeyValue old = each.existed() ? values.get(next++).first().orElseThrow() : null;
      KeyValue now = each.exists() ? values.get(next++).first().orElseThrow() : null;
      add(new Difference(each.key(), old, now));
    }
  }
}
