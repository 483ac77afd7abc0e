package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapFeed;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.Stm;
import dev.balsa.pages.Examples;
import dev.balsa.server.client.Inventory.Item;
import dev.balsa.testkit.BalsaTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The page "Storing records" prints code that runs, and the code does what the page says. */
@BalsaTest
class RecordsPageTest {

  private static final Path PAGE = Examples.root().resolve("client/records.md");
  private static final Path SOURCES =
      Examples.root().resolve("server/src/test/java/dev/balsa/server/client");

  private final BlockingQueue<Object> sent = new LinkedBlockingQueue<>();
  private BalsaClient client;
  private Inventory inventory;
  private SharedMap<Item> items;

  @BeforeEach
  void stockTwoItems(BalsaClient injected) {
    client = injected;
    inventory = new Inventory(client);
    items = inventory.items;
    inventory.create("sku-1", new Item("Bolt", 10));
    inventory.create("sku-2", new Item("Bolt, boxed", 0));
  }

  @AfterEach
  void closeTheCache() {
    inventory.close();
  }

  @Test
  void everyCodeBlockIsPartOfATest() throws IOException {
    StringBuilder tested = new StringBuilder();
    for (String name : List.of("Inventory", "RecordsPageTest")) {
      tested.append(withoutSpace(Files.readString(SOURCES.resolve(name + ".java"))));
    }
    List<String> blocks =
        Pattern.compile("(?s)```java\n(.*?)```")
            .matcher(Files.readString(PAGE))
            .results()
            .map(block -> block.group(1))
            .toList();
    assertEquals(5, blocks.size());
    blocks.forEach(each -> assertTrue(tested.indexOf(withoutSpace(each)) >= 0, each));
  }

  private static String withoutSpace(String code) {
    return code.replaceAll("\\s", "");
  }

  @Test
  void theCallsInTheTablesCompile() {
    Examples examples =
        new Examples(
            List.of("dev.balsa.client.*", "dev.balsa.client.recipes.*", "java.time.*"),
            """
            record Item() {} BalsaClient client; SharedMap<Item> items; String id, name; Item item;
            java.util.List<String> ids; Duration ttl; long revision;
            java.util.Map<String, Item> records; Object work() { return null; }
            java.util.function.BiFunction<String, Item, Item> update;
            java.util.function.Function<Stm.Tx, Item> function;
            """);
    examples.addColumn(PAGE, "More calls", 1).addColumn(PAGE, "Which tool under contention", 1);
    assertEquals(17, examples.size());
    assertEquals("", examples.mistakes());
  }

  @Test
  void anItemIsOnePlainKeyAndIsCreatedOnce() {
    assertFalse(inventory.create("sku-1", new Item("Nut", 1)));
    assertEquals(
        "{\"name\":\"Bolt\",\"stock\":10}",
        client.kv().get("items/sku-1").await().orElseThrow().valueText());
    assertThrows(NoSuchElementException.class, () -> inventory.sell("sku-3", 1));
    assertNull(inventory.list(null).next());
  }

  @Test
  void anStmChangesTwoRecordsAndTheCacheWaitsForIt() {
    Item moved =
        Stm.with(client)
            .run(
                tx -> {
                  Item left = tx.get(items, "sku-1").orElseThrow().add(-5);
                  tx.put(items, "sku-1", left);
                  tx.put(items, "sku-2", tx.get(items, "sku-2").orElseThrow().add(5));
                  return left;
                });
    inventory.cache.awaitOwnWrites().await();

    assertEquals(5, moved.stock());
    assertEquals(5, inventory.cache.get("sku-2").orElseThrow().stock());
  }

  @Test
  void aSaveUnderALockKeepsTheTimeToLive() {
    items.put("sku-1", new Item("Bolt", 10), Duration.ofHours(1)).await();
    Item saved =
        client
            .locks()
            .withLock(
                "locks/stocktaking",
                Duration.ofSeconds(10),
                lock -> {
                  SharedMap.Entry<Item> read = items.getEntry("sku-1").await().orElseThrow();
                  Item counted = countTheShelf(read.value());
                  return Stm.with(client)
                      .run(
                          tx -> {
                            tx.require(lock.held());
                            tx.require(items.unchanged("sku-1", read.revision()));
                            tx.put(items, "sku-1", counted);
                            return counted;
                          });
                });

    assertEquals(9, saved.stock());
    assertTrue(client.kv().get("items/sku-1").await().orElseThrow().lease() != 0);
    assertEquals(9, items.get("sku-1").await().orElseThrow().stock());
  }

  @Test
  void aNameThatIsTakenStoresNoSecondItem() {
    Item item = new Item("Nut", 1);
    createWithUniqueName("sku-3", item);

    assertThrows(IllegalStateException.class, () -> createWithUniqueName("sku-4", item));
    assertTrue(items.get("sku-3").await().isPresent());
    assertFalse(items.get("sku-4").await().isPresent());
  }

  private void createWithUniqueName(String id, Item item) {
    SharedMap<String> names = client.kv().map("names/", ValueCodec.text());
    Stm.with(client)
        .execute(
            tx -> {
              if (tx.get(names, item.name()).isPresent()) {
                throw new IllegalStateException("the name is taken");
              }
              tx.put(names, item.name(), id);
              tx.put(items, id, item);
            });
  }

  @Test
  void aFeedBeginsWithAResetAndThenGivesEachChange() throws InterruptedException {
    MapCache<Item> cache = inventory.cache;
    long lastSeen = 0;
    MapFeed<Item> feed =
        cache.feed(
            lastSeen,
            new MapFeed.Listener<>() {
              @Override
              public void changed(long revision, List<MapFeed.Change<Item>> changes) {
                send(revision, changes.stream().map(MapFeed.Change::id).toList());
              }

              @Override
              public void reset(long revision) {
                send(revision, "reload everything");
              }
            });

    try (feed) {
      assertEquals("reload everything", sent.poll(30, TimeUnit.SECONDS));
      inventory.sell("sku-1", 1);
      assertEquals(List.of("sku-1"), sent.poll(30, TimeUnit.SECONDS));
    }
  }

  private void send(long revision, Object event) {
    assertTrue(revision > 0);
    sent.add(event);
  }

  private static Item countTheShelf(Item item) {
    return item.add(-1);
  }

  @Test
  void anUnreadableValueIsNamedAndCanBeReplaced() {
    long revision = client.kv().put("items/sku-1", "not JSON").await().revision();
    inventory.cache.awaitRevision(revision).await();
    List<Runnable> reads =
        List.of(
            () -> inventory.sell("sku-1", 1),
            () -> inventory.list(null),
            inventory.cache::snapshot,
            () -> inventory.find("sku-1"));
    for (Runnable read : reads) {
      String message = assertThrows(InvalidRequestException.class, read::run).getMessage();
      assertTrue(message.contains("items/sku-1"), message);
    }
    assertEquals(Set.of("sku-2"), inventory.cache.skippingUnreadable().snapshot().keySet());

    items.put("sku-1", new Item("Bolt", 4)).await();
    assertEquals(4, inventory.find("sku-1").orElseThrow().stock());
  }
}
