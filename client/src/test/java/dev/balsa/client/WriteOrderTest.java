package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.FakeCluster.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One thread's writes take effect in the order of its calls, in virtual time. */
class WriteOrderTest {

  private final FakeCluster cluster = new FakeCluster();
  private final VirtualTime time = cluster.time;
  private final List<Reply<PutResult>> puts = new ArrayList<>();
  private BalsaClient client;

  @AfterEach
  void close() {
    client.close();
  }

  private void put() {
    puts.add(client.kv().put("k", String.valueOf(puts.size())));
  }

  /** Also puts whenever a put completes, which is before the timer has heard of that answer. */
  private void write(long millis) {
    for (long end = time.now() + millis; time.now() < end; time.pass(20)) {
      put();
      var unused = puts.get(puts.size() - 1).thenRun(this::put);
    }
  }

  private void assertInOrder() {
    time.pass(10_000);
    assertEquals(
        IntStream.range(0, puts.size()).mapToObj(String::valueOf).toList(), cluster.stored);
  }

  @ParameterizedTest(name = "epoch {0}")
  @ValueSource(longs = {0, 7})
  void writesKeepTheirOrderThroughPausesOfTheOnlyServer(long epoch) {
    cluster.epoch = epoch;
    client = cluster.client(FakeCluster.URLS[0]).build();
    for (long pause = 400; pause < 2_000; pause += 200) {
      write(200);
      cluster.members.get(0).suffer(Fault.FROZEN);
      write(pause);
      cluster.members.get(0).suffer(Fault.NONE);
    }
    assertInOrder();
  }

  /** Writes that follow a slow one get more time, so later ones can be late before them. */
  @ParameterizedTest(name = "{0} ms after a slow write")
  @ValueSource(longs = {0, 100, 200, 300, 400, 500, 600, 700, 800})
  void writesKeepTheirOrderWhenTheyAreCopiedToAnotherConnection(long quiet) {
    cluster.epoch = 7;
    cluster.routeToHealthy();
    client = cluster.client(FakeCluster.URLS[0]).build();
    write(200);
    cluster.diskMillis = 700;
    put();
    time.pass(720 + quiet);
    cluster.diskMillis = 0;
    cluster.members.get(0).suffer(Fault.FROZEN);
    write(2_000);
    assertInOrder();
  }

  @ParameterizedTest(name = "{0} ms after a slow write, and a quorum takes {1} ms")
  @CsvSource({"0,1", "300,1", "3000,1", "300,500", "3000,500"})
  void aSlowWriteDoesNotDelayTheFailoverFromAConnectionThatThenGoesSilent(long quiet, int quorum) {
    cluster.epoch = 7;
    cluster.routeToHealthy();
    client = cluster.client(FakeCluster.URLS[0]).build();
    write(200);
    cluster.diskMillis = 3_300;
    put();
    time.pass(3_320 + quiet);
    cluster.diskMillis = 0;
    cluster.members.get(0).suffer(Fault.FROZEN);
    cluster.quorumMillis = quorum;
    int first = puts.size();
    write(200);
    time.pass(1_800 + 3L * quorum);
    assertTrue(puts.get(first).isDone());
    assertInOrder();
  }

  @Test
  void aLargeWriteDoesNotDelayTheFailoverOfSmallOnesBehindIt() {
    cluster.epoch = 7;
    client = cluster.client(FakeCluster.URLS[0]).channels(new FakeLocalMember()).build();
    write(1_500);
    cluster.members.get(0).suffer(Fault.FROZEN);
    Reply<PutResult> large = client.kv().put("k", "x".repeat(1_400_000));
    Reply<PutResult> small = client.kv().put("k", "small");
    time.pass(1_000);
    assertTrue(large.isDone() && small.isDone());
    assertEquals(cluster.stored.size() - 1, cluster.stored.indexOf("small"));
  }

  @Test
  void writesKeepTheirOrderWhileOtherMembersStandInForTheEmbeddedOne() {
    cluster.epoch = 7;
    cluster.quorumMillis = 5;
    client = cluster.client(FakeCluster.URLS[0]).channels(new FakeLocalMember()).build();
    write(200);
    cluster.members.get(0).suffer(Fault.FROZEN);
    write(2_000);
    assertTrue(puts.get(20).isDone());
    cluster.members.get(0).suffer(Fault.NONE);
    write(1_000);
    assertInOrder();
  }

  @Test
  void writesThatWaitForTheirTurnEndWithTheClient() {
    cluster.epoch = 7;
    client = cluster.client(FakeCluster.URLS[0]).build();
    time.pass(1_510);
    cluster.members.get(0).suffer(Fault.FROZEN);
    IntStream.range(0, 2_000).forEach(any -> put());
    client.close();
    for (Reply<PutResult> each :
        puts.subList(1, puts.size())) { // the first one ends with its ticket's call
      assertTrue(each.isDone());
      assertThrows(ClientClosedException.class, each::await);
    }
  }

  @Test
  void aLongCallWithoutAnIdHoldsBackTheWritesOfTheNextConnectionOnlyBriefly() {
    cluster.epoch = 7;
    client = cluster.client(FakeCluster.URLS[0]).build();
    time.pass(1_510);
    var compaction = client.kv().compact(1, true);
    cluster.call("Compact").forgotten = true;
    put();
    time.pass(20);
    cluster.connections.get(0).goAway();
    time.pass(20);
    put();
    time.pass(1_000);
    assertFalse(compaction.isDone());
    assertEquals(List.of("0", "1"), cluster.stored);
  }

  @Test
  void aLargeUploadHoldsBackNoWriteOfTheNextConnection() {
    cluster.epoch = 7;
    client = cluster.client(FakeCluster.URLS[0]).build();
    time.pass(1_510);
    put();
    time.pass(20);
    Reply<PutResult> large = client.kv().put("k", "x".repeat(1_400_000));
    cluster.call("Put").forgotten = true;
    cluster.connections.get(0).goAway();
    time.pass(20);
    put();
    time.pass(20);
    assertFalse(large.isDone());
    assertEquals(List.of("0", "1"), cluster.stored);
  }

  @ParameterizedTest(name = "epoch {0}")
  @ValueSource(longs = {0, 7})
  void writesKeepTheirOrderWhenTheirTokenExpires(long epoch) {
    cluster.epoch = epoch;
    client = cluster.client(FakeCluster.URLS[0]).user("ada", "secret").build();
    for (int i = 1; i <= 100; i++) {
      put();
      time.in(1, this::put);
      time.pass(1);
      cluster.expiredToken = i % 25 == 0 ? cluster.lastToken : cluster.expiredToken;
    }
    assertInOrder();
    assertEquals(5, cluster.lastToken);
  }

  @Test
  void aCancelledWriteHoldsBackNoOther() {
    cluster.epoch = 7;
    client = cluster.client(FakeCluster.URLS[0]).build();
    time.pass(1_510);
    client.kv().put("k", "cancelled").cancel(false);
    put();
    time.pass(20);
    assertEquals(List.of("0"), cluster.stored);
  }
}
