package dev.balsa.server.api.services;

import dev.balsa.mvcc.EncodedRange;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.OpResult;
import dev.balsa.mvcc.SortTarget;
import dev.balsa.mvcc.View;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.api.wire.KvResponses;
import dev.balsa.server.api.wire.ResponseHeaderBytes;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Streams one range in pages, read in the background from one view at one revision, each when the
 * client has taken the previous ones.
 *
 * <p>The first page has 10 keys. If a page encodes to less than half of the request limit, the next
 * one has twice as many keys; if to more than twice the limit, half as many. Header, {@code more}
 * and {@code count} are only in the last page.
 */
final class RangePages {

  private static final int FIRST_PAGE_KEYS = 10;
  private static final int MAX_PAGE_KEYS = 1 << 20;

  private final ApiContext context;
  private final View view;
  private final Op.Range whole;
  private final long revision;
  private final StreamCall call;

  /** Calls of {@link #proceed} not yet handled; the call that raises it from 0 starts the work. */
  private final AtomicInteger wanted = new AtomicInteger();

  // Fields below: used by the background task only.
  private byte[] nextKey;

  /** The whole result if it is not sorted by key; null until the first read. */
  private OpResult.RangeResult sorted;

  private long sentKeys;
  private long count = -1;
  private int pageKeys = FIRST_PAGE_KEYS;
  private boolean finished;

  RangePages(ApiContext context, View view, Op.Range whole, StreamCall call) {
    this.context = context;
    this.view = view;
    this.whole = whole;
    this.revision = whole.revision() > 0 ? whole.revision() : view.revision();
    this.call = call;
    this.nextKey = whole.range().key();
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
        while (!finished && call.isReady()) {
          sendPage();
        }
      } catch (RuntimeException e) {
        finished = true;
        call.end(StatusMapper.of(e));
      }
    } while (!wanted.compareAndSet(seen, 0));
  }

  private void sendPage() {
    long left = whole.limit() > 0 ? whole.limit() - sentKeys : Long.MAX_VALUE;
    if (whole.isPlainList()) {
      sendList(left);
      return;
    }
    OpResult.RangeResult page =
        whole.target() == SortTarget.KEY
            ? view.range(pageOf(Math.min(left, pageKeys)))
            : sortedPage();
    List<KeyValue> kvs = page.kvs();
    if (count < 0) {
      count = page.count(); // later pages count only the remaining keys
    }
    sentKeys += kvs.size();
    finished = !page.more() || kvs.size() >= left;
    if (finished) {
      OpResult.RangeResult last =
          new OpResult.RangeResult(kvs, page.more(), count, page.revision());
      end(new KvResponses.Range(context.headers().at(view.revision()), last));
      return;
    }
    KvResponses.Page message =
        new KvResponses.Page(
            new KvResponses.Range(null, new OpResult.RangeResult(kvs, false, 0, 0)));
    call.send(message);
    byte[] lastKey = kvs.get(kvs.size() - 1).key();
    nextKey = Arrays.copyOf(lastKey, lastKey.length + 1);
    adjustPage(message.size());
  }

  /** Sends the next page as encoded bytes, without an object per key. */
  private void sendList(long left) {
    EncodedRange page = view.list(pageOf(Math.min(left, pageKeys)));
    if (count < 0) {
      count = page.count();
    }
    sentKeys += page.keys();
    finished = !page.more() || page.keys() >= left;
    if (finished) {
      ResponseHeaderBytes header = context.headers().at(view.revision());
      end(new KvResponses.EncodedList(header, page.withCount(count)));
      return;
    }
    KvResponses.Page message =
        new KvResponses.Page(new KvResponses.EncodedList(null, page.versionsAlone()));
    call.send(message);
    nextKey = page.next();
    adjustPage(message.size());
  }

  private void end(WireMessage last) {
    call.send(new KvResponses.Page(last));
    call.end(Status.OK);
    context.metrics().mvcc.ranges.inc();
  }

  /** A page of a result that is not sorted by key, which requires reading the whole range first. */
  private OpResult.RangeResult sortedPage() {
    if (sorted == null) {
      sorted = view.range(rangeOf(whole.range(), whole.limit()));
    }
    List<KeyValue> all = sorted.kvs();
    int from = (int) sentKeys;
    int to = Math.min(all.size(), from + pageKeys);
    return new OpResult.RangeResult(
        all.subList(from, to), to < all.size() || sorted.more(), sorted.count(), sorted.revision());
  }

  private Op.Range pageOf(long keys) {
    return rangeOf(
        whole.range().isSingle() ? whole.range() : new KeyRange(nextKey, whole.range().end()),
        keys);
  }

  private Op.Range rangeOf(KeyRange range, long keys) {
    return new Op.Range(
        range,
        keys,
        revision,
        whole.order(),
        whole.target(),
        whole.keysOnly(),
        whole.countOnly(),
        0,
        0,
        0,
        0);
  }

  private void adjustPage(long bytes) {
    long limit = context.settings().maxRequestBytes();
    if (bytes < limit / 2 && pageKeys < MAX_PAGE_KEYS) {
      pageKeys *= 2;
    } else if (bytes > limit * 2 && pageKeys > 1) {
      pageKeys /= 2;
    }
  }
}
