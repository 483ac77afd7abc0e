package dev.balsa.tools.days;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.TxnRequest;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Writes what the clients under test watch and list. It is not under test itself, so it repeats its
 * requests through any outage; each of them takes effect once. Thread-safe.
 */
final class Publisher implements AutoCloseable {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final RangeRequest ANY_KEY =
      RangeRequest.newBuilder().setKey(bytes("any")).build();
  private static final int MAX_TXN_OPS = 128;
  private static final int MAX_WAIT_SECONDS = 120;

  private final ManagedChannel channel;
  private volatile String token;

  Publisher(String endpoint) {
    channel = ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  void enableAuthentication() {
    auth()
        .userAdd(
            AuthUserAddRequest.newBuilder()
                .setName("root")
                .setPassword(ChartCluster.PASSWORD)
                .build());
    auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
    auth()
        .userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    auth().authEnable(AuthEnableRequest.getDefaultInstance());
  }

  /** Returns a new token. */
  String logIn() {
    return auth()
        .authenticate(
            AuthenticateRequest.newBuilder()
                .setName("root")
                .setPassword(ChartCluster.PASSWORD)
                .build())
        .getToken();
  }

  boolean hasExpired(String other) {
    try {
      kv(other).range(ANY_KEY);
      return false;
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.UNAUTHENTICATED) {
        throw e;
      }
      return true;
    }
  }

  long revision() throws InterruptedException {
    return call(kv -> kv.range(ANY_KEY)).getHeader().getRevision();
  }

  /** Creates a key. */
  void create(String key, String value) throws InterruptedException {
    create(List.of(Map.entry(key, value)));
  }

  /** Creates keys in as few revisions as possible. */
  void create(List<Map.Entry<String, String>> pairs) throws InterruptedException {
    for (int from = 0; from < pairs.size(); from += MAX_TXN_OPS) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      txn.addCompareBuilder().setKey(bytes(pairs.get(from).getKey())).setVersion(0);
      for (var pair : pairs.subList(from, Math.min(pairs.size(), from + MAX_TXN_OPS))) {
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(bytes(pair.getKey()))
            .setValue(bytes(pair.getValue()));
      }
      var unused = call(kv -> kv.txn(txn.build()));
    }
  }

  void deletePrefix(String prefix) throws InterruptedException {
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(bytes(prefix + "~"))
            .build();
    var unused = call(kv -> kv.deleteRange(request));
  }

  private <T> T call(Function<KVGrpc.KVBlockingStub, T> request) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(MAX_WAIT_SECONDS);
    for (String used = token; ; used = null) {
      try {
        token = used == null ? logIn() : used;
        return request.apply(kv(token));
      } catch (StatusRuntimeException e) {
        if (System.nanoTime() - end > 0) {
          throw new WorkloadFailure("the publisher failed: " + e.getMessage(), e);
        }
        TimeUnit.MILLISECONDS.sleep(100);
        channel.resetConnectBackoff();
      }
    }
  }

  private AuthGrpc.AuthBlockingStub auth() {
    return AuthGrpc.newBlockingStub(channel)
        .withDeadlineAfter(MAX_WAIT_SECONDS / 2, TimeUnit.SECONDS);
  }

  private KVGrpc.KVBlockingStub kv(String used) {
    Metadata headers = new Metadata();
    headers.put(TOKEN, used);
    return KVGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .withDeadlineAfter(MAX_WAIT_SECONDS / 2, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
