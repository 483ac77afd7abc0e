package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Lease;
import dev.balsa.client.discovery.Discovery;
import dev.balsa.client.discovery.ServiceEndpoint;
import dev.balsa.client.recipes.LeaderWork;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A lease that the client has given up during an outage does not block its successor. */
@BalsaTest
@Timeout(120)
class AbandonedLeaseTest {

  private final Outage outage = new Outage();
  private BalsaClient client;
  private BalsaClient other;

  /** Keeps revocations from the server until it is over. */
  private static final class Outage implements ClientInterceptor {
    volatile boolean over;
    volatile long refusedNanos = System.nanoTime();

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      if (over || !method.getFullMethodName().endsWith("Revoke")) {
        return next.newCall(method, options);
      }
      refusedNanos = System.nanoTime();
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  super.onClose(Status.UNAVAILABLE, trailers);
                }
              },
              headers);
        }

        @Override
        public void sendMessage(Q message) {
          // lost in the outage
        }

        @Override
        public void halfClose() {
          cancel("refused by the test", null);
        }
      };
    }

    void lastsFor(Duration time) {
      long endNanos = System.nanoTime() + time.toNanos();
      Eventually.until("the client still tries after " + time, () -> refusedNanos - endNanos > 0);
    }
  }

  @BeforeEach
  void connect(EmbeddedBalsa balsa) {
    client =
        balsa.clientBuilder().interceptors(outage).requestTimeout(Duration.ofSeconds(2)).build();
    other = balsa.client();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @Test
  void aLeaderThatResignsDuringAnOutageLeavesWhenItIsOver() throws Exception {
    LeaderWork work = LeaderWork.start(client, "boss", "me", Duration.ofMinutes(10), any -> {});
    work.ended().toCompletableFuture().get();
    outage.lastsFor(Duration.ofSeconds(2));
    assertTrue(other.elections().leader("boss").await().isPresent());
    outage.over = true;
    Eventually.until("nobody leads", () -> other.elections().leader("boss").await().isEmpty());
  }

  @Test
  void theLeaseOfARegistrationThatFailsDuringAnOutageIsRevokedWhenItIsOver() {
    ServiceEndpoint tooLarge = ServiceEndpoint.at("host:80").withMetadata("1".repeat(1_800_000));
    List<Long> before = other.leases().list().await();
    var registered = new Discovery(client).register("web", tooLarge, Duration.ofMinutes(10));
    assertThrows(ExecutionException.class, registered.toCompletableFuture()::get);
    outage.over = true;
    Eventually.until("the lease ends", () -> before.containsAll(other.leases().list().await()));
  }

  /** The other client stands in for a cluster that does not count the time of its outage. */
  @Test
  void theLeaseOfALockIsRevokedAfterAnOutageThatOutlastsItsTimeToLive() {
    Duration ttl = Duration.ofSeconds(3);
    HeldLock lock = client.locks().acquire("job", ttl).await();
    Lease kept = other.leases().keep(lock.lease().id()).await();
    assertThrows(BalsaException.class, () -> lock.unlock().await());
    outage.lastsFor(ttl.plusSeconds(1));
    outage.over = true;
    Eventually.until("the lease ends", () -> !other.leases().list().await().contains(kept.id()));
  }
}
