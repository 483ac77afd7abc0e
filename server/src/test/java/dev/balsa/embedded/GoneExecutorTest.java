package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.PutRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.server.api.services.StreamProbe;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** In-process clients that shut down the executor on which they want to be called. */
@Timeout(120)
class GoneExecutorTest {

  private static PutRequest put(String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("a"))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  /** Runs an action that may fail on the client's side, because its executor rejects it. */
  private static void attempt(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      assertTrue(cause instanceof RejectedExecutionException, e.toString());
    }
  }

  @Test
  void terminatedClientExecutorsDoNotStopTheMember() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      ExecutorService pool = Executors.newSingleThreadExecutor();
      ManagedChannel gone = balsa.member(0).channelBuilder().executor(pool).build();
      StreamProbe<WatchResponse> watch = new StreamProbe<>();
      WatchGrpc.newStub(gone)
          .watch(watch)
          .onNext(
              WatchRequest.newBuilder()
                  .setCreateRequest(
                      WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
                  .build());
      assertTrue(watch.next().getCreated());
      StreamProbe<LeaseKeepAliveResponse> alive = new StreamProbe<>();
      StreamObserver<LeaseKeepAliveRequest> renewals =
          LeaseGrpc.newStub(gone).leaseKeepAlive(alive);
      long lease =
          LeaseGrpc.newBlockingStub(gone)
              .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
              .getID();
      renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      assertEquals(lease, alive.next().getID());
      KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(gone);
      pool.shutdownNow();
      assertTrue(pool.awaitTermination(60, TimeUnit.SECONDS));

      attempt(
          () -> {
            var unused = kv.put(put("1")); // the callback will never run
          });
      attempt(() -> renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build()));
      for (int i = 2; i < 20; i++) { // each creates an event that no watcher receives
        balsa.client().kv().put("a", "" + i).await();
      }
      assertEquals("19", balsa.client().kv().get("a").await().orElseThrow().valueText());
      attempt(gone::shutdownNow);
    }
  }
}
