package dev.balsa.server.api.top;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the names with the highest cost among any number of names, in bounded memory: the
 * Space-Saving algorithm of Metwally, Agrawal and El Abbadi. Not thread-safe.
 *
 * <p>A name with more than 1/{@code capacity} of the total cost is always included. The usage of a
 * name is counted from when it was last added, so it is never too high.
 */
final class HeavyHitters {

  /** The fixed cost of a request and the cost of a byte, in nanoseconds of work. */
  private static final long REQUEST_NANOS = 10_000;

  private static final long BYTES_PER_NANO = 2;

  /** The total cost of some requests. */
  static final class Usage {

    long requests;

    /** Bytes of requests and responses. */
    long bytes;

    /** Time that the member's threads spent on them. */
    long nanos;

    void add(long moreRequests, long moreBytes, long moreNanos) {
      requests += moreRequests;
      bytes += moreBytes;
      nanos += moreNanos;
    }

    void add(Usage other) {
      add(other.requests, other.bytes, other.nanos);
    }
  }

  /** One name with its usage. */
  static final class Entry {
    final Object name;
    final Usage usage = new Usage();
    private long cost;
    private int place;

    private Entry(Object name, long cost) {
      this.name = name;
      this.cost = cost;
    }
  }

  private final Map<Object, Entry> byName = new HashMap<>();

  /** A heap with the lowest cost first. */
  private final Entry[] heap;

  private int size;

  HeavyHitters(int capacity) {
    heap = new Entry[capacity];
  }

  /** Adds to the usage of a name, which must implement {@code equals}. */
  void add(Object name, long requests, long bytes, long nanos) {
    Entry entry = byName.get(name);
    if (entry == null) {
      entry = enter(name);
    }
    entry.usage.add(requests, bytes, nanos);
    entry.cost += requests * REQUEST_NANOS + bytes / BYTES_PER_NANO + nanos;
    sink(entry);
  }

  /**
   * Adds a new name. If there is no room, it replaces the name with the lowest cost and inherits
   * that cost.
   */
  private Entry enter(Object name) {
    Entry entry;
    if (size < heap.length) {
      entry = new Entry(name, 0);
      entry.place = size++;
      rise(entry);
    } else {
      Entry least = heap[0];
      byName.remove(least.name);
      entry = new Entry(name, least.cost);
      heap[0] = entry;
    }
    byName.put(name, entry);
    return entry;
  }

  private void rise(Entry entry) {
    int place = entry.place;
    while (place > 0 && heap[(place - 1) / 2].cost > entry.cost) {
      put(heap[(place - 1) / 2], place);
      place = (place - 1) / 2;
    }
    put(entry, place);
  }

  private void sink(Entry entry) {
    int place = entry.place;
    for (int child = 2 * place + 1; child < size; child = 2 * place + 1) {
      if (child + 1 < size && heap[child + 1].cost < heap[child].cost) {
        child++;
      }
      if (heap[child].cost >= entry.cost) {
        break;
      }
      put(heap[child], place);
      place = child;
    }
    put(entry, place);
  }

  private void put(Entry entry, int place) {
    heap[place] = entry;
    entry.place = place;
  }

  /** All names that are kept, in no particular order. */
  List<Entry> entries() {
    List<Entry> entries = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      entries.add(heap[i]);
    }
    return entries;
  }
}
