package dev.balsa.client;

import com.google.protobuf.UnknownFieldSet;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.ServerError;
import dev.balsa.api.StalenessBound;
import java.util.Iterator;
import java.util.List;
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
  private final Pager start;
  private final GetResult first;

  RangeScan(Kv kv, Pager start, GetResult first) {
    this.kv = kv;
    this.start = start;
    this.first = first;
  }

  static Pager pager(Get get, int pageSize) {
    RangeRequest request = get.request();
    if (pageSize < 1) {
      throw new IllegalArgumentException("the page size must be at least 1: " + pageSize);
    } else if (request.getCountOnly()
        || request.getSortTarget() != RangeRequest.SortTarget.KEY
        || request.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
      throw new IllegalArgumentException(
          "a scan returns keys in ascending key order; use get() to sort or count them");
    }
    return Pager.of(request, true, pageSize);
  }

  /** Returns the revision at which all pages are read. */
  public long revision() {
    return start.revisionOf(first);
  }

  /** Returns a new iterator, which starts with the first key. */
  @Override
  public Iterator<KeyValue> iterator() {
    return new Pages(kv, start.after(first), first.kvs());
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

  /** The keys of a page, and then those from a position on, which is null for none. */
  static final class Pages implements Iterator<KeyValue> {
    private final Kv kv;
    private Pager rest;
    private Iterator<KeyValue> page;

    Pages(Kv kv, Pager rest, List<KeyValue> page) {
      this.kv = kv;
      this.rest = rest;
      this.page = page.iterator();
    }

    @Override
    public boolean hasNext() {
      while (!page.hasNext() && rest != null) {
        GetResult read = read(rest.request());
        rest = rest.after(read);
        page = read.kvs().iterator();
      }
      return page.hasNext();
    }

    /**
     * A page that needs no quorum may reach a member that lacks the revision of the first. Then the
     * others are asked in turn, and only a last, linearizable read waits for one to catch up.
     */
    private GetResult read(RangeRequest request) {
      if (request.getSerializable() || StalenessBound.nanosOf(request) > 0) {
        for (int left = kv.calls.engine().endpoints().size(); left > 0; left--) {
          try {
            return kv.readPage(request, result -> result).await();
          } catch (BalsaException failure) {
            if (!ServerError.FUTURE_REV.is(failure)) {
              throw failure;
            }
          }
        }
      }
      RangeRequest.Builder linearizable = request.toBuilder().setSerializable(false);
      linearizable.setUnknownFields(UnknownFieldSet.getDefaultInstance());
      return kv.readPage(linearizable.build(), result -> result).await();
    }

    @Override
    public KeyValue next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return page.next();
    }
  }
}
