package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.Reply;
import dev.balsa.client.Watch;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that an operator uses during an incident, and their output. */
class IncidentTest {

  @TempDir private Path directory;

  private Path log;
  private EmbeddedBalsa balsa;

  @BeforeEach
  void start() {
    log = directory.resolve("audit.log");
    balsa =
        EmbeddedBalsa.builder()
            .listen()
            .breakable()
            .flag("bcrypt-cost", "4")
            .flag("balsa-audit-log", log.toString())
            .start();
    for (String line :
        List.of(
            "put app/limit 5",
            "user add root:r",
            "user grant-role root root",
            "user add bob:b",
            "role add apps",
            "role grant-permission apps readwrite --prefix app/",
            "user grant-role bob apps",
            "auth enable")) {
      ok(line);
    }
  }

  @AfterEach
  void stop() {
    balsa.close();
  }

  private String ok(String line) {
    Output output = run(line);
    assertEquals(0, output.exit(), output.toString());
    return output.out();
  }

  private Output run(String line) {
    return new Ctl(balsa.endpoints().get(0)).balsactl("", line.split(" ", -1));
  }

  /** The log lines that contain a text, as with {@code grep}. */
  private List<String> grep(String text) throws IOException {
    return Files.readAllLines(log).stream().filter(line -> line.contains(text)).toList();
  }

  @Test
  void findsTheUserThatDeletedAKey() throws Exception {
    try (BalsaClient bob = balsa.clientBuilder().user("bob", "b").build()) {
      bob.kv().delete(Delete.prefix("app/")).await();
    }
    String deletion = ok("--user=root:r history app/limit --limit 1");
    assertTrue(deletion.contains("deleted app/limit"), deletion);
    String revision = deletion.substring(0, deletion.indexOf(' '));
    balsa.close(); // flushes buffered lines
    List<String> found = grep("\"revision\":" + revision + ",");
    assertEquals(1, found.size(), found::toString);
    JsonObject line = JsonParser.parseString(found.get(0)).getAsJsonObject();
    assertEquals("DeleteRange", line.get("method").getAsString());
    assertEquals("bob", line.get("user").getAsString());
    assertEquals("app/", line.get("key").getAsString());
    assertEquals(1, line.get("deleted").getAsInt());
    assertEquals(1, grep("\"key\":\"app/limit\"").size(), "the put that made it");
    assertTrue(grep("\"method\":\"UserAdd\"").get(0).contains("\"target_user\":\"root\""));
  }

  @Test
  void attributesADeletionToAnExpiredLease() throws Exception {
    String lease = ok("--user=root:r lease grant 50").split(" ", -1)[1];
    ok("--user=root:r put app/session x --lease=" + lease);
    balsa.faults().advanceClock(Duration.ofMinutes(1));
    try (BalsaClient root = balsa.clientBuilder().user("root", "r").build()) {
      Eventually.until("the lease ends", () -> root.kv().get("app/session").await().isEmpty());
    }
    balsa.close();
    List<String> found = grep("\"by\":\"server\"");
    assertEquals(1, found.size(), found::toString);
    assertTrue(found.get(0).contains("\"lease\":\"" + lease + "\""), found::toString);
  }

  @Test
  @Tag("extended")
  void findsTheClientThatPollsAKey() {
    try (BalsaClient bob = balsa.clientBuilder().user("bob", "b").build()) {
      for (int i = 0; i < 300; i++) {
        bob.kv().get("app/limit").await();
      }
    }
    String shown = ok("--user=root:r top --limit 1");
    for (String part : List.of("PREFIX", "app/", "KEY", "app/limit", "USER", "bob", "Range")) {
      assertTrue(shown.contains(part), shown);
    }
    JsonObject all =
        JsonParser.parseString(ok("--user=root:r top --cluster -w json")).getAsJsonObject();
    assertEquals(1, all.get("members").getAsInt());
    assertEquals(
        "bob",
        all.getAsJsonArray("users").get(0).getAsJsonObject().get("user").getAsString(),
        all::toString);
    Output refused = run("--user=bob:b top");
    assertFalse(refused.exit() == 0, "it would show keys that bob may not read");
    assertTrue(refused.err().contains("permission denied"), refused::toString);
  }

  @Test
  @Tag("extended")
  void findsTheReadersOfOneKey() {
    try (BalsaClient bob = balsa.clientBuilder().user("bob", "b").build();
        BalsaClient root = balsa.clientBuilder().user("root", "r").build()) {
      for (int i = 0; i < 20; i++) {
        bob.kv().get("app/limit").await();
        root.kv().put("jobs/" + i, "").await();
      }
    }
    assertEquals(List.of("bob"), column("top app/limit", "users", "user"));
    assertEquals(List.of("root"), column("top --prefix jobs/", "users", "user"));
    assertEquals(List.of("Put"), column("top jobs/1 jobs/5", "methods", "method"));
    assertEquals(List.of(), column("top --client 192.0.2.7:41234", "methods", "method"));
    assertTrue(column("top --client 127.0.0.1", "methods", "method").contains("Authenticate"));
    Output refused = run("--user=root:r top --client bob");
    assertTrue(refused.err().contains("must be an IP address"), refused::toString);
  }

