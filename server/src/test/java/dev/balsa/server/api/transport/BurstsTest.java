package dev.balsa.server.api.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthStatusRequest;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutResponse;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.calls.Accounts;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.calls.FairSemaphore;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.Calls;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.api.services.StreamProbe;
import dev.balsa.server.api.services.TestUsers;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * More work at once than a port with a heap of 64 MiB has room for. It waits, and nothing fails.
 */
@Timeout(120)
class BurstsTest {
  private final AtomicInteger overloads = new AtomicInteger();
  private final AtomicInteger fullChecks = new AtomicInteger();
  private final CompletableFuture<Void> threadsFree = new CompletableFuture<>();
  private volatile boolean threadsBusy;
  private final DirectReplica replica =
      new DirectReplica() {
        @Override
        public void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply) {
          if (overloads.getAndDecrement() > 0) {
            reply.encoded(CommandCodec.encode(1, kind, body, caller));
            reply.done(new CommandOutcome.Failed(EtcdError.REQUEST_TOO_MANY_REQUESTS));
          } else {
            super.propose(kind, body, caller, reply);
          }
        }

        @Override
        public EtcdError quotaError(CommandKind kind, byte[] body, long costBytes) {
          return fullChecks.getAndDecrement() > 0 ? EtcdError.REQUEST_TOO_MANY_REQUESTS : null;
        }

