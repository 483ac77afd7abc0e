package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import dev.balsa.client.Cluster;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.Crash;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.client.Accounts.User;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The service of "Storing records" on three instances, whose members join with a secret. */
@Timeout(120)
class AccountsTest {

  /** The class in the application's next version. */
  private record NewUser(String tenant, String email, String name, long created, String phone) {}

  /** The instance whose member leads comes first. */
  private final List<EmbeddedBalsa> instances = new ArrayList<>();

  @TempDir private Path directory;
  private Accounts doomed;
  private Accounts second;
  private Accounts third;

  private void deploy() {
    int[] ports = Ports.free(3);
    for (int port : ports) {
      instances.add(
          EmbeddedBalsa.builder()
              .join(Arrays.stream(ports).mapToObj(it -> "127.0.0.1:" + it).toArray(String[]::new))
              .port(port)
              .clientPort(Ports.free())
              .joinSecretValue("0123456789abcdef".repeat(4))
              .directory(directory.resolve("app-" + port))
              .startAsync());
    }
    instances.forEach(each -> each.ready().join());
    Cluster cluster = instances.get(0).client().cluster();
    Eventually.equal(
        3L, () -> cluster.members().await().stream().filter(it -> !it.learner()).count());
    Collections.swap(instances, 0, instances.indexOf(leader()));
    doomed = new Accounts(instances.get(0).client());
    second = new Accounts(instances.get(1).client());
    third = new Accounts(instances.get(2).client());
  }

  private EmbeddedBalsa leader() {
    return Eventually.present(
        "a leader", () -> instances.stream().filter(it -> it.leader().isPresent()).findAny());
  }

  @AfterEach
  void close() {
    instances.parallelStream().forEach(EmbeddedBalsa::close);
  }

  private static User user(String tenant, String email, long created) {
    return new User(tenant, email, "", created);
  }

  private static List<String> idsOf(SharedMap.Page<User> page) {
    return page.entries().stream().map(SharedMap.Entry::id).toList();
  }

  private long etag(String id) {
    return third.users.getEntry(id).await().orElseThrow().revision();
  }

  private String event(String id) {
    return "id: " + etag(id) + "\nevent: changed\ndata: [\"" + id + "\"]\n\n";
  }

  @Test
  void usersAddressesPagesAndEventsOutliveAnInstance() throws IOException {
    deploy();
    StringWriter browser = new StringWriter();
    var unused = doomed.events("acme", 0, browser);
    Eventually.contains("event: reset", browser::toString);
    List<CompletableFuture<String>> rivals =
        Stream.of(doomed, second, third)
            .map(it -> CompletableFuture.supplyAsync(() -> it.register(user("acme", "ada@x", 2))))
            .map(it -> it.exceptionally(taken -> taken.getCause().getMessage()))
            .toList();
    List<String> results = new ArrayList<>(rivals.stream().map(CompletableFuture::join).toList());
    results.removeIf("the address is taken"::equals);
    assertEquals(1, results.size(), results.toString());
    String ada = results.get(0);
    String bob = second.register(user("acme", "bob@x", 1));
    String eve = doomed.register(user("acme", "eve@x", 3));
    SharedMap.Page<User> newest = doomed.byTenant.page("acme", null, 2);
    assertEquals(List.of(eve, ada), idsOf(newest));
    Eventually.contains(event(ada) + event(bob) + event(eve), browser::toString);
    long lastEventId = etag(eve);
    long beforeTheChange = etag(ada);

    Crash.of(instances.get(0));
    assertThrows(IllegalStateException.class, () -> second.changeEmail(ada, "BOB@x"));
    second.changeEmail(ada, "lovelace@x");
    String missed = event(ada);
    third.register(user("a/b", "c", 4));
    third.register(user("a", "b/c", 5));
    String heir = third.register(user("acme", "ada@x", 6));
    SharedMap.Page<User> rest = third.byTenant.page("acme", newest.next(), 2);
    assertEquals(List.of(bob), idsOf(rest));
    assertNull(rest.next());
    assertEquals(4, third.byTenant.count("acme"));
    assertEquals(6, second.users.count().await());

    StringWriter reconnected = new StringWriter();
    unused = second.events("acme", lastEventId, reconnected);
    Eventually.equal(missed + event(heir), reconnected::toString);
    assertFalse(second.rename(ada, beforeTheChange, "Ada"));
    assertTrue(second.rename(ada, etag(ada), "Ada"));
    assertEquals(
        Map.of(ada, new User("acme", "lovelace@x", "Ada", 2)),
        third.users.getAll(List.of(ada, "unknown")).await());

    long readable = etag(ada);
    long spoiled = instances.get(1).client().kv().put("users/bad", "[").await().revision();
    assertTrue(second.rename(bob, etag(bob), "Bob"));
    StringWriter resumed = new StringWriter();
    unused = third.events("acme", readable, resumed);
    String reset = "id: " + spoiled + "\nevent: reset\ndata: load the list again\n\n";
    Eventually.equal(reset + event(bob), resumed::toString);

    instances.get(1).client().kv().compact(etag(bob)).await();
    StringWriter late = new StringWriter();
    unused = third.events("acme", lastEventId, late);
    Eventually.contains("event: reset", late::toString);
    Writer gone = Writer.nullWriter();
    gone.close();
    assertThrows(UncheckedIOException.class, third.events("acme", 0, gone).ended()::await);
  }

  @Test
  @Tag("extended")
  void keysOutliveAnInstanceAndOldInstancesKeepNewFields() {
    deploy();
    Gson gson = new Gson();
    SharedMap<NewUser> upgraded =
        instances
            .get(2)
            .client()
            .kv()
            .map("users/", ValueCodec.ofJson(gson::toJson, it -> gson.fromJson(it, NewUser.class)));
    String ada = doomed.register(user("acme", "ada@x", 1));
    upgraded
        .compute(ada, (id, it) -> new NewUser(it.tenant(), it.email(), "", it.created(), "555"))
        .await();
    String used = doomed.issueKey(ada);
    String revoked = doomed.issueKey(ada);

    Crash.of(instances.get(0));
    second.changeEmail(ada, "lovelace@x");
    assertTrue(second.rename(ada, etag(ada), "Ada"));
    assertEquals(
        Optional.of(new NewUser("acme", "lovelace@x", "Ada", 1, "555")), upgraded.get(ada).await());

    third.keys.remove(Accounts.hash(revoked)).await();
    assertEquals(Optional.empty(), second.authenticate(revoked));
    assertEquals(Optional.of(ada), second.authenticate(used));
    assertEquals(1, third.keys.count().await());
  }

  /** Members that have joined have no clock that a test could advance. */
  @Test
  void keysLastWhileTheyAreUsed() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().breakable().start();
        Accounts accounts = new Accounts(balsa.client())) {
      String used = accounts.issueKey("ada");
      String idle = accounts.issueKey("ada");
      assertEquals(Optional.empty(), accounts.keys.get(used).await(), "only its hash is stored");
      for (int i = 0; i < 2; i++) {
        balsa.faults().advanceClock(Duration.ofMinutes(20));
        assertEquals(Optional.of("ada"), accounts.authenticate(used));
      }
      assertEquals(Optional.empty(), accounts.authenticate(idle));
      balsa.faults().advanceClock(Duration.ofMinutes(32));
      assertEquals(0, accounts.keys.count().await());
    }
  }
}
