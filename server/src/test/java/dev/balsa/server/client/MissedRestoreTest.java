package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.WatchResponse;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.UnavailableException;
import dev.balsa.embedded.EmbeddedBalsa;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Locks, barriers and elections go on after a restore that the client cannot notice: it has seen
 * only the revision of the lost write, and the restored cluster uses that revision for a deletion.
 * A second cluster with the same ID and the same first writes stands for the restored one.
 */
@Timeout(60)
class MissedRestoreTest {

  private static final long LEASE = 7;

  private final BlockingQueue<Long> watched = new LinkedBlockingQueue<>();
  private final RequestTap tap = new RequestTap();
  private EmbeddedBalsa original;
  private EmbeddedBalsa restored;
  private volatile EmbeddedBalsa serving;
  private BalsaClient client;
  private Lease lease;

  @BeforeEach
  void start() {
    original = startWithLease();
    restored = startWithLease();
    serving = original;
    client =
        BalsaClient.builder()
            .endpoints("cluster")
            .channels(name -> serving.member(0).channelBuilder())
            .interceptors(tap, new WatchedRevisions())
            .build();
    lease = client.leases().keep(LEASE).await();
  }

  @AfterEach
  void stop() {
    client.close();
    original.close();
    restored.close();
  }

  private static EmbeddedBalsa startWithLease() {
    EmbeddedBalsa balsa =
        EmbeddedBalsa.builder().flag("watch-progress-notify-interval", "100ms").start();
    ManagedChannel channel = balsa.member(0).channelBuilder().build();
    var unused =
        LeaseGrpc.newBlockingStub(channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(600).build());
    channel.shutdownNow();
    return balsa;
  }

  private void putInto(EmbeddedBalsa balsa, String key) {
    balsa.client().kv().put(Put.of(key, "").withLease(lease)).await();
  }

  /** Reports the revision of each watch response once the client has handled it. */
  private final class WatchedRevisions implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(A message) {
                  super.onMessage(message);
                  if (message instanceof WatchResponse response) {
                    watched.add(response.getHeader().getRevision());
                  }
                }
              },
              headers);
        }
      };
    }
  }

  private void awaitWatchAt(long revision) throws InterruptedException {
    long reached = 0;
    while (reached < revision) {
      reached = watched.take();
    }
  }

  private void restoreAndDelete(String key) throws InterruptedException {
    awaitWatchAt(original.client().kv().put("other", "lost").await().revision());
    restored.client().kv().delete(key).await();
    serving = restored;
    original.member(0).stop();
  }

  @Test
  void aWaiterGetsItsLock() throws InterruptedException {
    putInto(original, "job/7-holder");
    putInto(restored, "job/7-holder");
    Reply<HeldLock> waiter = client.locks().acquire("job", lease);
    awaitWatchAt(1);
    Get newest = Get.prefix("job/").descending(Get.SortBy.CREATE_REVISION);
    putInto(restored, original.client().kv().get(newest).await().kvs().get(0).keyText());

    restoreAndDelete("job/7-holder");

    assertTrue(waiter.await().isHeld());
    assertEquals(0, client.restoresDetected());
  }

  @Test
  void aHolderLearnsThatItsKeyWasDeleted() throws InterruptedException {
    HeldLock lock = client.locks().acquire("job", lease).await();
    putInto(restored, lock.key().utf8());
    awaitWatchAt(1);

    restoreAndDelete(lock.key().utf8());

    assertTrue(lock.lost().await().getMessage().contains("was deleted"));
    assertEquals(0, client.restoresDetected());
  }

  @Test
  void aBarrierOpens() throws InterruptedException {
    putInto(original, "gate/7");
    putInto(restored, "gate/7");
    Reply<?> open = client.locks().barrier("gate").pass();
    awaitWatchAt(1);

    restoreAndDelete("gate/7");

    open.await();
    assertEquals(0, client.restoresDetected());
  }

  @Test
  void aBarrierOpensIfTheRestoreComesBetweenItsReadAndItsWatch() throws InterruptedException {
    putInto(original, "gate/7");
    putInto(restored, "gate/7");
    original.client().kv().put("other", "lost").await();
    restored.client().kv().delete("gate/7").await();
    BlockingQueue<Runnable> reads = tap.delayNextReadResponse();
    Reply<?> open = client.locks().barrier("gate").pass();
    Runnable response = reads.take();
    serving = restored;
    original.member(0).stop();
    client.kv().get("connected").await();

    response.run();

    open.await();
    assertEquals(0, client.restoresDetected());
  }

  @Test
  void aBarrierWaitsOnIfItsReadFailsAfterAReconnect() throws InterruptedException {
    putInto(original, "gate/7");
    putInto(restored, "gate/7");
    Reply<?> open = client.locks().barrier("gate").pass();
    awaitWatchAt(1);
    tap.failNextRead(Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: heap share exceeded"));

    restoreAndDelete("gate/7");

    open.await();
    assertFalse(tap.willFailRead());
  }

  @Test
  void aWaiterThatReadsItsQueueAgainFailsWhenItsEmbeddedMemberIsClosed() throws Exception {
    try (BalsaClient local =
        original.clientBuilder().interceptors(tap, new WatchedRevisions()).build()) {
      putInto(original, "job/7");
      Reply<HeldLock> waiter = local.locks().acquire("job", Duration.ofHours(1));
      awaitWatchAt(1);
      tap.refuseTransactions(Status.UNAVAILABLE);
      tap.drain();
      original.member(0).stop();
      original.member(0).start();
      tap.await("Txn");

      original.close();

      assertThrows(UnavailableException.class, waiter::await);
    }
  }

  @Test
  void anObserverSeesTheLeaderGo() throws InterruptedException {
    putInto(original, "election/7");
    putInto(restored, "election/7");
    BlockingQueue<Boolean> hasLeader = new LinkedBlockingQueue<>();
    var unused = client.elections().observe("election", seen -> hasLeader.add(seen.isPresent()));
    assertTrue(hasLeader.take());

    restoreAndDelete("election/7");

    assertFalse(hasLeader.take());
    assertEquals(0, client.restoresDetected());
  }
}
