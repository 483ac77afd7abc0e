package dev.balsa.client;

import dev.balsa.api.RangeRequest;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The keys of a range at one revision, in key order, read page by page while you iterate. Later
 * writes do not show. Thread-safe; an iterator is for one thread.
 *
 * <pre>{@code
 * RangeScan orders = client.kv().scan(Get.prefix("orders/")).await();
 * for (KeyValue order : orders) {
 *   use(order);
 * }
 * Watch changes = Watch.prefix("orders/").fromRevision(orders.revision() + 1);
 * }</pre>
 *
 * <p>An iterator waits for each page. It throws a {@link BalsaException} if it cannot read one,
 * such as {@link CompactedException} if the revision has been compacted; the next call tries again.
 */
public final class RangeScan implements Iterable<KeyValue> {

  private final Kv kv;
  private final Get get;
  private final int pageSize;
  private final GetResult first;
  private final long revision;

  RangeScan(Kv kv, Get get, int pageSize, GetResult first) {
    this.kv = kv;
    this.get = get;
    this.pageSize = pageSize;
    this.first = first;
    long requested = get.request().getRevision();
    revision = requested > 0 ? requested : first.header().revision();
  }

  /** Returns the read of the first page. */
  static Get firstPage(Get get, int pageSize) {
    RangeRequest request = get.request();
    if (pageSize < 1) {
      throw new IllegalArgumentException("the page size must be at least 1: " + pageSize);
    } else if (request.getCountOnly()
        || request.getSortTarget() != RangeRequest.SortTarget.KEY
        || request.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
      throw new IllegalArgumentException(
          "a scan returns keys in ascending key order; use get() to sort or count them");
    }
    return get.limit(Math.min(pageSize, maxKeys(get)));
  }

  private static long maxKeys(Get get) {
    return get.request().getLimit() > 0 ? get.request().getLimit() : Long.MAX_VALUE;
  }

  /** Returns the revision at which all pages are read. */
  public long revision() {
    return revision;
  }

  /** Returns a new iterator, which starts with the first key. */
  @Override
  public Iterator<KeyValue> iterator() {
    return new Pages();
  }

  @Override
  public Spliterator<KeyValue> spliterator() {
    return Spliterators.spliteratorUnknownSize(
        iterator(), Spliterator.ORDERED | Spliterator.DISTINCT | Spliterator.NONNULL);
  }

  /** Returns the keys as a stream, which reads pages as it needs them. */
  public Stream<KeyValue> stream() {
    return StreamSupport.stream(spliterator(), false);
  }

  private final class Pages implements Iterator<KeyValue> {
    private GetResult page = first;
    private int position;
    private long left = maxKeys(get);

    @Override
    public boolean hasNext() {
      if (position == page.kvs().size() && page.more() && left > 0) {
        Bytes last = page.kvs().get(position - 1).key();
        page = kv.get(get.after(last, revision).limit(Math.min(pageSize, left))).await();
        position = 0;
      }
      return position < page.kvs().size();
    }

    @Override
    public KeyValue next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      left--;
      return page.kvs().get(position++);
    }
  }
}
