package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.FakeCluster.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the client sends copies of a write that is late, in virtual time. */
class WriteCopiesTest {

  private static final int CLIENTS = 25;

  @ParameterizedTest(name = "{0} members, reads wait: {1}")
  @CsvSource({"1,false", "1,true", "3,false", "3,true"})
  @Tag("extended")
  void copiesDoNotMakeAnOverloadWorse(int members, boolean readsWait) {
    int with = writesOnSlowDisk(members, readsWait, 7);
    int without = writesOnSlowDisk(members, readsWait, 0);
    assertTrue(
        with >= 0.95 * without && without > 200, with + " writes, and " + without + " without");
  }

  /** Returns how many writes succeed in 30 s, if each takes 3 s in the queue of one disk. */
  private static int writesOnSlowDisk(int members, boolean readsWait, long epoch) {
    FakeCluster cluster = new FakeCluster(members);
    cluster.epoch = epoch;
    cluster.diskMillis = 3_000 / CLIENTS;
    cluster.readsWaitForDisk = readsWait;
    AtomicInteger succeeded = new AtomicInteger();
    List<BalsaClient> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(cluster.client(cluster.urls()).build());
    }
    cluster.time.pass(1_510);
    long end = cluster.time.now() + 30_000;
    clients.forEach(each -> writeUntil(end, cluster, each, succeeded));
    cluster.time.pass(30_000);
    clients.forEach(BalsaClient::close);
    return succeeded.get();
  }

  private static void writeUntil(
      long end, FakeCluster cluster, BalsaClient client, AtomicInteger succeeded) {
    var unused =
        client
            .kv()
            .put("k", "v".repeat(50_000))
            .whenComplete(
                (result, failure) -> {
                  if (cluster.time.now() < end) {
                    succeeded.addAndGet(failure == null ? 1 : 0);
                    writeUntil(end, cluster, client, succeeded);
                  }
                });
  }

  @ParameterizedTest(name = "{1} of {0} members, {2} bytes")
  @CsvSource({"5,2,1", "5,2,100000", "5,2,1000000", "7,3,1", "7,3,100000"})
  void aWriteGetsPastAnyMinorityInTheDocumentedTime(int members, int hanging, int bytes) {
    for (int first = 0; first < members; first++) {
      FakeCluster cluster = new FakeCluster(members);
      cluster.epoch = 7;
      try (BalsaClient client = cluster.client(cluster.urls()).build()) {
        cluster.time.pass(1_510);
        for (int i = 0; i < hanging; i++) {
          cluster.members.get((first + i) % members).suffer(Fault.FROZEN);
        }
        for (int i = 0; i < members; i++) {
          Reply<PutResult> put = client.kv().put("k", "v".repeat(bytes));
          for (long end = cluster.time.now() + 1_000 + bytes / 500;
              !put.isDone() && cluster.time.now() < end; ) {
            cluster.time.pass(10);
          }
          assertTrue(put.isDone(), "write " + i + " with member " + first + " hanging");
          put.await();
        }
      }
    }
  }

  /** The shorter outage ends before the connection is suspect. */
  @ParameterizedTest
  @ValueSource(ints = {500, 700})
  void aWriteThatWasLostInAShortOutageIsRepeatedAsSoonAsALaterOneIsAnswered(int millis) {
    FakeCluster cluster = new FakeCluster(1);
    cluster.epoch = 7;
    try (BalsaClient client = cluster.client(cluster.urls()).build()) {
      cluster.time.pass(1_510);
      var unused = client.kv().put("k", "first");
      cluster.time.pass(100);
      var lost = client.kv().put("k", "lost");
      cluster.call("Put").forgotten = true;
      cluster.members.get(0).suffer(FakeCluster.Fault.FROZEN);
      cluster.time.pass(millis);
      cluster.members.get(0).suffer(FakeCluster.Fault.NONE);
      var later = client.kv().put("k", "later");
      cluster.time.pass(300);
      assertTrue(lost.isDone() && later.isDone());
    }
  }

  @Test
  void aLargeWriteThatMayStillBeUploadingIsNotCopiedBecauseASmallOnePassesIt() {
    FakeCluster cluster = new FakeCluster(1);
    cluster.epoch = 7;
    try (BalsaClient client = cluster.client(cluster.urls()).build()) {
      cluster.time.pass(1_510);
      var unused = client.kv().put("k", "first");
      cluster.time.pass(100);
      var large = client.kv().put("k", "v".repeat(500_000));
      cluster.call("Put").forgotten = true;
      cluster.members.get(0).suffer(FakeCluster.Fault.FROZEN);
      var read = client.kv().get("k");
      cluster.time.pass(700);
      cluster.members.get(0).suffer(FakeCluster.Fault.NONE);
      var small = client.kv().put("k", "small");
      cluster.time.pass(2_000);
      assertTrue(read.isDone() && small.isDone() && !large.isDone());
      assertEquals(List.of("first", "small"), cluster.stored);
    }
  }

  @Test
  void aWriteThatASoundMemberHasLostIsRepeatedOnceALaterOneIsAnswered() {
    FakeCluster cluster = new FakeCluster(1);
    cluster.epoch = 7;
    try (BalsaClient client = cluster.client(cluster.urls()).build()) {
      cluster.time.pass(1_510);
      var unused = client.kv().put("k", "first");
      cluster.time.pass(100);
      var lost = client.kv().put("k", "lost");
      cluster.call("Put").forgotten = true;
      cluster.time.pass(200);
      var later = client.kv().put("k", "later");
      cluster.time.pass(2_500);
      assertTrue(lost.isDone() && later.isDone());
      assertEquals(List.of("first", "later", "lost"), cluster.stored);
    }
  }
}
