package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Compare;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.NamedLock;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.Txn;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Acquisitions under one lease exclude each other like those under different leases. */
class SharedLeaseTest extends OnEachServer {

  private Lease lease() {
    return client.leases().grant(Duration.ofMinutes(10)).await();
  }

  private boolean isTrue(Compare condition) {
    return client.kv().commit(Txn.when(condition).then(Get.key("any"))).await().succeeded();
  }

  /** Waits until an acquisition has joined a queue of this length, or has wrongly succeeded. */
  private void assertWaits(Reply<?> acquisition, String queue, int length) {
    Eventually.until(
        length + " keys in the queue",
        () ->
            acquisition.isDone()
                || client.kv().get(Get.prefix(queue + "/").countOnly()).await().count() >= length);
    assertFalse(acquisition.isDone());
  }

  @Test
  void aSecondAcquisitionWaitsForTheFirst() {
    Lease lease = lease();
    HeldLock first = client.locks().acquire("job", lease).await();
    assertEquals(Optional.empty(), client.locks().tryAcquire("job", lease).await());
    Reply<HeldLock> second = client.locks().acquire("job", lease);
    assertWaits(second, "job", 2);
    assertTrue(isTrue(first.held()));

    first.unlock().await();
    assertTrue(second.await(TIMEOUT).fence() > first.fence());
    first.unlock().await();
    assertTrue(isTrue(second.await().held()));
  }

  @Test
  void aSemaphoreCountsEachAcquisition() {
    Lease lease = lease();
    NamedLock two = client.locks().semaphore("licences", 2);
    HeldLock first = two.acquire(lease).await();
    HeldLock second = two.acquire(lease).await();
    Reply<HeldLock> third = two.acquire(lease);
    assertWaits(third, "licences", 3);

    first.unlock().await();
    assertTrue(isTrue(third.await(TIMEOUT).held()) && isTrue(second.held()));
  }

  @Test
  void aWriterWaitsForAllReadersEvenIfOneHasItsLease() {
    Lease lease = lease();
    HeldLock mine = client.locks().read("table").acquire(lease).await();
    HeldLock theirs = client.locks().read("table").acquire(lease()).await();
    Reply<HeldLock> writer = client.locks().write("table").acquire(lease);
    assertWaits(writer, "table", 3);

    mine.unlock().await();
    theirs.unlock().await();
    assertTrue(isTrue(writer.await(TIMEOUT).held()));
  }

  @Test
  void aWaiterThatCancelsKeepsTheOtherWaiterQueued() {
    HeldLock owner = client.locks().acquire("job", lease()).await();
    Lease lease = lease();
    Reply<HeldLock> waiting = client.locks().acquire("job", lease);
    assertWaits(waiting, "job", 2);
    assertEquals(Optional.empty(), client.locks().tryAcquire("job", lease).await());
    assertEquals(2, client.kv().get(Get.prefix("job/").countOnly()).await().count());

    owner.unlock().await();
    assertTrue(isTrue(waiting.await(TIMEOUT).held()));
  }

  @Test
  void candidatesInTwoClientsWithOneLeaseIdLeadOneAfterTheOther() {
    Lease lease = lease();
    try (BalsaClient other = BalsaClient.connect(server.endpoints())) {
      Lease same = other.leases().keep(lease.id()).await();
      Leadership first = other.elections().campaign("boss", same, "first").await();
      Reply<Leadership> second = client.elections().campaign("boss", lease, "second");
      assertWaits(second, "boss", 2);
      assertEquals("first", client.elections().leader("boss").await().orElseThrow().valueText());

      first.resign().await();
      assertTrue(isTrue(second.await(TIMEOUT).held()));
      assertEquals("second", client.elections().leader("boss").await().orElseThrow().valueText());
    }
  }

  @Test
  void theKeyOfAnEtcdClientWithTheSameLeaseIsNeitherAdoptedNorDeleted() {
    Lease lease = lease();
    String theirs = "job/" + Long.toHexString(lease.id());
    client.kv().put(Put.of(theirs, "").withLease(lease)).await();
    assertEquals(Optional.empty(), client.locks().tryAcquire("job", lease).await());
    assertTrue(client.kv().get(theirs).await().isPresent());

    client.kv().delete(theirs).await();
    assertEquals(theirs, client.locks().acquire("job", lease).await().key().utf8());
  }
}
