package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.api.WellFormedText;
import dev.balsa.client.QueuedWrite.Change;
import dev.balsa.client.QueuedWrite.Update;
import dev.balsa.client.QueuedWrite.Updater;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The blocking view that {@link SharedMap#asMap} describes. */
final class MapView<V> extends AbstractMap<String, V> implements ConcurrentMap<String, V> {

  /** Without a size, because a stream fails if the size changes while it runs. */
  private static final int STREAMED = Spliterator.CONCURRENT | Spliterator.NONNULL;

  private static final int DELETES_AT_ONCE = 5_000;

  private final SharedMap<V> map;

  MapView(SharedMap<V> map) {
    this.map = map;
  }

  /** No record has an ID that UTF-8 cannot hold. */
  private static boolean isId(String text) {
    return WellFormedText.is(text);
  }

  @Override
  public int size() {
    return (int) Math.min(Integer.MAX_VALUE, map.count().await());
  }

  @Override
  public boolean containsKey(Object key) {
    return key instanceof String id
        && isId(id)
        && map.reader().get(Get.key(map.key(id)).countOnly()).await().count() > 0;
  }

  @Override
  public @Nullable V get(Object key) {
    if (!(key instanceof String id) || !isId(id)) {
      return null;
    }
    Optional<KeyValue> found = map.reader().get(map.key(id)).await();
    return found.map(stored -> map.decode(id, stored.value())).orElse(null);
  }

  @Override
  public @Nullable V put(String id, V value) {
    Put put = map.putOp(id, value).returningPrevious();
    int bytes = put.request().getValue().size();
    return replaced(
        id, map.write(map.key(id), bytes, put, result -> ((PutResult) result).previous()));
  }

  @Override
  public void putAll(Map<? extends String, ? extends V> records) {
    map.putAll(Collections.unmodifiableMap(records)).await();
  }

  @Override
  public @Nullable V remove(Object key) {
    if (!(key instanceof String id) || !isId(id)) {
      return null;
    }
    Function<OpResult, Optional<KeyValue>> previous =
        result -> ((DeleteResult) result).previous().stream().findFirst();
    return replaced(id, map.write(map.key(id), 0, map.removeOp(id).returningPrevious(), previous));
  }

  /** The write has taken effect, so it must not throw what reads as a refusal. */
  private @Nullable V replaced(String id, Reply<Optional<KeyValue>> write) {
    Optional<KeyValue> previous = write.await();
    try {
      return previous.map(stored -> map.decode(id, stored.value())).orElse(null);
    } catch (InvalidRequestException unreadable) {
      SharedMap.warn(
          "replaced a value that was not readable: " + KeyRedaction.messageOf(unreadable));
      return null;
    }
  }

  @Override
  public void clear() {
    map.writes.stm.requireOutside("tx.delete(map, id)");
    try {
      delete(map.range());
    } catch (InvalidRequestException refused) {
      if (!ServerError.DELETION_TOO_LARGE.is(refused)) {
        throw refused;
      }
      Pager rest = Pager.of(Get.range(map.range()).keysOnly().request(), false, DELETES_AT_ONCE);
      while (rest != null) {
        GetResult page = map.kv.readPage(rest.request(), read -> read).await();
        if (!page.kvs().isEmpty()) {
          Bytes last = page.kvs().get(page.kvs().size() - 1).key();
          delete(KeyRange.between(page.kvs().get(0).key(), last.plus("\0")));
        }
        rest = rest.after(page);
      }
    }
  }

  private void delete(KeyRange records) {
    map.kv.delete(Delete.range(records)).await();
  }

  @Override
  public @Nullable V putIfAbsent(String id, V value) {
    return setIf(id, Objects::isNull, map.encode(id, value));
  }

  @Override
  public boolean remove(Object key, Object value) {
    return key instanceof String id
        && isId(id)
        && value != null
        && value.equals(setIf(id, value::equals, null));
  }

  @Override
  public boolean replace(String id, V expected, V value) {
    return expected.equals(setIf(id, expected::equals, map.encode(id, value)));
  }

  @Override
  public @Nullable V replace(String id, V value) {
    return setIf(id, Objects::nonNull, map.encode(id, value));
  }

  /** Returns the old value. One that stays keeps its bytes, which the codec may write otherwise. */
  private @Nullable V setIf(String id, Predicate<@Nullable V> condition, @Nullable Bytes next) {
    Updater<V> function =
        (stored, revision) -> {
          V old = stored == null ? null : map.decode(id, stored);
          return condition.test(old)
              ? map.change(next == null ? null : map.merge(id, stored, next), old)
              : new Change<>(stored, 0, old);
        };
    return update(id, function);
  }

  private @Nullable V update(String id, Updater<V> function) {
    WaitingCaller caller = new WaitingCaller(map.calls.context());
    return caller.await(map.writes.submit(new Update<>(map.calls, map.key(id), function, caller)));
  }

  @Override
  public @Nullable V compute(
      String id, BiFunction<? super String, ? super V, ? extends V> function) {
    return update(id, map.computing(id, function));
  }

  @Override
  public @Nullable V computeIfPresent(
      String id, BiFunction<? super String, ? super V, ? extends V> function) {
    Objects.requireNonNull(function);
    return compute(id, (same, old) -> old == null ? null : function.apply(same, old));
  }

  @Override
  public @Nullable V merge(
      String id, V value, BiFunction<? super V, ? super V, ? extends V> function) {
    Objects.requireNonNull(value);
    Objects.requireNonNull(function);
    return compute(id, (same, old) -> old == null ? value : function.apply(old, value));
  }

  /** The inherited method repeats until a value equals its copy, which an array never does. */
  @Override
  public void replaceAll(BiFunction<? super String, ? super V, ? extends V> function) {
    Objects.requireNonNull(function);
    for (String id : keySet()) {
      computeIfPresent(id, (same, old) -> Objects.requireNonNull(function.apply(same, old)));
    }
  }

  @Override
  public Set<String> keySet() {
    return new ViewSet<>(true, stored -> map.id(stored.key())) {
      @Override
      public boolean contains(Object key) {
        return containsKey(key);
      }

      @Override
      public boolean remove(Object key) {
        return key instanceof String id && isId(id) && map.remove(id).await();
      }
    };
  }

  @Override
  public Set<Entry<String, V>> entrySet() {
    return new ViewSet<>(false, stored -> new WriteThroughEntry(map.entry(stored))) {
      @Override
      public boolean contains(Object other) {
        return other instanceof Entry<?, ?> entry
            && entry.getValue() != null
            && entry.getValue().equals(get(entry.getKey()));
      }

      @Override
      public boolean remove(Object other) {
        return other instanceof Entry<?, ?> entry
            && MapView.this.remove(entry.getKey(), entry.getValue());
      }

      @Override
      public boolean removeIf(Predicate<? super Entry<String, V>> filter) {
        return removeEntries(filter);
      }
    };
  }

  @Override
  public Collection<V> values() {
    return new AbstractCollection<>() {
      @Override
      public Iterator<V> iterator() {
        return new Pages<>(false, stored -> map.entry(stored).value());
      }

      @Override
      public Spliterator<V> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), STREAMED);
      }

      @Override
      public int size() {
        return MapView.this.size();
      }

      @Override
      public void clear() {
        MapView.this.clear();
      }

      @Override
      public boolean removeIf(Predicate<? super V> filter) {
        Objects.requireNonNull(filter);
        return removeEntries(entry -> filter.test(entry.getValue()));
      }
    };
  }

  /** Spares a record that has changed since the filter saw it, as the JDK's maps do. */
  private boolean removeEntries(Predicate<? super Entry<String, V>> filter) {
    Objects.requireNonNull(filter);
    boolean removed = false;
    for (var all = new Pages<>(false, map::entry); all.hasNext(); ) {
      SharedMap.Entry<V> each = all.next();
      if (filter.test(new WriteThroughEntry(each))) {
        Txn remove =
            Txn.when(map.unchanged(each.id(), each.revision())).then(map.removeOp(each.id()));
        removed |=
            map.write(map.key(each.id()), 0, remove, it -> ((TxnResult) it).succeeded()).await();
      }
    }
    return removed;
  }

  private abstract class ViewSet<T> extends AbstractSet<T> {
    private final boolean keysOnly;
    private final Function<KeyValue, T> element;

    ViewSet(boolean keysOnly, Function<KeyValue, T> element) {
      this.keysOnly = keysOnly;
      this.element = element;
    }

    @Override
    public Iterator<T> iterator() {
      return new Pages<>(keysOnly, element);
    }

    @Override
    public Spliterator<T> spliterator() {
      return Spliterators.spliteratorUnknownSize(iterator(), STREAMED | Spliterator.DISTINCT);
    }

    @Override
    public int size() {
      return MapView.this.size();
    }

    @Override
    public void clear() {
      MapView.this.clear();
    }
  }

  @SuppressWarnings("serial") // it belongs to a client
  private final class WriteThroughEntry extends SimpleEntry<String, V> {
    WriteThroughEntry(SharedMap.Entry<V> read) {
      super(read.id(), read.value());
    }

    @Override
    public V setValue(V value) {
      replace(getKey(), value);
      return super.setValue(value);
    }
  }

  /** Reads each page at the current revision, so that no compaction can end a slow iteration. */
  private final class Pages<T> implements Iterator<T> {
    private final Iterator<KeyValue> keys;
    private final Function<KeyValue, T> element;

    /** The key that was returned last; null if there is none to remove. */
    private Bytes last;

    Pages(boolean keysOnly, Function<KeyValue, T> element) {
      Get all = Get.range(map.range());
      keys =
          new RangeScan.Pages(
              map.reader(),
              Pager.of((keysOnly ? all.keysOnly() : all).request(), false),
              List.of());
      this.element = element;
    }

    @Override
    public boolean hasNext() {
      return keys.hasNext();
    }

    @Override
    public T next() {
      KeyValue stored = keys.next();
      last = stored.key();
      return element.apply(stored);
    }

    @Override
    public void remove() {
      if (last == null) {
        throw new IllegalStateException("there is no element to remove");
      }
      map.write(last, 0, Delete.key(last), result -> result).await();
      last = null;
    }
  }
}
