package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.client.FakeCluster.Fault;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How requests wait, and when their time is over; in virtual time. */
final class RequestQueueTest {

  private static final int IN_FLIGHT = 1_024;
  private static final int HELD = 8_192;

  private final FakeCluster cluster = new FakeCluster(1);
  private final VirtualTime time = cluster.time;
  private final List<Reply<PutResult>> puts = new ArrayList<>();
  private BalsaClient client;

  private void connect(UnaryOperator<BalsaClient.Builder> settings) {
    client = settings.apply(cluster.client(cluster.urls())).build();
    var unused = client.kv().put("k", "learns that there are no tickets");
    time.pass(1_510);
    cluster.stored.clear();
    cluster.requests.clear();
  }

  @AfterEach
  void close() {
    client.close();
  }

  private void put(int count) {
    for (int i = 0; i < count; i++) {
      puts.add(client.kv().put("k", String.valueOf(puts.size())));
    }
  }

  private long sent() {
    return cluster.count(PutRequest.class);
  }

  private void assertAllStoredInOrder() {
    assertEquals(
        IntStream.range(0, puts.size()).mapToObj(String::valueOf).toList(), cluster.stored);
  }

  @Test
  void limitsRequestsInFlightAndSendsTheRestInOrder() {
    connect(it -> it);
    put(3 * IN_FLIGHT);
    assertEquals(IN_FLIGHT, sent());
    time.pass(100);
    assertAllStoredInOrder();
  }

  @Test
  void limitsBytesInFlightButAlwaysSendsOneRequest() {
    connect(it -> it);
    var huge = client.kv().put("k", "x".repeat(17 << 20));
    put(1);
    assertEquals(1, sent());
    huge.cancel(false);
    time.pass(0);
    assertEquals(2, sent());
  }

  @Test
  void rejectsInsteadOfBlockingIfConfigured() {
    connect(BalsaClient.Builder::refuseWhenBusy);
    put(IN_FLIGHT + HELD);
    assertFalse(puts.stream().anyMatch(Reply::isDone));
    assertThrows(RetryLaterException.class, client.kv().get("k")::await);
    assertThrows(
        RetryLaterException.class,
        client.kv().put(Put.of("k", "v").withTtl(Duration.ofSeconds(5)))::await);
    puts.get(IN_FLIGHT).cancel(false);
    assertFalse(client.kv().get("k").isDone());
  }

  @Test
  void aCallerBlocksUntilTheQueueIsHalfEmpty() throws InterruptedException {
    connect(it -> it);
    put(IN_FLIGHT + HELD);
    Thread late = blockedCaller(new CompletableFuture<>());
    puts.subList(IN_FLIGHT, IN_FLIGHT + HELD / 2).forEach(each -> each.cancel(false));
    time.pass(0);
    assertEquals(Thread.State.WAITING, late.getState());
    puts.get(puts.size() - 1).cancel(false);
    time.pass(0);
    late.join();
  }

  private Thread blockedCaller(CompletableFuture<Reply<?>> entered) {
    Thread late = new Thread(() -> entered.complete(client.kv().put("k", "late")), "late");
    late.start();
    Eventually.until(
        "the caller blocks", () -> entered.isDone() || late.getState() == Thread.State.WAITING);
    assertFalse(entered.isDone());
    return late;
  }

  @Test
  void aThreadThatDeliversResponsesNeverBlocks() {
    connect(it -> it);
    var unused = client.kv().get("k").thenRun(() -> put(IN_FLIGHT + HELD + 1));
    cluster.diskMillis = 1_000;
    time.pass(10);
    assertEquals(IN_FLIGHT + HELD + 1, puts.size());
    assertEquals(IN_FLIGHT, sent());
  }

  @Test
  void queueTimeDoesNotCountWhileServersRespond() {
    connect(it -> it.requestTimeout(Duration.ofMillis(250)));
    cluster.quorumMillis = 200;
    put(2 * IN_FLIGHT + 1);
    time.pass(700);
    assertTrue(puts.stream().allMatch(each -> each.isDone() && !each.isCompletedExceptionally()));
  }

  @Test
  void aSilentServerDoesNotExtendTheDeadlinesOfQueuedRequests() {
    connect(it -> it.requestTimeout(Duration.ofMillis(250)));
    cluster.members.get(0).suffer(Fault.FROZEN);
    put(IN_FLIGHT + 100);
    time.pass(255);
    assertTrue(puts.stream().allMatch(Reply::isCompletedExceptionally));
    assertThrows(UnavailableException.class, puts.get(IN_FLIGHT)::await);
    assertEquals(IN_FLIGHT, sent());
  }

  @Test
  void closingTheClientEndsAllRequestsAndReleasesBlockedCallers() {
    connect(it -> it);
    cluster.members.get(0).suffer(Fault.FROZEN);
    put(IN_FLIGHT + HELD);
    CompletableFuture<Reply<?>> entered = new CompletableFuture<>();
    blockedCaller(entered);
    client.close();
    assertThrows(ClientClosedException.class, entered.join()::await);
    assertTrue(puts.stream().allMatch(Reply::isCompletedExceptionally));
    assertThrows(ClientClosedException.class, puts.get(0)::await);
    assertThrows(ClientClosedException.class, puts.get(IN_FLIGHT)::await);
  }

  @Test
  void aReadPassesTheWritesThatWaitForAHealthyConnection() {
    connect(it -> it);
    cluster.members.get(0).suffer(Fault.FROZEN);
    var unanswered = client.kv().get("k");
    time.pass(700);
    put(3);
    var unused = client.kv().get("k");
    assertFalse(unanswered.isDone());
    assertEquals(0, sent());
    assertEquals(2, cluster.count(RangeRequest.class));
  }

  @Test
  void writesWithATimeToLiveKeepTheirPlaceWhileTheyWaitForRoom() {
    connect(it -> it);
    Duration ttl = Duration.ofMinutes(10);
    var leased = client.kv().put(Put.of("k", "0").withTtl(ttl));
    puts.add(leased);
    time.pass(10);
    put(IN_FLIGHT);
    for (int i = 0; i < 40; i++) {
      puts.add(client.kv().put(Put.of("k", String.valueOf(puts.size())).withTtl(ttl)));
      put(1);
    }
    time.pass(100);
    assertAllStoredInOrder();
  }

  @Test
  void eachRequestEndsAtItsOwnDeadline() {
    connect(it -> it.silenceLimit(Duration.ofHours(1)));
    cluster.members.get(0).suffer(Fault.FROZEN);
    long seed = Long.getLong("fuzz.seed", new Random().nextLong());
    Random random = new Random(seed);
    List<CompletableFuture<Long>> delays = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      long millis = 1L + random.nextInt(1_000);
      long end = time.now() + millis;
      delays.add(
          client
              .raw()
              .readAt(
                  cluster.urls()[0],
                  KVGrpc.getRangeMethod(),
                  RangeRequest.getDefaultInstance(),
                  Duration.ofMillis(millis))
              .handle((response, failure) -> time.now() - end));
      time.pass(random.nextInt(3));
    }
    time.pass(1_100);
    // The network takes a millisecond to report the cancellation.
    assertEquals(
        List.of(1L),
        delays.stream().map(each -> each.getNow(-1L)).distinct().toList(),
        "seed " + seed);
  }
}
