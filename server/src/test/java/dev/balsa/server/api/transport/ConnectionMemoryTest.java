package dev.balsa.server.api.transport;

import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.server.api.calls.Accounts;
import dev.balsa.server.api.calls.ShortageStatus;
import dev.balsa.server.api.services.TestUsers;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Channel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a connection can hold with and without a token, on a server with authentication. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConnectionMemoryTest {
  private static final String WATCH = "/etcdserverpb.Watch/Watch";
  private static final String PUT = "/etcdserverpb.KV/Put";

  private static final int WINDOW_BYTES = 1 << 20;
  private static final String LARGE_PUT =
      "{\"key\":\"YQ==\",\"value\":\"" + "QUFB".repeat(200_000) + "\"}";

  private final ServerFixture server = new ServerFixture();
  private Channel root;
  private String token;

  @BeforeAll
  void enableAuthentication() {
    TestUsers users = new TestUsers(server.channel);
    root = users.enable();
    token = users.logIn("root");
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        WATCH,
        PUT,
        "/etcdserverpb.Lease/LeaseKeepAlive",
        "/v3electionpb.Election/Observe"
      })
  void aConnectionWithoutATokenHoldsFewStreamsOfAnyKind(String path) throws Exception {
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      List<Http2Headers> refusals = openStreams(client, 1_000, path);
      assertTrue(refusals.size() > 800 && refusals.size() < 900, refusals.size() + " were refused");
      assertEquals(
          path.equals(WATCH)
              ? ShortageStatus.TRY_AGAIN.getDescription()
              : EtcdError.USER_EMPTY.text(),
          messageOf(refusals.get(0)));
      var unused = KVGrpc.newBlockingStub(root).put(putOf("a", "x".repeat(1 << 20)).build());
    }
  }

  @Test
  void aClientWithAnExpiredTokenIsToldToLogInAgain() throws Exception {
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      List<Http2Headers> refusals = openStreams(client, 300, PUT, "token", "expired.1");
      assertEquals(EtcdError.INVALID_AUTH_TOKEN.text(), messageOf(refusals.get(0)));
    }
  }

  @Test
  void aConnectionThatIsFullOfStreamsWithAnExpiredTokenCanLogInAgain() throws Exception {
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      assertFalse(openStreams(client, 300, WATCH, "token", "expired.1").isEmpty());
      client.head(
          1_001,
          "/etcdserverpb.Auth/Authenticate",
          "content-type",
          "application/grpc",
          "token",
          "expired.1");
      client.message(
          1_001,
          FrameClient.END_STREAM,
          AuthenticateRequest.newBuilder().setName("root").setPassword("root").build());
      assertEquals("0", client.endOf(1_001).get("grpc-status").toString());
    }
  }

  @Test
  void aConnectionWithATokenHoldsThousandsOfStreams() throws Exception {
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      assertEquals(List.of(), openStreams(client, 3_000, WATCH, "token", token));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {WATCH, PUT})
  void aConnectionWithoutATokenCannotHoldAnUnfinishedLargeRequest(String path) throws Exception {
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      client.head(1, path, "content-type", "application/grpc");
      client.send(
          FrameClient.DATA, 0, 1, ByteBuffer.allocate(5).put((byte) 0).putInt(1 << 20).array());
      long error = client.uploadUntilReset(1, 2 * ConnectionMemory.ANONYMOUS_BYTES);

      // Clients resume a stream after INTERNAL_ERROR; the put has been answered with a status.
      assertEquals(
          (path.equals(WATCH) ? Http2Error.INTERNAL_ERROR : Http2Error.NO_ERROR).code(), error);
    }
  }

  @Test
  void theGatewayTakesALargeBodyOnlyWithAToken() throws Exception {
    String url = "http://127.0.0.1:" + server.address().getPort() + "/v3/kv/put";
    assertEquals(200, HttpCalls.post(url, LARGE_PUT, token).statusCode());
    // Not JSON, so the error shows that the body was never parsed.
    HttpResponse<String> refused = HttpCalls.post(url, "x" + LARGE_PUT, "");
    assertTrue(refused.body().contains(EtcdError.USER_EMPTY.text()), refused.body());
  }

  @Test
  void aWebSocketWithoutATokenCannotHoldAnUnfinishedLargeMessage() throws Exception {
    CompletableFuture<String> closed = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            closed.complete(reason);
            return null;
          }
        };
    URI uri = URI.create("ws://127.0.0.1:" + server.address().getPort() + "/v3/watch");
    WebSocket socket =
        HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(uri, listener).join();
    socket.sendText(" ".repeat(ConnectionMemory.ANONYMOUS_BYTES), false).join();
    assertEquals(EtcdError.USER_EMPTY.text(), closed.get(30, TimeUnit.SECONDS));
    socket.abort();
  }

  @Test
  void connectionsThatTakeAllTheyCanLeaveRoomForOthers() {
    Connections port = new Connections(null, Accounts.of(40 << 20));
    ConnectionMemory first = new ConnectionMemory(port, null);
    long held = fill(first);
    assertTrue(held > 24 << 20, "as much as writes in progress may take: " + held);
    assertTrue(new ConnectionMemory(port, null).tryHold(2 << 20), "a request of any size");
    for (int i = 0; i < 20; i++) {
      assertTrue(fill(new ConnectionMemory(port, null)) >= 8 << 10, "a few calls");
    }
    assertTrue(port.memory().requests().usedBytes() < 33 << 20);
    assertFalse(first.tryHold(1 << 20));
    assertEquals(EtcdError.REQUEST_TOO_MANY_REQUESTS, first.refusal());
    first.release(held);
    assertTrue(first.tryHold(1 << 20));
  }

  private static long fill(ConnectionMemory connection) {
    long held = 0;
    while (connection.tryHold(1 << 10)) {
      held += 1 << 10;
    }
    return held;
  }

  /** Opens streams without sending a message, and returns the trailers of those that have ended. */
  private static List<Http2Headers> openStreams(
      FrameClient client, int count, String path, String... headers) throws Exception {
    List<String> all = new ArrayList<>(List.of("content-type", "application/grpc"));
    all.addAll(List.of(headers));
    for (int i = 0; i < count; i++) {
      client.head(1 + 2 * i, path, all.toArray(String[]::new));
    }
    return endsUntilPong(client);
  }

  private static List<Http2Headers> endsUntilPong(FrameClient client) throws Exception {
    client.send(FrameClient.PING, 0, 0, new byte[Long.BYTES]);
    List<Http2Headers> ends = new ArrayList<>();
    while (true) {
      FrameClient.Frame frame = client.read();
      if (frame.type() == FrameClient.PING && frame.flags() != 0) {
        return ends;
      } else if (frame.type() == FrameClient.HEADERS) {
        Http2Headers read = client.decode(frame);
        if (frame.endsStream()) {
          ends.add(read);
        }
      } else if (frame.type() == FrameClient.RESET) {
        assertEquals(0, ByteBuffer.wrap(frame.payload()).getInt(), "the error of a reset");
      }
    }
  }

  private static String messageOf(Http2Headers trailers) {
    return trailers.get("grpc-message").toString();
  }
}
