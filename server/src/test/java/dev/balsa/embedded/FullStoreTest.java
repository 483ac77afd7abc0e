package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AlarmRequest.AlarmAction;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Bytes;
import dev.balsa.client.Delete;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.Jobs;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A full embedded member refuses the application's data, but not the work that frees room. */
@Timeout(300)
class FullStoreTest {

  private static final Duration TTL = Duration.ofSeconds(30);
  private static final int VALUE_BYTES = 20_000;
  private static final String NO_SPACE = "database space exceeded";

  @TempDir Path directory;

  private EmbeddedBalsa.Builder limited(String name, long quotaBytes) {
    return EmbeddedBalsa.builder()
        .directory(directory.resolve(name))
        .flag("quota-backend-bytes", String.valueOf(quotaBytes))
        .log(new Said());
  }

  private static Bytes incompressible(int length, long seed) {
    byte[] value = new byte[length];
    new SplittableRandom(seed).nextBytes(value);
    return Bytes.of(value);
  }

  /** Adds keys below {@code data/} until one is refused with this error. */
  private static void fill(BalsaClient client, String prefix, int valueBytes, String error) {
    for (int i = 0; ; i++) {
      String key = "data/" + prefix + i + "-".repeat(valueBytes == 0 ? 1_000 : 0);
      Bytes value = incompressible(valueBytes, key.hashCode());
      try {
        client.kv().put(Put.of(Bytes.of(key), value)).await();
      } catch (RetryLaterException refused) {
        assertTrue(refused.getMessage().contains(error), refused::getMessage);
        return;
      }
    }
  }

  private static void fillToTheLastByte(BalsaClient client) {
    fill(client, "large", VALUE_BYTES, NO_SPACE);
    fill(client, "small", 200, NO_SPACE);
  }

  private static void coordinate(BalsaClient client) throws InterruptedException {
    assertEquals("done", client.locks().withLock("lock", TTL, _ -> "done"));
    client.locks().barrier("barrier").hold(TTL).await().close();
    try (Lease lease = client.leases().grant(TTL).await()) {
      Leadership leadership = client.elections().campaign("election", lease, "me").await();
      leadership.proclaim("still me").await();
      assertTrue(leadership.isHeld());
    }
    CountDownLatch owned = new CountDownLatch(4);
    try (PartitionGroup _ =
        PartitionGroup.builder(client, "group", 4)
            .run(
                _ -> {
                  owned.countDown();
                  new CountDownLatch(1).await();
                })) {
      owned.await();
    }
  }

  /** The job is registered, requested and run while the store is full. */
  private static void cleanUpInAJob(BalsaClient client) throws InterruptedException {
    CountDownLatch ran = new CountDownLatch(1);
    try (ScheduledJob _ =
        ScheduledJob.builder(client, "jobs/clean-up", JobSchedule.every(Duration.ofDays(3650)))
            .start(
                run -> {
                  client.kv().commit(Txn.when(run.held()).then(Delete.prefix("data/"))).await();
                  ran.countDown();
                })) {
      Eventually.present("the job", () -> Jobs.of(client).status("jobs/clean-up"));
      Jobs.of(client).runNow("jobs/clean-up");
      ran.await();
    }
    Put large = Put.of(Bytes.of("again"), incompressible(VALUE_BYTES, 1));
    Eventually.succeeds(BalsaException.class, () -> client.kv().put(large).await());
  }

  private static String alarms(EmbeddedBalsa balsa) {
    return balsa.member(0).monitor().status().orElseThrow().alarms().toString();
  }

