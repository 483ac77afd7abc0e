package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseLeasesRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Reply;
import dev.balsa.embedded.EmbeddedBalsa;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The first attempt of {@code putIfAbsent} wins in a cluster whose revision has gone back, and its
 * response is lost. A second cluster with the same ID and leases stands for the restored one.
 */
@Timeout(60)
class ClaimAcrossRestoreTest {

  private static final String TXN = KVGrpc.getTxnMethod().getFullMethodName();

  private final RequestTap tap = new RequestTap();
  private final EmbeddedBalsa original = EmbeddedBalsa.builder().start();
  private final EmbeddedBalsa restored = EmbeddedBalsa.builder().start();
  private final ManagedChannel toRestored = restored.member(0).channelBuilder().build();
  private final BalsaClient client =
      original.clientBuilder().interceptors(tap, new RestoreBeforeTransaction()).build();
  private Reply<Boolean> claim;
  private Runnable loseResponse;

  @BeforeEach
  void winWithoutAResponse() throws InterruptedException {
    for (int i = 0; i < 10; i++) {
      client.kv().put("other", "lost").await();
    }
    BlockingQueue<Runnable> loss = tap.loseNextTransactionResponseLater();
    claim = client.kv().putIfAbsent("key", "mine");
    loseResponse = loss.take();
  }

  @AfterEach
  void stop() {
    client.close();
    toRestored.shutdownNow();
    original.close();
    restored.close();
  }

  @Test
  void aCallThatFindsItsOwnKeyHasWon() {
    loseResponse.run();

    assertTrue(claim.await());
  }

  @Test
  void theOutcomeIsUnknownIfTheKeyWasChangedMeanwhile() {
    restored.client().kv().put("key", "changed").await();
    loseResponse.run();

    assertThrows(OutcomeUnknownException.class, claim::await);
    assertEquals(1, client.restoresDetected());
  }

  private final class RestoreBeforeTransaction implements ClientInterceptor {
    private volatile boolean isRestored;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      if (!isRestored && method.getFullMethodName().equals(TXN)) {
        copyLeases(next);
        isRestored = true;
      }
      return (isRestored ? toRestored : next).newCall(method, options);
    }

    private void copyLeases(Channel from) {
      var all =
          LeaseGrpc.newBlockingStub(from).leaseLeases(LeaseLeasesRequest.newBuilder().build());
      for (var lease : all.getLeasesList()) {
        var grant = LeaseGrantRequest.newBuilder().setID(lease.getID()).setTTL(600).build();
        var unused = LeaseGrpc.newBlockingStub(toRestored).leaseGrant(grant);
      }
    }
  }
}
