package dev.balsa.server.training;

import com.google.protobuf.ByteString;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthRoleGrantPermissionRequest;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.Permission;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/**
 * Client requests that train the class archive: what clients typically send in a server's first
 * minute, once each or a few times.
 */
final class ClassArchiveWorkload implements AutoCloseable {

  private static final int PUTS = 10;
  private static final ByteString KEY = ByteString.copyFromUtf8("training");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).setValue(KEY).build();
  private static final RangeRequest GET = RangeRequest.newBuilder().setKey(KEY).build();

  /** Puts the key if it exists, and reads it otherwise. */
  private static final TxnRequest UPDATE =
      TxnRequest.newBuilder()
          .addCompare(
              Compare.newBuilder()
                  .setKey(KEY)
                  .setTarget(Compare.CompareTarget.VERSION)
                  .setResult(Compare.CompareResult.GREATER)
                  .setVersion(0))
          .addSuccess(RequestOp.newBuilder().setRequestPut(PUT))
          .addFailure(RequestOp.newBuilder().setRequestRange(GET))
          .build();

  private static final String ROOT = "root";

  private final ManagedChannel channel;

  /**
   * Creates the client; it does not connect yet.
   *
   * @param address host and port for clients
   * @param tls whether to use TLS, without checking the server's certificate
   */
  ClassArchiveWorkload(String address, boolean tls) {
    ChannelCredentials credentials =
        tls
            ? TlsChannelCredentials.newBuilder()
                .trustManager(InsecureTrustManagerFactory.INSTANCE.getTrustManagers())
                .build()
            : InsecureChannelCredentials.create();
    channel = NettyChannelBuilder.forTarget(address, credentials).directExecutor().build();
  }

  /**
   * Sends all kinds of requests to a server that may still be starting. The server must have no
   * users; afterwards it has.
   */
  void sendAllRequests(int port) throws IOException {
    sendKeyRequests(PUTS);
    watch();
    lease();
    maintain();
    sendHttpRequests(port);
    logIn();
  }

  /**
   * Sends requests about keys only: the given number of puts and gets, and one of each other kind.
   */
  void sendKeyRequests(int times) {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withWaitForReady();
    for (int i = 0; i < times; i++) {
      kv.put(PUT);
      kv.range(GET);
    }
    kv.range(GET.toBuilder().setRangeEnd(ByteString.copyFrom(new byte[1])).build());
    kv.txn(UPDATE);
    long revision =
        kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).build())
            .getHeader()
            .getRevision();
    kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
  }

  private void watch() {
    CompletableFuture<WatchResponse> event = new CompletableFuture<>();
    StreamObserver<WatchRequest> requests =
        WatchGrpc.newStub(channel)
            .watch(
                new StreamObserver<>() {
                  @Override
                  public void onNext(WatchResponse response) {
                    if (response.getCreated()) {
                      var unused =
                          KVGrpc.newFutureStub(channel)
                              .put(PutRequest.newBuilder().setKey(KEY).build());
                    } else {
                      event.complete(response);
                    }
                  }

                  @Override
                  public void onError(Throwable cause) {
                    event.completeExceptionally(cause);
                  }

                  @Override
                  public void onCompleted() {
                    event.complete(null);
                  }
                });
    requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build());
    event.join();
    requests.onCompleted();
  }

  private void lease() {
    LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(channel);
    long id = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()).getID();
    KVGrpc.newBlockingStub(channel).put(PutRequest.newBuilder().setKey(KEY).setLease(id).build());
    CompletableFuture<Void> kept = new CompletableFuture<>();
    StreamObserver<LeaseKeepAliveRequest> requests =
        LeaseGrpc.newStub(channel).leaseKeepAlive(new End<>(kept));
    requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
    requests.onCompleted();
    kept.join();
    leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  private void maintain() {
    MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(channel);
    maintenance.status(StatusRequest.getDefaultInstance());
    maintenance.alarm(AlarmRequest.getDefaultInstance());
    maintenance.hashKV(HashKVRequest.getDefaultInstance());
    maintenance.snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(part -> {});
    ClusterGrpc.newBlockingStub(channel).memberList(MemberListRequest.getDefaultInstance());
  }

  /** Sends HTTP requests: to the JSON gateway, and for metrics and health. */
  private static void sendHttpRequests(int port) throws IOException {
    post(port, "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}");
    post(port, "/v3/kv/range", "{\"key\":\"YQ==\"}");
    post(port, "/v3/kv/txn", "{\"success\":[{\"requestRange\":{\"key\":\"YQ==\"}}]}");
    post(port, "/v3/maintenance/status", "{}");
    for (String page : new String[] {"/version", "/health", "/readyz", "/metrics", "/"}) {
      http(port, "GET " + page + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
    }
  }

  private static void post(int port, String path, String json) throws IOException {
    http(
        port,
        "POST "
            + path
            + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: "
            + json.length()
            + "\r\n\r\n"
            + json);
  }

  private static void http(int port, String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      byte[] response = socket.getInputStream().readAllBytes();
      if (response.length == 0) {
        throw new IOException("no response to " + request);
      }
    }
  }

  /** Enables authentication, from creating the first user to a read with a token. */
  private void logIn() {
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
    auth.userAdd(AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(ROOT).build());
    auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(ROOT).build());
    auth.roleGrantPermission(
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(ROOT)
            .setPerm(Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(KEY))
            .build());
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    String token =
        auth.authenticate(AuthenticateRequest.newBuilder().setName(ROOT).setPassword(ROOT).build())
            .getToken();
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    KVGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .range(RangeRequest.newBuilder().setKey(KEY).build());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  /** Waits for the end of a stream. */
  private record End<T>(CompletableFuture<Void> ended) implements StreamObserver<T> {
    @Override
    public void onNext(T response) {
      // Only the end matters.
    }

    @Override
    public void onError(Throwable cause) {
      ended.completeExceptionally(cause);
    }

    @Override
    public void onCompleted() {
      ended.complete(null);
    }
  }
}