  private static String health(EmbeddedBalsa balsa) throws Exception {
    String endpoint = balsa.endpoints().getFirst().replace("http://", "");
    HttpRequest get = HttpRequest.newBuilder(URI.create("http://" + endpoint + "/health")).build();
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(get, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  @Test
  void aJobFreesAFullQuotaWhileLocksElectionsAndPartitionsGoOn() throws Exception {
    try (EmbeddedBalsa balsa = limited("app", 1_000_000).listen().start()) {
      BalsaClient client = balsa.client();
      fillToTheLastByte(client);
      Eventually.contains("is full (NOSPACE)", () -> alarms(balsa));
      assertTrue(health(balsa).contains("ALARM NOSPACE"));

      coordinate(client);
      cleanUpInAJob(client);

      Eventually.equal("[]", () -> alarms(balsa));
      assertFalse(health(balsa).contains("ALARM"));
    }
  }

  @Test
  void aJobFreesAStoreThatIsFarAboveItsQuota() throws Exception {
    try (EmbeddedBalsa balsa = limited("app", 1_000_000).start()) {
      fill(balsa.client(), "large", VALUE_BYTES, NO_SPACE);
    }
    try (EmbeddedBalsa balsa = limited("app", 500_000).start()) {
      cleanUpInAJob(balsa.client());
    }
  }

  @Test
  void theAlarmThatAnEarlierReleaseHasRaisedStopsNoJob() throws Exception {
    try (EmbeddedBalsa balsa = limited("app", 1_000_000).start()) {
      fillToTheLastByte(balsa.client());
      MemberApi api = balsa.member(0).memberApi();
      Alarm alarm = new Alarm(api.cluster().memberId(), Alarm.NOSPACE);
      CompletableFuture<Object> raised = new CompletableFuture<>();
      api.writes()
          .propose(CommandKind.ALARM, alarm.request(AlarmAction.ACTIVATE), raised::complete);
      raised.join();

      Eventually.equal(List.of(), api.cluster()::alarms);
      cleanUpInAJob(balsa.client());
    }
  }

  @Test
  void aStoreThatIsFullOnlyForLargeValuesSaysSoAndCanBeFreed() {
    try (EmbeddedBalsa balsa = limited("app", 1_000_000).start()) {
      BalsaClient client = balsa.client();
      fill(client, "large", 350_000, NO_SPACE);
      Eventually.contains("is full (NOSPACE)", () -> alarms(balsa));

      client.kv().delete(Delete.prefix("data/")).await();
      Put again = Put.of(Bytes.of("again"), incompressible(350_000, 1));
      Eventually.succeeds(RetryLaterException.class, () -> client.kv().put(again).await());
      Eventually.equal("[]", () -> alarms(balsa));
    }
  }

  @Test
  void theApplicationsDataCannotRideOnTheWritesOfALock() {
    try (EmbeddedBalsa balsa = limited("app", 1_000_000).start();
        Lease lease = balsa.client().leases().grant(TTL).await()) {
      BalsaClient client = balsa.client();
      fillToTheLastByte(client);
      Put ofLock = Put.of("lock/" + Long.toHexString(lease.id()), "").withLease(lease.id());
      Put data = Put.of(Bytes.of("data"), incompressible(VALUE_BYTES, 1));

      assertThrows(RetryLaterException.class, client.kv().commit(Txn.of(ofLock, data))::await);
      assertThrows(
          RetryLaterException.class,
          client.elections().campaign("election", lease, incompressible(VALUE_BYTES, 2))::await);
    }
  }

  @Test
  @Tag("extended")
  void aJobFreesAFullShareOfTheHeap() throws Exception {
    try (EmbeddedBalsa balsa =
        limited("app", 1L << 30).flag("balsa-heap-share-bytes", "4000000").start()) {
      BalsaClient client = balsa.client();
      fill(client, "long", 0, "heap share exceeded");
      fill(client, "short", 1, "heap share exceeded");

      coordinate(client);
      cleanUpInAJob(client);
    }
  }

  @Test
  @Tag("extended")
  void theHistoryOfBusyLocksDoesNotUseUpTheReserve() {
    try (EmbeddedBalsa balsa = limited("app", 1_000_000).start();
        Lease lease = balsa.client().leases().grant(TTL).await()) {
      BalsaClient client = balsa.client();
      fillToTheLastByte(client);
      Leadership leadership = client.elections().campaign("election", lease, "me").await();
      for (int i = 0; i < 1_000; i++) { // twice the quota
        leadership.proclaim(incompressible(2_000, i)).await();
      }
      fill(client, "more", VALUE_BYTES, NO_SPACE);
    }
  }

  @Test
  @Tag("extended")
  void threeMembersThatFillTheStoreAtOnceCanStillFreeIt() throws Exception {
    int[] ports = Ports.free(3);
    String[] join = Arrays.stream(ports).mapToObj(it -> "127.0.0.1:" + it).toArray(String[]::new);
    List<EmbeddedBalsa> instances = new ArrayList<>();
    try (var writers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int port : ports) {
        instances.add(
            limited("app-" + port, 64 << 20)
                .join(join)
                .port(port)
                .clientPort(Ports.free())
                .startAsync());
      }
      instances.forEach(each -> each.ready().join());
      List<? extends Future<?>> filling =
          IntStream.range(0, 48)
              .mapToObj(
                  i ->
                      writers.submit(
                          () -> fill(instances.get(i % 3).client(), i + "/", 100_000, NO_SPACE)))
              .toList();
      for (Future<?> each : filling) {
        each.get();
      }

      coordinate(instances.get(1).client());
      cleanUpInAJob(instances.get(2).client());
      instances.forEach(each -> Eventually.equal("[]", () -> alarms(each)));
    } finally {
      instances.parallelStream().forEach(EmbeddedBalsa::close);
    }
  }
}
