package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.FencedLock;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.Locks;
import dev.balsa.client.NamedLock;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedCounter;
import dev.balsa.client.Txn;
import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How many requests locks, elections and counters need, and that waiters decide correctly. */
@Timeout(120)
@SuppressWarnings("LockNotBeforeTry") // closing the client ends the locks
class LockRequestsTest extends OnEachServer {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final List<String> ONE = List.of("Txn");
  private static final List<String> TWO = List.of("Txn", "Txn");

  /** More keys than a client reads when it joins a queue. */
  private static final int MANY = 70;

  private RequestTap tap;
  private BalsaClient one;
  private BalsaClient other;

  @BeforeEach
  void connectThroughTheTap() {
    tap = new RequestTap();
    var builder =
        BalsaClient.builder()
            .endpoints(server.endpoints())
            .requestTimeout(MAX_REQUEST)
            .interceptors(tap);
    one = builder.build();
    other = builder.build();
  }

  @AfterEach
  void disconnectBoth() {
    one.close();
    other.close();
  }

  private void awaitKeys(int count) {
    Eventually.equal(
        (long) count, () -> client.kv().get(Get.prefix("job/").countOnly()).await().count());
  }

  private <T> Reply<T> queued(Reply<T> acquisition, int length) {
    awaitKeys(length);
    return acquisition;
  }

  @Test
  void everyKindOfLockTakesOneTransactionToAcquireAndOneToRelease() throws Exception {
    Locks locks = one.locks();
    locks.acquire("first", TTL).await().unlock().await();
    assertEquals(List.of("LeaseGrant", "Txn", "Txn"), tap.drain());
    for (NamedLock each :
        List.of(locks.lock("a"), locks.semaphore("b", 3), locks.read("c"), locks.write("c"))) {
      each.acquire(TTL).await().unlock().await();
      assertEquals(TWO, tap.drain());
    }
    FencedLock lock = locks.reentrant("d", TTL);
    lock.lock();
    lock.unlock();
    assertEquals(TWO, tap.drain());
    assertTrue(lock.tryLock(1, TimeUnit.MINUTES));
    lock.unlock();
    assertEquals(TWO, tap.drain());

    Lease lease = one.leases().grant(TTL).await();
    assertEquals(List.of("LeaseGrant"), tap.drain());
    one.elections().campaign("e", lease, "me").await().resign().await();
    assertEquals(TWO, tap.drain());
    assertEquals(0, tap.watchesCreated());
  }

