package dev.balsa.mvcc;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Runs the reads of a {@link DeferredResult}, at once or page by page. Until it is closed, writes
 * and compactions do not change what they return. Its methods throw as {@link PinnedRevision#read}
 * does. Thread-safe.
 */
public final class ResultReader implements AutoCloseable {

  private final DeferredResult result;
  private final PinnedRevision pin;
  private final AtomicInteger users = new AtomicInteger(1);

  ResultReader(DeferredResult result, PinnedRevision pin) {
    this.result = result;
    this.pin = pin;
  }

  /** As {@link DeferredResult#outline}. */
  public OpResult outline() {
    return result.outline();
  }

  /** Whether the reads visit at most this many keys, which takes little time to find out. */
  public boolean visitsAtMost(int keys) {
    return read(view -> visitsAtMost(keys, view.index()));
  }

  private boolean visitsAtMost(int keys, IndexSnapshot index) {
    long sum = 0;
    for (RangeRead read : result.reads()) {
      Op.Range op = read.op();
      if (op.range().isSingle()) {
        sum++;
      } else if (op.revision() > 0) {
        return false; // counting the keys of an earlier revision can take long
      } else {
        boolean stops = read.isInKeyOrder() && !op.hasRevisionFilters();
        sum += Math.min(stops ? read.limit() : Long.MAX_VALUE, read.count(index));
      }
      if (sum > keys) {
        return false;
      }
    }
    return true;
  }

  /** The complete result; null if its versions take more than about this much memory. */
  public OpResult load(long maxBytes) {
    return read(view -> result.load(view.reader(), maxBytes));
  }

  /** Whether the result is that of one {@linkplain Op.Range#isPlainList plain list}. */
  public boolean isPlainList() {
    return outline() instanceof OpResult.RangeResult && result.readOf(outline()).op().isPlainList();
  }

  /**
   * A plain list in wire format; {@linkplain EncodedRange#isPartial its start} if it is longer than
   * about this.
   */
  public EncodedRange loadList(long maxBytes) {
    return read(view -> view.list(result.readOf(outline()), outline().revision(), maxBytes));
  }

  /**
   * A new cursor over the versions of a part of the outline; null if that part has none.
   *
   * @param sortBytes the memory for sorting; with less of it, a sort takes more passes
   */
  public RangeCursor cursor(OpResult part, long sortBytes) {
    RangeRead read = result.readOf(part);
    return read == null ? null : new RangeCursor(read, sortBytes);
  }

  /** The same versions in any order, which is enough to measure them. */
  public RangeCursor unorderedCursor(OpResult part, long sortBytes) {
    RangeRead read = result.readOf(part);
    if (read == null || read.op().limit() > 0) {
      return cursor(part, sortBytes);
    }
    return new RangeCursor(
        new RangeRead(read.op().inKeyOrder(), read.at(), read.changes()), 0, !read.isInKeyOrder());
  }

  /** Whether a cursor of this result needs memory for sorting. */
  public boolean sorts() {
    for (RangeRead read : result.reads()) {
      if (!read.isInKeyOrder()) {
        return true;
      }
    }
    return false;
  }

  /** Runs a step of a cursor. */
  public <T> T read(Function<View, T> step) {
    return pin.read(step);
  }

  /** Keeps this open for one more {@link #close}. */
  public ResultReader retain() {
    users.incrementAndGet();
    return this;
  }

  @Override
  public void close() {
    if (users.decrementAndGet() == 0) {
      pin.close();
    }
  }
}
