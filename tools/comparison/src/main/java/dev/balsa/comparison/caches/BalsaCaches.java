package dev.balsa.comparison.caches;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapIndex;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.comparison.users.User;
import java.util.List;
import java.util.Map;

/** Balsa's caches. Each has records of its own in the store, so that it gets only its changes. */
final class BalsaCaches {

  private static final String PLAIN = "plain/";
  private static final String INDEXED = "indexed/";
  private static final String RANGE = "range/";

  private final BalsaClient client;

  BalsaCaches(BalsaClient client) {
    this.client = client;
  }

  void store(int records) {
    for (String prefix : List.of(PLAIN, INDEXED, RANGE)) {
      User.create(records, batch -> map(prefix).putAll(batch).await());
    }
  }

  private SharedMap<User> map(String prefix) {
    return client.kv().map(prefix, User.class);
  }

  Cache plain() {
    return new OfMap(map(PLAIN));
  }

  Cache indexed() {
    return new WithIndexes(map(INDEXED));
  }

  Cache range() {
    return new OfRange(map(RANGE), KeyRangeCache.follow(client, KeyRange.prefix(RANGE)));
  }

  private static class OfMap implements Cache {
    private final SharedMap<User> map;
    final MapCache<User> cache;

    OfMap(SharedMap<User> map) {
      this.map = map;
      cache = map.cache().await();
    }

    @Override
    public Object get(String id) {
      return cache.get(id).orElseThrow();
    }

    @Override
    public void write(Map<String, User> changed) {
      map.putAll(changed).await();
      cache.awaitOwnWrites().await();
    }

    @Override
    public void close() {
      cache.close();
    }
  }

  private static final class WithIndexes extends OfMap implements Cache.Indexed {
    private final List<MapIndex<String, User>> indexes;

    WithIndexes(SharedMap<User> map) {
      super(map);
      indexes =
          List.of(
              cache.index(User::tenant, MapIndex.descending(User::created)),
              cache.index(User::tenant, MapIndex.ascending(User::email)),
              cache.index(User::role, MapIndex.descending(User::logins)));
    }

    @Override
    public List<User> page(String tenant) {
      return indexes.getFirst().page(tenant, null, PAGE).entries().stream()
          .map(SharedMap.Entry::value)
          .toList();
    }
  }

  /** It holds the stored bytes. */
  private record OfRange(SharedMap<User> map, KeyRangeCache cache) implements Cache {
    OfRange {
      cache.ready().toCompletableFuture().join();
    }

    @Override
    public String key(String id) {
      return RANGE + id;
    }

    @Override
    public Object get(String key) {
      return cache.get(key).orElseThrow();
    }

    @Override
    public void write(Map<String, User> changed) {
      List<Reply<Long>> puts =
          changed.values().stream().map(user -> map.put(user.id(), user)).toList();
      long last = puts.stream().mapToLong(Reply::await).max().orElseThrow();
      cache.awaitRevision(last).toCompletableFuture().join();
    }

    @Override
    public void close() {
      cache.close();
    }
  }
}
