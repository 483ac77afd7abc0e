package dev.balsa.server.api.recipe;

import static dev.balsa.server.api.recipe.LockModel.nameOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LockGrpc;
import dev.balsa.api.LockRequest;
import dev.balsa.api.LockResponse;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.UnlockRequest;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import java.net.URI;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lease 1 holds a lock, and lease 2 has called for it on two members of a real cluster. */
@Tag("extended")
@Timeout(300)
class LockAcrossMembersTest {
  @AutoClose
  private final EmbeddedBalsa cluster = EmbeddedBalsa.builder().members(3).listen().start();

  private final List<ManagedChannel> members =
      cluster.endpoints().stream()
          .map(
              url ->
                  ManagedChannelBuilder.forTarget(URI.create(url).getAuthority())
                      .usePlaintext()
                      .build())
          .toList();
  private Future<LockResponse> original;
  private Future<LockResponse> retry;

  @BeforeEach
  void callTwice() throws Exception {
    for (long id = 1; id <= 3; id++) {
      LeaseGrpc.newFutureStub(members.get(0))
          .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build())
          .get();
    }
    lock(0, 1).get();
    original = lock(0, 2);
    awaitVersion(1);
    retry = lock(1, 2);
    awaitVersion(2);
  }

  @AfterEach
  void disconnect() {
    members.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void anUnlockOnAThirdMemberEndsBothCalls() throws Exception {
    unlock(2);
    unlock(1);

    for (Future<LockResponse> call : List.of(retry, original)) {
      assertEquals(
          EtcdError.SESSION_EXPIRED.text(),
          Status.fromThrowable(assertThrows(ExecutionException.class, call::get)).getDescription());
    }
    assertEquals(nameOf(3), lock(2, 3).get().getKey());
  }

  @Test
  void theRetryOutlivesItsCancelledOriginal() throws Exception {
    original.cancel(true);
    awaitVersion(1);
    unlock(1);

    assertEquals(nameOf(2), retry.get().getKey());
  }

  private Future<LockResponse> lock(int member, long lease) {
    return LockGrpc.newFutureStub(members.get(member))
        .lock(
            LockRequest.newBuilder().setName(ByteString.copyFromUtf8("l")).setLease(lease).build());
  }

  private void unlock(long lease) throws Exception {
    LockGrpc.newFutureStub(members.get(2))
        .unlock(UnlockRequest.newBuilder().setKey(nameOf(lease)).build())
        .get();
  }

  private void awaitVersion(long version) {
    RangeRequest key = RangeRequest.newBuilder().setKey(nameOf(2)).build();
    Eventually.equal(
        List.of(version),
        () ->
            KVGrpc.newBlockingStub(members.get(0)).range(key).getKvsList().stream()
                .map(KeyValue::getVersion)
                .toList());
  }
}
