package dev.balsa.comparison.calls;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Kv;
import dev.balsa.client.MapIndex;
import dev.balsa.client.SharedCounter;
import dev.balsa.client.SharedMap;
import dev.balsa.client.discovery.Discovery;
import dev.balsa.client.discovery.RoundRobin;
import dev.balsa.client.discovery.ServiceEndpoint;
import dev.balsa.client.recipes.Stm;
import dev.balsa.comparison.users.User;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The calls of one client. All that it opens ends with that client. */
final class Application {

  private static final String USERS = "users/";
  private static final String SERVICE = "services/cart";
  private static final int INSTANCES = 20;
  private static final int PAGE = 100;
  private static final Duration TTL = Duration.ofMinutes(30);

  private final BalsaClient client;
  private final int records;
  private final Random random = new Random(1);
  private final Map<String, Supplier<?>> calls = new LinkedHashMap<>();
  private final SharedMap<User> users;
  private String cursor;
  private String indexCursor;

  Application(BalsaClient client, int records) {
    this.client = client;
    this.records = records;
    users = client.kv().map(USERS, User.class);
    addMap();
    addView(users.asMap());
    addRecipes();
  }

  static void storeUsers(BalsaClient client, int records) {
    SharedMap<User> users = client.kv().map(USERS, User.class);
    User.create(records, batch -> users.putAll(batch).await());
  }

  static void registerInstances(BalsaClient client) {
    for (int i = 1; i <= INSTANCES; i++) {
      ServiceEndpoint instance = ServiceEndpoint.at("cart-" + i + ":8080");
      new Discovery(client).register(SERVICE, instance, TTL).toCompletableFuture().join();
    }
  }

  /** Returns the calls by their titles. */
  Map<String, Supplier<?>> calls() {
    return calls;
  }

  private void addMap() {
    Kv kv = client.kv();
    SharedMap<User> expiring = users.expiringAfter(TTL);
    calls.put("for comparison: `Kv.get`", () -> kv.get(USERS + id()).await().orElseThrow());
    calls.put("for comparison: `Kv.put`", () -> kv.put("other", "value").await());
    calls.put("`get`", () -> users.get(id()).await().orElseThrow());
    calls.put("`getAll` of 10", () -> users.getAll(ids(10)).await());
    calls.put("`getAll` of 1,000", () -> users.getAll(ids(1_000)).await());
    calls.put("`page` of " + PAGE, () -> cursor = users.page(cursor, PAGE).await().next());
    calls.put("`touch`", () -> expiring.touch(id()).await());
    calls.put("`compute`", () -> users.compute(id(), (_, old) -> loggedIn(old)).await());
    calls.put("an `Stm` of one record", this::transact);
  }

  private void addView(ConcurrentMap<String, User> view) {
    calls.put("`asMap().get`", () -> view.get(id()));
    calls.put("`asMap().containsKey`", () -> view.containsKey(id()));
    calls.put("`asMap().size`", view::size);
    calls.put("`asMap().isEmpty`", view::isEmpty);
    calls.put("`asMap()`, the first value", () -> view.values().iterator().next());
    calls.put("`asMap().put`", () -> withUser(view::put));
    calls.put("`asMap().putIfAbsent`, present", () -> withUser(view::putIfAbsent));
  }

  private void addRecipes() {
    MapIndex<String, User> byTenant =
        users.cache().await().index(User::tenant, MapIndex.descending(User::created));
    SharedCounter counter = client.kv().counter("requests");
    RoundRobin cart = new Discovery(client).balance(SERVICE).ready().toCompletableFuture().join();
    calls.put(
        "an index's `page` of 20",
        () -> indexCursor = byTenant.page("tenant-1", indexCursor, 20).next());
    calls.put("a counter's `get`", () -> counter.get().await());
    calls.put("a counter's `incrementAndGet`", () -> counter.incrementAndGet().await());
    calls.put("`withLock`", () -> client.locks().withLock("locks/" + id(), TTL, _ -> true));
    calls.put("discovery's `next`", () -> cart.next().orElseThrow());
  }

  private User transact() {
    String id = id();
    return Stm.with(client)
        .run(
            tx -> {
              User changed = loggedIn(tx.get(users, id).orElseThrow());
              tx.put(users, id, changed);
              return changed;
            });
  }

  private static User loggedIn(User old) {
    return new User(
        old.id(), old.tenant(), old.email(), old.role(), old.created(), old.logins() + 1);
  }

  private User withUser(BiFunction<String, User, User> call) {
    User user = User.of(random.nextInt(records), random.nextInt(1_000));
    return call.apply(user.id(), user);
  }

  private String id() {
    return User.id(random.nextInt(records));
  }

  /** Returns different IDs that are spread over the map. */
  private List<String> ids(int count) {
    int first = random.nextInt(records);
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ids.add(User.id((first + i) % records));
    }
    return ids;
  }
}
