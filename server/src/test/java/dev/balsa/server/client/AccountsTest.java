package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.programs.Eventually;
import dev.balsa.server.client.Accounts.User;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The service of "Storing records" on three instances, each with a member of its own. */
@Timeout(120)
class AccountsTest {

  /** The class in the application's next version. */
  private record NewUser(String tenant, String email, String name, long created, String phone) {}

  private final EmbeddedBalsa balsa =
      EmbeddedBalsa.builder().members(3).listen().breakable().start();
  private final List<BalsaClient> clients = new ArrayList<>();
  private final EmbeddedMember leader = Eventually.present("a leader", balsa::leader);
  private final List<EmbeddedMember> followers =
      balsa.members().stream().filter(each -> !each.equals(leader)).toList();
  private final Accounts doomed = instanceOn(leader);
  private final Accounts second = instanceOn(followers.get(0));
  private final Accounts third = instanceOn(followers.get(1));

  private Accounts instanceOn(EmbeddedMember member) {
    clients.add(
        BalsaClient.builder()
            .endpoints(member.endpoint())
            .requestTimeout(Duration.ofSeconds(60))
            .build());
    return new Accounts(clients.get(clients.size() - 1));
  }

  private void killAnInstance() {
    balsa.faults().kill(leader);
    clients.get(0).close();
  }

  @AfterEach
  void close() {
    clients.forEach(BalsaClient::close);
    balsa.close();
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

    killAnInstance();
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

    balsa.faults().compact();
    StringWriter late = new StringWriter();
    unused = third.events("acme", lastEventId, late);
    Eventually.contains("event: reset", late::toString);
    Writer gone = Writer.nullWriter();
    gone.close();
    assertThrows(UncheckedIOException.class, third.events("acme", 0, gone).ended()::await);
  }

  @Test
  void keysLastWhileTheyAreUsedAndOldInstancesKeepNewFields() {
    Gson gson = new Gson();
    SharedMap<NewUser> upgraded =
        clients
            .get(2)
            .kv()
            .map("users/", ValueCodec.ofJson(gson::toJson, it -> gson.fromJson(it, NewUser.class)));
    String ada = doomed.register(user("acme", "ada@x", 1));
    upgraded
        .compute(ada, (id, it) -> new NewUser(it.tenant(), it.email(), "", it.created(), "555"))
        .await();
    String used = doomed.issueKey(ada);
    String idle = doomed.issueKey(ada);
    String revoked = doomed.issueKey(ada);

    killAnInstance();
    second.changeEmail(ada, "lovelace@x");
    assertTrue(second.rename(ada, etag(ada), "Ada"));
    assertEquals(
        Optional.of(new NewUser("acme", "lovelace@x", "Ada", 1, "555")), upgraded.get(ada).await());

    third.keys.remove(revoked).await();
    assertEquals(Optional.empty(), second.authenticate(revoked));
    for (Accounts each : List.of(second, third)) {
      balsa.faults().advanceClock(Duration.ofMinutes(20));
      assertEquals(Optional.of(ada), each.authenticate(used));
    }
    assertEquals(Optional.empty(), second.authenticate(idle));
    balsa.faults().advanceClock(Duration.ofMinutes(32));
    assertEquals(0, third.keys.count().await());
  }
}
