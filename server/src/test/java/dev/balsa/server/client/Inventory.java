package dev.balsa.server.client;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.MapCache;
import dev.balsa.client.SharedMap;
import java.util.NoSuchElementException;
import java.util.Optional;

/** A shop's stock, which all instances of the application share. */
final class Inventory implements AutoCloseable {

  record Item(String name, int stock) {
    Item add(int count) {
      if (stock + count < 0) {
        throw new IllegalStateException("only " + stock + " in stock");
      }
      return new Item(name, stock + count);
    }
  }

  final SharedMap<Item> items;
  final MapCache<Item> cache;

  Inventory(BalsaClient client) {
    items = client.kv().map("items/", Item.class);
    cache = items.cache().await();
  }

  /** Returns false if the ID is taken. */
  boolean create(String id, Item item) {
    return items.putIfAbsent(id, item).await();
  }

  /** Never sells an item twice, however many threads and instances call it. */
  Item sell(String id, int count) {
    return items.compute(id, (key, old) -> existing(key, old).add(-count)).await();
  }

  /** Takes null for the first page, and then the previous page's {@code next()}. */
  SharedMap.Page<Item> list(String cursor) {
    return items.page(cursor, 100).await();
  }

  /** Reads from memory, and shows this instance's own changes. */
  Optional<Item> find(String id) {
    cache.awaitOwnWrites().await();
    return cache.get(id);
  }

  private static Item existing(String id, Item item) {
    if (item == null) {
      throw new NoSuchElementException("no item " + id);
    }
    return item;
  }

  @Override
  public void close() {
    cache.close();
  }
}