        @Override
        public boolean execute(Runnable task) {
          return super.execute(
              () -> {
                if (threadsBusy) {
                  threadsFree.join();
                }
                task.run();
              });
        }
      };
  private final ApiServices api = ServerFixture.services(replica);
  private final Connections connections =
      new Connections(api.authorizer(), Accounts.ofHeap(64 << 20));
  private Server server;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws IOException {
    HttpPages pages = new HttpPages(replica.api(), ApiSettings.DEFAULT, new Metrics());
    Http1Settings gateway = Http1Settings.of(HttpPolicy.DEFAULT, api, pages);
    server = SmallPort.start(connections, api, api.services(), gateway);
    channel =
        NettyChannelBuilder.forAddress(server.getListenSockets().get(0)).usePlaintext().build();
  }

  @AfterEach
  void stop() {
    threadsFree.complete(null);
    channel.shutdownNow();
    server.shutdownNow();
    replica.close();
    Accounts.assertEmpties(connections.memory());
    Accounts.assertEmpties(api.memory());
  }

  @ParameterizedTest
  @CsvSource({"40, 1000000", "400, 100000"})
  void largeRequestsTakeTurns(int count, int bytes) throws Exception {
    RangeRequest large = Calls.rangeOf("k".repeat(bytes)).build();

    for (Future<RangeResponse> read :
        burst(count, () -> KVGrpc.newFutureStub(channel).range(large))) {
      assertEquals(0, read.get().getCount());
    }
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  @Tag("extended")
  void largeBodiesOfManyHttpClientsTakeTurns(boolean chunked) throws Exception {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    byte[] json = ("{\"key\":\"" + "QUFB".repeat(250_000) + "\"}").getBytes(StandardCharsets.UTF_8);
    HttpRequest.BodyPublisher body = HttpRequest.BodyPublishers.ofByteArray(json);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url("kv/range")))
            .POST(chunked ? HttpRequest.BodyPublishers.fromPublisher(body) : body)
            .build();

    for (var read :
        burst(40, () -> http.sendAsync(request, HttpResponse.BodyHandlers.ofString()))) {
      assertEquals(200, read.get().statusCode(), read.get().body());
    }
  }

  @Test
  @Tag("extended")
  void largeMessagesOfManyWebSocketsTakeTurns() throws Exception {
    HttpClient http = HttpClient.newHttpClient();
    String json = "{\"key\":\"" + "QUFB".repeat(250_000) + "\"}";
    BlockingQueue<Object> ends = new LinkedBlockingQueue<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            ends.add(status);
            return null;
          }

          @Override
          public void onError(WebSocket socket, Throwable error) {
            ends.add(error);
          }
        };
    URI uri = URI.create(url("kv/range").replace("http", "ws"));
    List<WebSocket> sockets =
        burst(30, () -> http.newWebSocketBuilder().buildAsync(uri, listener).join());
    for (WebSocket socket : sockets) {
      var unused = socket.sendText(json, true);
    }
    for (int i = 0; i < sockets.size(); i++) {
      assertEquals(WebSocket.NORMAL_CLOSURE, ends.take());
    }
  }

  @Test
  void anHttp2BodyWithoutALengthGetsNoMoreWindowUntilItsTurn() throws Exception {
    FairSemaphore.Permit others = connections.turns(false).permit(Long.MAX_VALUE);
    others.acquire(() -> {});
    try (FrameClient client =
        new FrameClient((InetSocketAddress) server.getListenSockets().get(0), 1_000)) {
      client.head(1, "/v3/kv/range");
      for (int i = 0; i < 4; i++) {
        client.send(FrameClient.DATA, 0, 1, new byte[16_000]);
      }
      client.send(FrameClient.PING, 0, 0, new byte[Long.BYTES]);
      for (var frame = client.read(); frame.type() != FrameClient.PING; frame = client.read()) {
        assertEquals(0, frame.stream());
      }
      others.release();
      assertEquals(1, client.read().stream());
    }
  }

  /** HAProxy forwards nothing of the first request while a frame of the second is in its way. */
  @Test
  void aRequestThatWaitsGetsAnotherWindowIfTheOneWithTheTurnIsSilent() throws Exception {
    FairSemaphore.Permit others = connections.turns(false).permit(Long.MAX_VALUE);
    byte[] prefix = ByteBuffer.allocate(16_000).putInt(1, 500_000).array();
    try (FrameClient proxy =
        new FrameClient((InetSocketAddress) server.getListenSockets().get(0), 1_000)) {
      for (int stream : List.of(1, 3)) {
        proxy.head(stream, "/etcdserverpb.KV/Put", "content-type", "application/grpc");
        proxy.send(FrameClient.DATA, 0, stream, prefix);
        if (stream == 1) {
          proxy.ping();
          others.acquire(() -> {}); // the second request gets no turn
        }
      }
      for (int i = 0; i < 3; i++) {
        proxy.send(FrameClient.DATA, 0, 3, new byte[16_000]);
      }

      FrameClient.Frame frame = proxy.read();
      while (frame.stream() != 3) {
        frame = proxy.read();
      }
      assertEquals(FrameClient.WINDOW_UPDATE, frame.type());
    } finally {
      others.release();
    }
  }

  @Test
  void clientsThatStallInTheirTurnDoNotKeepOthersOut() throws Exception {
    InetSocketAddress address = (InetSocketAddress) server.getListenSockets().get(0);
    try (FrameClient first = new FrameClient(address, 1_000);
        FrameClient second = new FrameClient(address, 1_000)) {
      for (FrameClient client : List.of(first, second)) {
        for (int stream = 1; stream < 100; stream += 2) {
          client.head(stream, "/etcdserverpb.KV/Put", "content-type", "application/grpc");
          client.send(
              FrameClient.DATA, 0, stream, ByteBuffer.allocate(5).putInt(1, 1_300_000).array());
        }
        client.ping();
      }

      assertEquals(2, put(channel, "v".repeat(1 << 20)));
    }
  }

  @Test
  void aWriteWaitsWhileTheMemberIsOverloadedAndIsAppliedOnce() throws Exception {
    overloads.set(2);
    assertEquals(2, put(channel, "v"));

    overloads.set(2);
    String answer = HttpCalls.post(url("kv/put"), "{\"key\":\"YQ==\"}", "").body();
    assertTrue(answer.contains("\"revision\":\"3\""), answer);
  }

  @Test
  void writesLocksAndElectionsWaitForACompactionAndForAnOverloadedMember() throws Exception {
    String put = "{'requestPut':{'key':'YQ=='}}";
    String leader = "{'leader':{'key':'ZS83','rev':7}}";

    assertWaits("lease/grant", "{'ID':7,'TTL':600}", 1);
    assertWaits("kv/put", "{'key':'YQ=='}", 2);
    assertWaits("kv/txn", "{'success':[" + put + "]}", 3);
    assertWaits("kv/txn", "{'success':[{'requestTxn':{'success':[" + put + "]}}]}", 4);
    assertWaits("lock/lock", "{'name':'bA==','lease':7}", 5);
    assertWaits("lock/unlock", "{'key':'bC83'}", 6);
    assertWaits("election/campaign", "{'name':'ZQ==','lease':7}", 7);
    assertWaits("election/proclaim", leader, 8);
    assertWaits("election/resign", leader, 9);
    assertWaits("lock/lock", "{'name':'bA=='}", 10);
  }

  private void assertWaits(String method, String json, long revision) throws Exception {
    fullChecks.set(1);
    overloads.set(1);
    String answer = HttpCalls.post(url(method), json.replace('\'', '"'), "").body();
    assertTrue(answer.contains("\"revision\":\"" + revision + "\""), method + ": " + answer);
  }

  @Test
  void aLogInWaitsWhileTheMemberIsOverloaded() {
    new TestUsers(channel).enable();
    AuthenticateRequest logIn =
        AuthenticateRequest.newBuilder().setName("root").setPassword("root").build();
    overloads.set(2);

    assertFalse(AuthGrpc.newBlockingStub(channel).authenticate(logIn).getToken().isEmpty());
  }

  @Test
  @Tag("extended")
  void aWriteGetsEtcdsErrorIfTheOverloadLasts() {
    overloads.set(Integer.MAX_VALUE);

    Calls.fails(EtcdError.REQUEST_TOO_MANY_REQUESTS, () -> put(channel, "v"));
  }

  @Test
  void listsWaitForAThread() throws Exception {
    RangeRequest list = Calls.rangeOf("a").setRangeEnd(Calls.bytes("b")).build();

    for (Future<RangeResponse> read :
        whileThreadsAreBusy(1_200, () -> KVGrpc.newFutureStub(channel).range(list))) {
      assertEquals(0, read.get().getCount());
    }
  }

  @Test
  void snapshotsWaitForEachOther() {
    int oneTooMany = (int) api.memory().plan().maxSnapshots() + 1;
    MaintenanceGrpc.MaintenanceBlockingStub stub = MaintenanceGrpc.newBlockingStub(channel);

    for (var snapshot :
        whileThreadsAreBusy(
            oneTooMany, () -> stub.snapshot(SnapshotRequest.getDefaultInstance()))) {

      snapshot.forEachRemaining(part -> assertFalse(part.getBlob().isEmpty()));
    }
  }

  @Test
  void aCancelledSnapshotKeepsItsTurnUntilItHasFreedItsMemory() {
    int most = (int) api.memory().plan().maxSnapshots();
    MaintenanceGrpc.MaintenanceBlockingStub stub = MaintenanceGrpc.newBlockingStub(channel);
    SnapshotRequest request = SnapshotRequest.getDefaultInstance();
    threadsBusy = true;
    try (Context.CancellableContext cancelled = Context.current().withCancellation()) {
      cancelled.run(() -> burst(most, () -> stub.snapshot(request)));
      Eventually.equal(most, replica.openPins::get);
    }
    var next = stub.snapshot(request);
    for (int i = 0; i < 3; i++) { // a call may overtake the cancellations and the request
      put(channel, "later");
    }
    int pinned = replica.openPins.get();
    threadsFree.complete(null);

    assertEquals(most, pinned);
    next.forEachRemaining(part -> assertFalse(part.getBlob().isEmpty()));
    Eventually.equal(0, replica.openPins::get);
  }

  @Test
  void aStreamMayCreateWatchersFasterThanItsClientReads() throws Exception {
    int count = 3_000;
    WatchRequest create =
        WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.getDefaultInstance()).build();
    channel.shutdownNow();
    channel =
        NettyChannelBuilder.forAddress(server.getListenSockets().get(0))
            .usePlaintext()
            .flowControlWindow(200)
            .build();
    StreamProbe<WatchResponse> responses = new StreamProbe<>();
    StreamObserver<WatchRequest> requests = WatchGrpc.newStub(channel).watch(responses);

    replica.paused(
        () -> {
          for (int i = 0; i < count; i++) {
            requests.onNext(create);
          }
          for (int i = 0; i < 3; i++) { // a call may overtake some of the requests
            var unused = KVGrpc.newBlockingStub(channel).range(Calls.rangeOf("a").build());
          }
        });

    for (int i = 0; i < count; i++) {
      assertEquals(i, responses.next().getWatchId());
    }
  }

  @Test
  void aClientMayLogInOnceForEachOfItsCalls() throws Exception {
    new TestUsers(channel).enable();
    AuthenticateRequest logIn =
        AuthenticateRequest.newBuilder().setName("root").setPassword("root").build();

    for (var answer :
        whileThreadsAreBusy(
            1_200, () -> AuthGrpc.newFutureStub(withStaleToken()).authenticate(logIn))) {
      assertFalse(answer.get().getToken().isEmpty());
    }
  }

  @Test
  void watchesWithAStaleTokenEndOnlyInWaysThatClientsResumeAfter() throws Exception {
    new TestUsers(channel).enable();
    WatchRequest create =
        WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.getDefaultInstance()).build();
    Set<String> outcomes = new HashSet<>();

    for (Future<String> outcome : burst(300, () -> watch(create))) {
      outcomes.add(outcome.get());
    }

    outcomes.removeAll(Set.of("UNAVAILABLE", "INTERNAL"));
    assertEquals(Set.of(EtcdError.INVALID_AUTH_TOKEN.printed()), outcomes);
  }

  @Test
  void aLargePutWithAStaleTokenIsToldSoWhateverOtherCallsCarry() {
    new TestUsers(channel).enable();
    Future<PutResponse> put =
        KVGrpc.newFutureStub(withStaleToken()).put(Calls.putOf("a", "v".repeat(1 << 20)).build());
    var unused =
        AuthGrpc.newBlockingStub(channel).authStatus(AuthStatusRequest.getDefaultInstance());

    assertEquals(
        EtcdError.INVALID_AUTH_TOKEN.text(),
        Status.fromThrowable(assertThrows(ExecutionException.class, put::get)).getDescription());
  }

  private Future<String> watch(WatchRequest create) {
    CompletableFuture<String> outcome = new CompletableFuture<>();
    ClientCall<WatchRequest, WatchResponse> call =
        withStaleToken().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse response) {
            outcome.complete(response.getCancelReason());
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            outcome.complete(status.getCode().name());
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(create);
    return outcome;
  }

  private <T> List<T> whileThreadsAreBusy(int count, Supplier<T> call) {
    threadsBusy = true;
    List<T> calls = burst(count, call);
    var unused =
        AuthGrpc.newBlockingStub(channel).authStatus(AuthStatusRequest.getDefaultInstance());
    threadsFree.complete(null); // the others have arrived
    return calls;
  }

  private static <T> List<T> burst(int count, Supplier<T> call) {
    return Stream.generate(call).limit(count).toList();
  }

  private static long put(Channel to, String value) {
    return KVGrpc.newBlockingStub(to)
        .put(Calls.putOf("a", value).build())
        .getHeader()
        .getRevision();
  }

  private Channel withStaleToken() {
    Metadata token = new Metadata();
    token.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), "expired.1");
    return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(token));
  }

  private String url(String method) {
    return "http://127.0.0.1:" + server.getPort() + "/v3/" + method;
  }
}
