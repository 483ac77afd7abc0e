package dev.balsa.server.state.retry;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * The records in the order of their positions, grouped into the pages in which they are stored.
 * Positions only grow, so nothing has to be sorted, and a write takes constant time.
 */
final class RecordPages {
  private static final int SIZE = RetryCodec.PAGE_POSITIONS;

  private static final class Page {
    final long number;
    final WriteRecord[] records = new WriteRecord[SIZE];
    int count;
    boolean changed;

    Page(long number) {
      this.number = number;
    }

    List<WriteRecord> list() {
      List<WriteRecord> list = new ArrayList<>(count);
      for (WriteRecord each : records) {
        if (each != null) {
          list.add(each);
        }
      }
      return list;
    }
  }

  /** The pages that have records, oldest first. */
  private final Map<Long, Page> pages = new LinkedHashMap<>();

  private final List<Page> changed = new ArrayList<>();

  private long lastPosition;

  /** Adds a record whose position is above all others. */
  void add(WriteRecord record) {
    Page page = pages.computeIfAbsent(record.position() / SIZE, Page::new);
    page.count++;
    lastPosition = record.position();
    set(page, record.position(), record);
  }

  void remove(WriteRecord record) {
    Page page = pages.get(record.position() / SIZE);
    if (--page.count == 0) {
      pages.remove(page.number);
    }
    set(page, record.position(), null);
  }

  private void set(Page page, long position, WriteRecord record) {
    page.records[Math.floorMod(position, SIZE)] = record;
    if (!page.changed) {
      page.changed = true;
      changed.add(page);
    }
  }

  /** The position of the record that was added last. */
  long lastPosition() {
    return lastPosition;
  }

  /** The record with the lowest position; there must be one. */
  WriteRecord oldest() {
    return pages.values().iterator().next().list().get(0);
  }

  /**
   * Reports the records and the number of each page that has changed since the last call. A page
   * that was emptied and then used again is reported twice, in that order.
   */
  void drainChanges(ObjLongConsumer<List<WriteRecord>> action) {
    for (Page page : changed) {
      page.changed = false;
      action.accept(page.list(), page.number);
    }
    changed.clear();
  }
}