  /** One field of each row of a list in the JSON output of a command. */
  private List<String> column(String command, String list, String field) {
    JsonObject response =
        JsonParser.parseString(ok("--user=root:r -w json " + command)).getAsJsonObject();
    return response.getAsJsonArray(list).asList().stream()
        .map(row -> row.getAsJsonObject().get(field).getAsString())
        .toList();
  }

  @Test
  @Tag("extended")
  void findsTheWatchersOfAPrefix() {
    try (BalsaClient root = balsa.clientBuilder().user("root", "r").build()) {
      for (String prefix : List.of("app/", "app/", "app/", "jobs/")) {
        root.watches().listen(Watch.prefix(prefix), batch -> {}).started().await();
      }
      String all = ok("--user=root:r top");
      assertTrue(all.contains("4 watchers\n         3  app/\n         1  jobs/\n"), all);
      String ofKey = ok("--user=root:r top app/limit");
      assertTrue(ofKey.contains("3 watchers\n         3  app/\n"), ofKey);
      assertFalse(ofKey.contains("jobs/"), ofKey);
    }
  }

  @Test
  void findsASlowWatcher() {
    ok("--user=root:r auth disable");
    ManagedChannel channel = balsa.member(0).channelBuilder().build();
    try {
      ClientCall<WatchRequest, WatchResponse> neverRead =
          channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
      neverRead.start(new ClientCall.Listener<>() {}, new Metadata());
      WatchCreateRequest.Builder watch =
          WatchCreateRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("large"))
              .setStartRevision(1);
      neverRead.sendMessage(WatchRequest.newBuilder().setCreateRequest(watch).build());
      String shown = "";
      // The buffers of the transport fill first.
      for (int round = 0; round < 20 && !shown.contains("behind"); round++) {
        for (int i = 0; i < 50; i++) {
          balsa.client().kv().put("large", "x".repeat(100_000)).await();
        }
        shown = ok("top");
      }
      assertTrue(shown.contains(" behind with 1 watcher\n"), shown);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  @Tag("extended")
  void findsLeasesThatAreAboutToExpireTogether() {
    try (BalsaClient root = balsa.clientBuilder().user("root", "r").build()) {
      for (int i = 0; i < 30; i++) {
        root.leases().grantUnattended(Duration.ofMinutes(10)).await();
      }
    }
    assertEquals(List.of(), column("top", "expiring_leases", "leases"));
    balsa.faults().advanceClock(Duration.ofSeconds(545));
    List<String> bySecond = column("top --limit 60", "expiring_leases", "leases");
    assertEquals(30, bySecond.stream().mapToInt(Integer::parseInt).sum());
    String shown = ok("--user=root:r top");
    assertTrue(shown.contains(" s unless renewed"), shown);
  }

  @Test
  @Tag("extended")
  void aFollowerPointsToTheLeaderForLeases() {
    try (EmbeddedBalsa three = EmbeddedBalsa.builder().members(3).listen().start()) {
      three.client().kv().put("a", "1").await();
      EmbeddedMember follower =
          three.members().stream().filter(member -> !member.isLeader()).findFirst().orElseThrow();
      Ctl ctl = new Ctl(follower.endpoint());
      String ofFollower = ctl.balsactl("", "top").out();
      assertTrue(ofFollower.contains("only the leader knows"), ofFollower);
      String ofAll = ctl.balsactl("", "top", "--cluster").out();
      assertTrue(ofAll.contains("of 3 members") && !ofAll.contains("only the leader"), ofAll);
    }
  }

  @Test
  @Tag("extended")
  void findsTheClientThatFloodsTheServerWhileOthersAreServed() {
    String lease = ok("--user=root:r lease grant 600").split(" ", -1)[1];
    AtomicBoolean stop = new AtomicBoolean();
    try (BalsaClient bob = balsa.clientBuilder().user("bob", "b").build()) {
      flood(bob);
      CompletableFuture<Void> flood =
          CompletableFuture.runAsync(
              () -> {
                while (!stop.get()) {
                  flood(bob);
                }
              });
      try {
        ok("--user=root:r endpoint health");
        assertTrue(ok("--user=root:r lease keep-alive --once " + lease).contains("TTL(600)"));
        ok("--user=root:r put app/limit 6");
        assertEquals("app/limit\n6\n", ok("--user=root:r get app/limit"));
        assertEquals(List.of("bob"), column("top --sort bytes --limit 1", "users", "user"));
        assertFalse(flood.isDone(), "the busy client is served, too");
      } finally {
        stop.set(true);
      }
      flood.join();
    }
  }

  private static void flood(BalsaClient client) {
    String value = "x".repeat(256);
    Stream.generate(() -> client.kv().put("app/flood", value))
        .limit(1_000)
        .toList()
        .forEach(Reply::await);
  }
}
