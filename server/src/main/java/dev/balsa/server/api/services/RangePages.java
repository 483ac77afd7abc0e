package dev.balsa.server.api.services;

import dev.balsa.mvcc.EncodedRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.PinnedRevision;
import dev.balsa.mvcc.RangeCursor;
import dev.balsa.mvcc.ResultReader;
import dev.balsa.mvcc.View;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.PiecewiseResponses;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.api.wire.KvResponses;
import dev.balsa.server.api.wire.PiecewiseMessage;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Streams one range in pages, read in the background at one revision, each when the client has
 * taken the previous ones.
 *
 * <p>The first page has 10 keys, and each further one twice as many, until they reach the size of a
 * piece. Header, {@code more} and {@code count} are only in the last page.
 */
final class RangePages implements PiecewiseResponses.Holder {

  private static final int FIRST_PAGE_KEYS = 10;
  private static final int MAX_PAGE_KEYS = 1 << 20;

  private final ApiContext context;
  private final StreamCall call;
  private final BooleanSupplier permitted;
  private final long headerRevision;
  private final long revision;

  /** Calls of {@link #proceed} not yet handled; the call that raises it from 0 starts the work. */
  private final AtomicInteger wanted = new AtomicInteger();

  // Used by the background task only.
  private final RangeCursor cursor;
  private int pageKeys = FIRST_PAGE_KEYS;

  /** Null while the client is stalled, and after the end. Guarded by this. */
  private PinnedRevision pin;

  /**
   * Since when it waits for the client; {@link Long#MAX_VALUE} while it does not. Guarded by this.
   */
  private long idleSinceNanos = Long.MAX_VALUE;

  /**
   * @throws dev.balsa.mvcc.MvccException if the revision cannot be read
   */
  RangePages(
      ApiContext context, View view, Op.Range range, StreamCall call, BooleanSupplier permitted) {
    this.context = context;
    this.call = call;
    this.permitted = permitted;
    try (ResultReader reader = view.read(range)) {
      this.cursor = reader.cursor(reader.outline(), context.memory().plan().readBufferBytes());
      this.headerRevision = reader.outline().revision();
      this.revision = range.revision() > 0 ? range.revision() : headerRevision;
      this.pin = view.pin(revision);
    }
  }

  /** Sends the first pages. */
  void start() {
    context.piecewise().add(this);
    call.onEnd(
        () -> {
          context.piecewise().remove(this);
          unpin();
        });
    proceed();
  }

  /** Sends pages in the background for as long as the transport accepts them. Any thread. */
  void proceed() {
    if (wanted.getAndIncrement() == 0 && !context.background().execute(this::work)) {
      call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  private void work() {
    int seen;
    do {
      seen = wanted.get();
      try {
        while (call.isReady() && permitted.getAsBoolean()) {
          sendPage();
        }
      } catch (RuntimeException e) {
        call.end(StatusMapper.of(e));
      }
      idle();
    } while (!wanted.compareAndSet(seen, 0));
  }

  private void sendPage() {
    PinnedRevision pinned = pinned();
    List<EncodedRange.Part> parts =
        pinned.read(
            view -> cursor.next(view, KvResponses.KVS, pageKeys, PiecewiseMessage.PIECE_BYTES));
    pageKeys = Math.min(2 * pageKeys, MAX_PAGE_KEYS);
    long bytes = parts.stream().mapToLong(EncodedRange.Part::length).sum();
    boolean last = cursor.isDone();
    long count = last ? pinned.read(cursor::count) : 0;
    EncodedRange page = new EncodedRange(parts, bytes, 0, cursor.more(), count, revision, null);
    call.send(
        new KvResponses.Page(
            new KvResponses.EncodedList(last ? context.headers().at(headerRevision) : null, page)));
    if (last) {
      call.end(Status.OK);
      context.metrics().mvcc.ranges.inc();
    }
  }

  private synchronized PinnedRevision pinned() {
    idleSinceNanos = Long.MAX_VALUE;
    pin = pin != null ? pin : context.reads().view().pin(revision);
    return pin;
  }

  private synchronized void idle() {
    idleSinceNanos = Math.min(idleSinceNanos, context.clock().nanoTime());
    if (call.isEnded()) {
      unpin();
    }
  }

  /** The stream goes on when its client does, unless its revision has been compacted by then. */
  @Override
  public synchronized void checkStall(long nowNanos) {
    if (idleSinceNanos != Long.MAX_VALUE
        && nowNanos - idleSinceNanos >= PiecewiseResponses.STALL_NANOS) {
      unpin();
    }
  }

  private synchronized void unpin() {
    if (pin != null) {
      pin.close();
      pin = null;
    }
  }
}
