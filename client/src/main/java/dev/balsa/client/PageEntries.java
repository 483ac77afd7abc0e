package dev.balsa.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.client.SharedMap.Entry;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * The entries of a page of a {@link MapIndex}. A cache keeps no ID as text, so each entry is
 * created when it is read, which lets the JIT compiler leave it out. Immutable.
 */
final class PageEntries<V> extends AbstractList<Entry<V>> implements RandomAccess {

  private final List<CacheEntry<V>> records;
  private final List<V> values;

  PageEntries(List<CacheEntry<V>> records, List<V> values) {
    this.records = records;
    this.values = values;
  }

  @Override
  public int size() {
    return values.size();
  }

  @Override
  public Entry<V> get(int index) {
    CacheEntry<V> record = records.get(index);
    return new Entry<>(new String(record.id, UTF_8), values.get(index), record.revision);
  }
}