  @Test
  void aHandOverTakesOnlyTheReleaseAndTheWaitersOfAClientShareOneWatch() {
    HeldLock held = one.locks().acquire("job", TTL).await();
    List<Reply<HeldLock>> waiting = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      waiting.add(queued(other.locks().acquire("job", TTL), i + 2));
    }
    assertEquals(5, Collections.frequency(tap.drain(), "Txn"));
    for (Reply<HeldLock> next : waiting) {
      assertFalse(next.isDone());
      held.unlock().await();
      assertTrue(next.await().fence() > held.fence());
      assertEquals(ONE, tap.drain());
      held = next.await();
    }
    assertEquals(1, tap.watchesCreated());
  }

  @Test
  void aPermitIsHandedOverByTheReleaseAlone() {
    HeldLock unused = one.locks().semaphore("job", 2).acquire(TTL).await();
    HeldLock second = one.locks().semaphore("job", 2).acquire(TTL).await();
    Reply<HeldLock> third = queued(other.locks().semaphore("job", 2).acquire(TTL), 3);
    tap.drain();
    second.unlock().await();
    third.await();
    assertEquals(ONE, tap.drain());
  }

  @Test
  void oneReleaseOfAWriterAdmitsAllReadersUpToTheNextWriter() {
    HeldLock writer = one.locks().write("job").acquire(TTL).await();
    Reply<HeldLock> first = queued(other.locks().read("job").acquire(TTL), 2);
    Reply<HeldLock> second = queued(other.locks().read("job").acquire(TTL), 3);
    Reply<HeldLock> nextWriter = queued(other.locks().write("job").acquire(TTL), 4);
    Reply<HeldLock> late = queued(other.locks().read("job").acquire(TTL), 5);
    List<String> sent = new ArrayList<>();
    Eventually.until(
        "each reader asks which keys are readers",
        () -> {
          sent.addAll(tap.drain());
          return Collections.frequency(sent, "Range") >= 3;
        });
    writer.unlock().await();
    first.await();
    second.await();
    assertEquals(ONE, tap.drain());
    assertFalse(nextWriter.isDone());
    first.await().unlock().await();
    second.await().unlock().await();
    nextWriter.await();
    assertEquals(TWO, tap.drain());
    assertFalse(late.isDone());
  }

  @Test
  void leadershipIsHandedOverByTheResignationAlone() {
    Leadership leader =
        one.elections().campaign("job", one.leases().grant(TTL).await(), "a").await();
    Lease theirs = other.leases().grant(TTL).await();
    Reply<Leadership> next = queued(other.elections().campaign("job", theirs, "b"), 2);
    leader.proclaim("still a").await();
    tap.drain();
    assertFalse(next.isDone());
    leader.resign().await();
    next.await();
    assertEquals(ONE, tap.drain());
  }

  @Test
  void aWaiterWhosePredecessorGivesUpStillWaitsForTheHolder() {
    HeldLock held = one.locks().acquire("job", TTL).await();
    Reply<HeldLock> leaving = queued(one.locks().acquire("job", TTL), 2);
    Reply<HeldLock> staying = queued(other.locks().acquire("job", TTL), 3);
    leaving.cancel(true);
    awaitKeys(2);
    // This waiter fails only when the client's watch has passed the departure.
    Lease doomed = other.leases().grant(TTL).await();
    Reply<HeldLock> witness = queued(other.locks().acquire("job", doomed), 3);
    client.leases().revoke(doomed.id()).await();
    assertThrows(LeaseLostException.class, witness::await);
    assertFalse(staying.isDone());
    held.unlock().await();
    assertTrue(staying.await().fence() > held.fence());
  }

  @Test
  void aWaiterThatLosesItsKeyTogetherWithTheHolderDoesNotGetTheLock() {
    HeldLock unused = one.locks().acquire("job", TTL).await();
    Reply<HeldLock> waiting = queued(other.locks().acquire("job", TTL), 2);
    client.kv().delete(Delete.prefix("job/")).await();
    assertThrows(LeaseLostException.class, waiting::await);
  }

  @Test
  void aWaiterGetsItsTurnAlthoughTheReleaseWasCompactedBeforeItsWatchBegan() throws Exception {
    HeldLock held = one.locks().acquire("job", TTL).await();
    BlockingQueue<Runnable> delayed = tap.delayNextWatch();
    Reply<HeldLock> waiting = other.locks().acquire("job", TTL);
    Runnable watch = delayed.take();
    held.unlock().await();
    client.kv().compact(client.kv().put("later", "").await().revision()).await();
    watch.run();
    assertTrue(waiting.await().fence() > held.fence());
  }

  @Test
  void aHolderIsFoundBehindManyKeysOfLongerNames() {
    Txn nested = Txn.of();
    for (int i = 0; i < MANY; i++) {
      nested = nested.then(Put.of("job/0/" + i, ""));
    }
    client.kv().commit(nested).await();
    HeldLock held = one.locks().acquire("job", TTL).await();
    Lease theirs = other.leases().grant(TTL).await();
    assertEquals(Optional.empty(), other.locks().tryAcquire("job", theirs).await());
    Reply<HeldLock> waiting = queued(other.locks().acquire("job", theirs), MANY + 2);
    assertFalse(waiting.isDone());
    held.unlock().await();
    assertTrue(waiting.await().fence() > held.fence());
  }

  @Test
  void aLongQueueIsServedInOrder() {
    Lease mine = one.leases().grant(TTL).await();
    HeldLock held = one.locks().acquire("job", mine).await();
    List<Reply<HeldLock>> waiting = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      waiting.add(one.locks().acquire("job", mine));
    }
    awaitKeys(MANY + 1);
    Reply<HeldLock> last = queued(other.locks().acquire("job", TTL), MANY + 2);
    while (!waiting.isEmpty()) {
      long fence = held.fence();
      held.unlock().await();
      held = (HeldLock) Reply.anyOf(waiting.toArray(new Reply<?>[0])).join();
      assertTrue(held.fence() > fence);
      assertEquals(1, waiting.stream().filter(Reply::isDone).count());
      waiting.removeIf(Reply::isDone);
    }
    assertFalse(last.isDone());
    held.unlock().await();
    assertTrue(last.await().fence() > held.fence());
  }

  @Test
  @Needs(Program.ETCDCTL)
  void etcdctlAndTheClientWaitForEachOther() {
    Etcdctl etcdctl = new Etcdctl(server.endpoints()[0]);
    FencedLock lock = one.locks().reentrant("job", TTL);
    lock.lock();
    try (Etcdctl.Session theirs = etcdctl.start("lock", "job")) {
      awaitKeys(2);
      Reply<HeldLock> next = queued(one.locks().acquire("job", TTL), 3);
      lock.unlock();
      String key = theirs.lines(1).get(0);
      assertEquals(key, client.elections().leader("job").await().orElseThrow().keyText());
      assertFalse(lock.tryLock());
      assertFalse(next.isDone());
      assertEquals(0, theirs.interrupt());
      assertEquals(
          next.await().key(), client.elections().leader("job").await().orElseThrow().key());
    }
  }

  @Test
  void anIncrementIsOneTransactionOnceClientsHaveCellsOfTheirOwn() {
    SharedCounter mine = one.kv().counter("hits");
    SharedCounter theirs = other.kv().counter("hits");
    assertEquals(1, mine.incrementAndGet().await());
    assertEquals(List.of("Range", "Txn"), tap.drain());
    long expected = 1;
    while (client.kv().get(Get.prefix("hits#/").countOnly()).await().count() < 2) {
      assertEquals(++expected, (expected % 2 == 0 ? theirs : mine).incrementAndGet().await());
    }
    tap.drain();
    for (int i = 0; i < 6; i++) {
      assertEquals(++expected, (i % 2 == 0 ? theirs : mine).incrementAndGet().await());
      assertEquals(ONE, tap.drain());
    }
    client.kv().delete(Delete.prefix("hits#/")).await();
    assertEquals(1, mine.incrementAndGet().await());
  }
}
