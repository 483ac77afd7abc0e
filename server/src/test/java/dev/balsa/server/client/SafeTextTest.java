package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Compare;
import dev.balsa.client.Get;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.Watch;
import dev.balsa.client.discovery.Discovery;
import dev.balsa.client.discovery.ServiceEndpoint;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.Jobs;
import dev.balsa.client.recipes.LeaderWork;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.Faults;
import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.testkit.BalsaTest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.logging.LogRecord;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** What the client does with text that UTF-8 cannot hold, and what its messages reveal. */
@BalsaTest
class SafeTextTest {

  private static final String HALF = "a" + "😀".charAt(0);
  private static final String SECRET = "hunter2";
  private static final Duration TTL = Duration.ofMinutes(1);

  @Test
  void halfOfASurrogatePairIsRefusedByTheCallThatGetsIt(BalsaClient client) {
    Lease lease = client.leases().grant(TTL).await();
    Discovery discovery = new Discovery(client);
    JobSchedule never = after -> null;
    Stream<Executable> calls =
        Stream.of(
            () -> client.kv().put(HALF, "v").await(),
            () -> client.kv().put("k", HALF).await(),
            () -> client.kv().put("k", "😀".substring(1) + "a").await(),
            () -> client.kv().get(HALF).await(),
            () -> client.kv().delete(HALF).await(),
            () -> client.kv().putIfAbsent(HALF, "v").await(),
            () -> client.kv().counter(HALF),
            () -> client.kv().map(HALF, ValueCodec.text()),
            () -> Get.prefix(HALF),
            () -> Watch.prefix(HALF),
            () -> Compare.value("k").equalTo(HALF),
            () -> lease.put(HALF, "v").await(),
            () -> client.locks().lock(HALF),
            () -> client.locks().barrier(HALF),
            () -> client.locks().reentrant(HALF, TTL),
            () -> client.elections().campaign(HALF, lease, "me").await(),
            () -> client.elections().observe(HALF, leader -> {}).close(),
            () -> LeaderWork.start(client, HALF, "me", leadership -> {}).close(),
            () -> LeaderWork.start(client, "e", HALF, leadership -> {}).close(),
            () -> ScheduledJob.builder(client, HALF, never),
            () -> ScheduledJob.builder(client, "job", never).instance(HALF),
            () -> PartitionGroup.builder(client, HALF, 1),
            () -> discovery.register(HALF, ServiceEndpoint.at("h:1"), TTL),
            () -> discovery.register("s", new ServiceEndpoint("n", HALF, "null"), TTL),
            () -> client.auth().addRole(HALF).await(),
            () -> client.auth().addUser("ada", HALF).await(),
            () -> client.auth().rolesOf(HALF).await(),
            () -> BalsaClient.builder().namespace(HALF),
            () -> BalsaClient.builder().user(HALF, "secret"),
            () -> BalsaClient.builder().user("ada", HALF));
    assertAll(calls.map(call -> () -> assertThrows(IllegalArgumentException.class, call)));
    client.kv().put("😀", "😀").await();
    assertEquals("😀", client.kv().get("😀").await().orElseThrow().valueText());
  }

  @Test
  void aJobRecordsAnErrorWhoseTextIsCutInsideACharacter(BalsaClient client, Faults faults) {
    String message = HALF + " " + "😀".repeat(300) + "a" + "😀".repeat(300);
    for (String text : new String[] {message, " " + message}) {
      try (var job =
          ScheduledJob.builder(client, "job" + text.length(), JobSchedule.every(TTL))
              .start(
                  run -> {
                    throw new IllegalStateException(text);
                  })) {
        job.ready().toCompletableFuture().join();
        faults.advanceClock(TTL);
        assertTrue(job.status().lastError().orElseThrow().message().contains("😀"));
      }
    }
  }

  @Test
  void aCodecsErrorNamesTheKeyTheTypeAndTheLineButNotTheValue(BalsaClient client) {
    SharedMap<String> map =
        client.kv().map("users/", ValueCodec.ofText(SafeTextTest::fail, SafeTextTest::fail));
    client.kv().put("users/ada", SECRET).await();
    for (String trace :
        new String[] {
          traceOf(() -> map.get("ada").await()),
          traceOf(() -> map.compute("ada", (id, old) -> old).await()),
          traceOf(() -> map.put("ada", SECRET).await())
        }) {
      assertTrue(
          trace.matches("(?s).*users/ada.*IllegalStateException at line 3, column 7.*"), trace);
      assertTrue(trace.contains("SafeTextTest.fail"), trace);
    }
    try (LogTap log = new LogTap(SharedMap.class.getName(), LogRecord::getMessage)) {
      map.cache().await().close();
      assertTrue(log.lines.toString().contains("users/..."), log.lines::toString);
      assertFalse(log.lines.toString().contains(SECRET), log.lines::toString);
    }
  }

  private static String fail(String text) {
    IllegalStateException failure =
        new IllegalStateException(
            "unexpected '" + text + "' at line 3 column 7", new NumberFormatException(text));
    failure.addSuppressed(new IllegalArgumentException(text));
    throw failure;
  }

  @Test
  void countersJobsAndGroupsDoNotQuoteAForeignValue(BalsaClient client) {
    client.kv().put("visits#/0", SECRET).await();
    assertTrue(traceOf(() -> client.kv().counter("visits").get().await()).contains("visits#/0"));

    client.kv().put("job/#job/record", "after=" + SECRET + " due=never attempts=0").await();
    assertTrue(traceOf(() -> Jobs.of(client).status("job")).contains("job/#job/record"));

    Lease lease = client.leases().grant(TTL).await();
    lease.put("mail/#group/instances/" + Long.toHexString(lease.id()), SECRET).await();
    try (var group = PartitionGroup.builder(client, "mail", 1).run(partition -> {})) {
      assertTrue(traceOf(() -> group.ready().toCompletableFuture().join()).contains("mail"));
    }
  }

  private static String traceOf(Executable call) {
    StringWriter trace = new StringWriter();
    assertThrows(RuntimeException.class, call).printStackTrace(new PrintWriter(trace));
    assertFalse(trace.toString().contains(SECRET), trace::toString);
    return trace.toString();
  }

  @Test
  void refusedWritesWithoutAwaitAreLoggedByTheTimeTheClientHasClosed(
      EmbeddedBalsa balsa, Faults faults) {
    try (LogTap log = new LogTap(Reply.class.getName(), LogRecord::getMessage)) {
      try (BalsaClient client = balsa.clientBuilder().build()) {
        Lease lease = client.leases().grant(TTL).await();
        Reply<?> refused = client.kv().put(Put.of("orders/1", SECRET).withLease(7));
        Eventually.until("the put is refused", refused::isDone);
        faults.kill(balsa.member(0));
        var unusedPut = lease.put("orders/2", SECRET);
        var unusedRevoke = lease.revoke();
      }
      String lines = log.lines.toString();
      assertTrue(lines.matches(".*orders/.*lease not found.*orders/.*closed.*"), lines);
      assertTrue(lines.contains("revocation") || lines.contains("1 more"), lines);
      assertFalse(lines.contains(SECRET), lines);
    }
  }
}
