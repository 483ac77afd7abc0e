package dev.balsa.server.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.FencedLock;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyValue;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code FencedLock} keeps the contract of {@code java.util.concurrent.locks.Lock}. */
@Timeout(120)
@SuppressWarnings("LockNotBeforeTry") // closing the client releases the locks
class FencedLockTest extends OnEachServer {

  private static final Duration TTL = Duration.ofMinutes(5);

  private record Running<T>(Thread thread, FutureTask<T> result) {}

  private static <T> Running<T> inThread(Callable<T> task) {
    FutureTask<T> result = new FutureTask<>(task);
    Thread thread = new Thread(result);
    thread.start();
    return new Running<>(thread, result);
  }

  private FencedLock lock() {
    return client.locks().reentrant("job", TTL);
  }

  private List<KeyValue> queue() {
    return client.kv().get(Get.prefix("job/").ascending(Get.SortBy.CREATE_REVISION)).await().kvs();
  }

  private List<KeyValue> awaitQueue(int size) {
    return Eventually.value(size + " keys", this::queue, keys -> keys.size() == size);
  }

  @Test
  void aThreadHoldsItUntilItHasUnlockedAsOftenAsLocked() throws Exception {
    lock().lock();
    long fence = lock().fence();
    assertTrue(lock().tryLock());
    assertEquals(fence, lock().fence());
    lock().unlock();
    assertTrue(lock().isHeldByCurrentThread());
    assertFalse(inThread(() -> lock().tryLock()).result().get());
    assertTrue(
        inThread(() -> assertThrows(IllegalMonitorStateException.class, lock()::unlock))
            .result()
            .get()
            .getMessage()
            .contains("job"));
    lock().unlock();
    assertEquals(List.of(), queue());
    assertThrows(IllegalMonitorStateException.class, lock()::fence);
    assertThrows(UnsupportedOperationException.class, lock()::newCondition);
  }

  @Test
  void ownersTakeTurnsAndTheirTokensGrow() throws Exception {
    List<Long> fences = new ArrayList<>();
    Callable<Void> work =
        () -> {
          FencedLock lock = lock();
          for (int i = 0; i < 3; i++) {
            lock.lock();
            try {
              fences.add(lock.fence());
              Txn write = Txn.when(lock.held()).then(Put.of("state", "mine"));
              assertTrue(client.kv().commit(write).await().succeeded());
              assertEquals(lock.fence(), fences.get(fences.size() - 1));
            } finally {
              lock.unlock();
            }
          }
          return null;
        };
    for (Running<Void> each : List.of(inThread(work), inThread(work), inThread(work))) {
      each.result().get();
    }
    assertEquals(9, fences.size());
    assertEquals(fences.stream().distinct().sorted().toList(), fences);
  }

  @Test
  void aTimedAttemptTakesAFreeLockAndLeavesTheQueueOfATakenOne() throws Exception {
    assertTrue(lock().tryLock(0, SECONDS));
    lock().unlock();
    HeldLock other = client.locks().acquire("job", TTL).await();
    assertFalse(lock().tryLock(200, MILLISECONDS));
    assertEquals(1, queue().size());
    Running<Boolean> waiting = inThread(() -> lock().tryLock(100, SECONDS));
    awaitQueue(2);
    other.close();
    assertTrue(waiting.result().get());
  }

  @Test
  void anInterruptEndsOnlyTheInterruptibleWait() throws Exception {
    HeldLock other = client.locks().acquire("job", TTL).await();
    Running<InterruptedException> leaving =
        inThread(() -> assertThrows(InterruptedException.class, lock()::lockInterruptibly));
    awaitQueue(2);
    Running<Boolean> staying =
        inThread(
            () -> {
              lock().lock();
              lock().unlock();
              return Thread.interrupted();
            });
    awaitQueue(3);
    staying.thread().interrupt();
    leaving.thread().interrupt();
    leaving.result().get();
    awaitQueue(2);
    other.close();
    assertTrue(staying.result().get(), "the interrupt is kept");
    assertEquals(List.of(), queue());
  }

  @Test
  void aLostLockIsReportedAndCanBeAcquiredAnew() throws Exception {
    FencedLock lock = client.locks().reentrant("job", Duration.ofSeconds(5));
    lock.lock();
    long fence = lock.fence();
    client.leases().revoke(queue().get(0).lease()).await();
    assertFalse(
        client.kv().commit(Txn.when(lock.held()).then(Put.of("a", "b"))).await().succeeded());
    lock.lost().await();
    assertFalse(lock.isHeldByCurrentThread());
    assertThrows(LeaseLostException.class, lock::lock);
    assertThrows(LeaseLostException.class, lock::unlock);
    assertTrue(lock().tryLock());
    assertTrue(lock().fence() > fence);
  }

  @Test
  void aWaiterThatLosesItsPlaceQueuesAgainUntilItsClientIsClosed() throws Exception {
    HeldLock first = client.locks().acquire("job", TTL).await();
    BalsaClient second = BalsaClient.connect(server.endpoints());
    Running<Void> waiting =
        inThread(
            () -> {
              second.locks().reentrant("job", TTL).lock();
              return null;
            });
    long lostLease = awaitQueue(2).get(1).lease();
    var next = client.locks().acquire("job", TTL);
    awaitQueue(3);
    client.leases().revoke(lostLease).await();
    first.unlock().await();
    next.await();
    awaitQueue(2);
    second.close();
    Throwable thrown = assertThrows(ExecutionException.class, waiting.result()::get).getCause();
    assertInstanceOf(ClientClosedException.class, thrown);
  }
}
