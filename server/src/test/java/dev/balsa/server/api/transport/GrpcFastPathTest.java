package dev.balsa.server.api.transport;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.transport.FrameClient.DATA;
import static dev.balsa.server.api.transport.FrameClient.END_STREAM;
import static dev.balsa.server.api.transport.FrameClient.PING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleGetRequest;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LockGrpc;
import dev.balsa.api.LockRequest;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls on the fast path, and those that fall back to grpc-java. */
class GrpcFastPathTest {

  private static final int WINDOW_BYTES = 65_535;
  private static final String RANGE = "/etcdserverpb.KV/Range";
  private static final String[] GRPC = {"content-type", "application/grpc", "te", "trailers"};

  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  record Question<Q extends MessageLite>(MethodDescriptor<Q, ?> method, Q request) {
    /** The result of a call; grpc-java handles compressed requests. */
    String request(ServerFixture server, boolean compressed) {
      CallOptions options =
          compressed ? CallOptions.DEFAULT.withCompression("gzip") : CallOptions.DEFAULT;
      try {
        return ClientCalls.blockingUnaryCall(server.channel, method, options, request).toString();
      } catch (StatusRuntimeException e) {
        return e.getStatus() + " " + e.getTrailers();
      }
    }
  }

  static Stream<Question<?>> cases() {
    RangeRequest get = RangeRequest.newBuilder().setKey(bytes("a")).build();
    return Stream.of(
        new Question<>(KVGrpc.getRangeMethod(), get),
        new Question<>(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance()),
        new Question<>(KVGrpc.getRangeMethod(), get.toBuilder().setRevision(1_000).build()),
        new Question<>(KVGrpc.getPutMethod(), PutRequest.getDefaultInstance()),
        new Question<>(
            KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(bytes("a")).setLease(9).build()),
        new Question<>(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder()
                .setKey(bytes("a"))
                .setValue(ByteString.copyFrom(new byte[2_000_000]))
                .build()),
        new Question<>(
            LeaseGrpc.getLeaseTimeToLiveMethod(), LeaseTimeToLiveRequest.getDefaultInstance()),
        new Question<>(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()),
        new Question<>(
            AuthGrpc.getRoleGetMethod(),
            AuthRoleGetRequest.newBuilder().setRole("Käse %").build()));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void respondsTheSameAsGrpcJava(Question<?> testCase) {
    KVGrpc.newBlockingStub(server.channel)
        .put(PutRequest.newBuilder().setKey(bytes("a")).setValue(bytes("value")).build());
    String first = testCase.request(server, false); // the first response of a connection is written
    assertEquals(testCase.request(server, true), first); // in another way than later ones
    assertEquals(first, testCase.request(server, false));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 250, 3_850, 3_900, 4_096, 16_384, 70_000, 1 << 20, 1_400_000})
  void valuesOfAnySizeComeBackWhole(int valueBytes) {
    byte[] value = new byte[valueBytes];
    new Random(valueBytes).nextBytes(value);
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(server.channel);
    for (String key : new String[] {"a", "b", "c"}) {
      kv.put(
          PutRequest.newBuilder().setKey(bytes(key)).setValue(ByteString.copyFrom(value)).build());
    }
    for (int i = 0; i < 3; i++) {
      var found =
          kv.range(RangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("d")).build());
      assertEquals(3, found.getKvsCount());
      found.getKvsList().forEach(kv1 -> assertEquals(ByteString.copyFrom(value), kv1.getValue()));
    }
  }

  /** A message with gRPC's prefix. */
  private static byte[] message(MessageLite message) throws IOException {
    ByteArrayOutputStream framed = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(framed);
    out.writeByte(0);
    out.writeInt(message.getSerializedSize());
    message.writeTo(out);
    return framed.toByteArray();
  }

  private static String statusIn(Http2Headers end) {
    return end.get("grpc-status") + " " + end.get("grpc-message");
  }

  @Test
  void sendsDeadlineExceededToAClientThatNeverCancels() throws IOException, Http2Exception {
    LockGrpc.newBlockingStub(server.channel)
        .lock(LockRequest.newBuilder().setName(bytes("job")).build());
    byte[] lock = message(LockRequest.newBuilder().setName(bytes("job")).build());
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      String[] times = {
        "20S", "80m", "30000u"
      }; // the first timer checks the deadlines of all calls
      for (int i = 0; i < times.length; i++) {
        client.head(
            2 * i + 1,
            "/v3lockpb.Lock/Lock",
            "content-type",
            "application/grpc",
            "grpc-timeout",
            times[i]);
        client.send(DATA, END_STREAM, 2 * i + 1, lock);
      }
      assertEquals("4 context deadline exceeded", statusIn(client.endOf(5)));
      assertEquals("4 context deadline exceeded", statusIn(client.endOf(3)));
    }
  }

  @Test
  void servesFragmentedAndInterleavedRequests() throws IOException, Http2Exception {
    byte[] get = message(RangeRequest.newBuilder().setKey(bytes("a")).build());
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      for (int stream : new int[] {1, 3, 5}) {
        client.head(stream, RANGE, GRPC);
      }
      client.send(DATA, 0, 5, Arrays.copyOf(get, 3));
      client.send(DATA, END_STREAM, 3, get);
      client.send(DATA, 0, 1, get);
      assertEquals("0 null", statusIn(client.endOf(3)));
      client.send(DATA, END_STREAM, 1, new byte[0]);
      assertEquals("0 null", statusIn(client.endOf(1)));
      client.send(DATA, END_STREAM, 5, Arrays.copyOfRange(get, 3, get.length));
      assertEquals("0 null", statusIn(client.endOf(5)));
    }
  }

  /** Lease renewals one after another on one stream, split into frames at random. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void messagesOfAStreamMayBeCutAnywhere(long seed) throws IOException {
    Random random = new Random(seed);
    ByteArrayOutputStream requests = new ByteArrayOutputStream();
    List<Long> ids = random.longs(60, 1, Long.MAX_VALUE).boxed().toList();
    for (long id : ids) {
      requests.writeBytes(message(LeaseKeepAliveRequest.newBuilder().setID(id).build()));
    }
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      client.head(1, "/etcdserverpb.Lease/LeaseKeepAlive", GRPC);
      byte[] all = requests.toByteArray();
      for (int from = 0; from < all.length; ) {
        int to = Math.min(all.length, from + random.nextInt(40));
        client.send(DATA, to == all.length ? END_STREAM : 0, 1, Arrays.copyOfRange(all, from, to));
        from = to;
      }
      DataInputStream answers = new DataInputStream(new ByteArrayInputStream(client.bodyOf(1)));
      for (long id : ids) {
        assertEquals(0, answers.readByte());
        byte[] answer = answers.readNBytes(answers.readInt());
        assertEquals(id, LeaseKeepAliveResponse.parseFrom(answer).getID());
      }
      assertEquals(0, answers.available());
    }
  }

  @Test
  void aStreamThatEndsWithinAMessageIsRefused() throws IOException, Http2Exception {
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      client.head(1, "/etcdserverpb.Lease/LeaseKeepAlive", GRPC);
      client.send(DATA, END_STREAM, 1, new byte[] {0, 0, 0, 0, 9, 8});
      assertEquals("13 request stream ended in the middle of a message", statusIn(client.endOf(1)));
    }
  }

  @Test
  void theLastValueOfARepeatedHeaderWins() throws IOException, Http2Exception {
    server.replica.leaderId = 0;
    byte[] get = message(RangeRequest.newBuilder().setKey(bytes("a")).build());
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      String[] head = {GRPC[0], GRPC[1], "hasleader", "false", "hasleader", "true"};
      client.head(1, RANGE, head);
      client.send(DATA, END_STREAM, 1, get);
      assertEquals("14 etcdserver: no leader", statusIn(client.endOf(1)));
    }
  }

  @Test
  void doesNotServeAnAlreadyExpiredCall() throws IOException, Http2Exception {
    byte[] get = message(RangeRequest.newBuilder().setKey(bytes("a")).build());
    byte[] put = message(PutRequest.newBuilder().setKey(bytes("a")).build());
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      client.head(1, RANGE, GRPC[0], GRPC[1], "grpc-timeout", "1n");
      client.send(DATA, END_STREAM, 1, get);
      assertEquals("4 context deadline exceeded", statusIn(client.endOf(1)));
      client.head(3, "/etcdserverpb.KV/Put", GRPC[0], GRPC[1], "grpc-timeout", "1n");
      client.send(DATA, END_STREAM, 3, put);
      assertEquals("4 context deadline exceeded", statusIn(client.endOf(3)));
      client.head(5, "/etcdserverpb.KV/Put", GRPC);
      client.send(DATA, END_STREAM, 5, put);
      assertEquals("0 null", statusIn(client.endOf(5)));
    }
    assertEquals(2, server.replica.view().revision(), "one put was served");
  }

  @ParameterizedTest
  @ValueSource(strings = {"soon", "5", "S", "-1S", "123456789S"})
  void reportsAMalformedTimeout(String time) throws IOException, Http2Exception {
    byte[] get = message(RangeRequest.newBuilder().setKey(bytes("a")).build());
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      String[] paths = {RANGE, "/etcdserverpb.Watch/Watch"};
      for (int i = 0; i < paths.length; i++) {
        client.head(2 * i + 1, paths[i], GRPC[0], GRPC[1], "grpc-timeout", time);
        client.send(DATA, END_STREAM, 2 * i + 1, get);
        assertEquals("13 malformed grpc-timeout: " + time, statusIn(client.endOf(2 * i + 1)));
      }
    }
  }

  /** Refused as soon as its length is known, with the same text for every length. */
  @ParameterizedTest
  @ValueSource(ints = {3_000_000, 5_000_000})
  void rejectsAnOversizedMessageWithEtcdsError(int bytes) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(bytes("a"))
            .setValue(ByteString.copyFrom(new byte[bytes]))
            .build();
    fails(
        Status.Code.RESOURCE_EXHAUSTED,
        "grpc: received message larger than max (" + put.getSerializedSize() + " vs. 2097152)",
        () -> KVGrpc.newBlockingStub(server.channel).put(put));
  }

  static Stream<List<String>> malformedRequests() {
    return Stream.of(
        List.of(":method", "POST", ":path", RANGE),
        List.of(":method", "POST", ":scheme", "http", ":path", ""),
        List.of(":method", "POST", ":scheme", "http"),
        List.of(":method", "POST", ":scheme", "http", ":path", RANGE.substring(1)),
        List.of(":scheme", "http", ":path", RANGE),
        List.of(":method", "POST", ":scheme", "http", ":path", RANGE, "connection", "close"));
  }

  @ParameterizedTest
  @MethodSource("malformedRequests")
  void resetsAMalformedRequestAndKeepsTheConnection(List<String> fields) throws Exception {
    byte[] get = message(RangeRequest.newBuilder().setKey(bytes("a")).build());
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      List<String> all = new ArrayList<>(fields);
      all.addAll(List.of(GRPC));
      client.headers(1, 0, all.toArray(String[]::new));
      FrameClient.Frame frame = client.read();
      while (frame.stream() != 1) {
        frame = client.read();
      }
      assertEquals(FrameClient.RESET, frame.type());
      assertEquals(1, frame.payload()[3], "PROTOCOL_ERROR");
      client.head(3, RANGE, GRPC);
      client.send(DATA, END_STREAM, 3, get);
      assertEquals("0 null", statusIn(client.endOf(3)));
    }
  }

  @Test
  void rejectsInvalidRequests() throws IOException, Http2Exception {
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      client.head(1, RANGE, GRPC);
      client.send(DATA, END_STREAM, 1, new byte[] {0, 0, 0, 0, 2, 0x0a, 0x7f});
      String output = statusIn(client.endOf(1));
      assertEquals("13", output.substring(0, 2), output);
    }
  }

  @Test
  void allowsAPingWithEachRequest() throws IOException, Http2Exception {
    byte[] get = message(RangeRequest.newBuilder().setKey(bytes("a")).build());
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      for (int i = 0; i < 20; i++) { // Go's client does so, to measure the bandwidth
        client.send(PING, 0, 0, new byte[8]);
        client.head(2 * i + 1, RANGE, GRPC);
        client.send(DATA, END_STREAM, 2 * i + 1, get);
        assertEquals("0 null", statusIn(client.endOf(2 * i + 1)), "answer " + i);
      }
    }
  }

  /** RFC 7541, section 4.2: the client's decoder refuses headers that do not begin with it. */
  @Test
  void acknowledgesAReducedHeaderTableSize() throws IOException, Http2Exception {
    byte[] get = message(RangeRequest.newBuilder().setKey(bytes("a")).build());
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      for (int i = 0; i < 6; i++) {
        if (i == 3) {
          client.limitHeaderTable(0);
        }
        client.head(2 * i + 1, RANGE, GRPC);
        client.send(DATA, END_STREAM, 2 * i + 1, get);
        assertEquals("0 null", statusIn(client.endOf(2 * i + 1)), "answer " + i);
      }
    }
  }

  /** HPACK's size update must not wait for trailers, which Netty encodes after all data. */
  @Test
  void aClientMayShrinkItsHeaderTableWhileALargeResponseWaits() throws IOException, Http2Exception {
    KVGrpc.newBlockingStub(server.channel)
        .put(
            PutRequest.newBuilder()
                .setKey(bytes("a"))
                .setValue(ByteString.copyFrom(new byte[300 << 10]))
                .build());
    byte[] large = message(RangeRequest.newBuilder().setKey(bytes("a")).build());
    byte[] small = message(RangeRequest.newBuilder().setKey(bytes("b")).build());
    int firstPiece = LargeResponse.CHUNK_BYTES;
    try (FrameClient client = new FrameClient(server, firstPiece - 1)) {
      client.grant(0, 1 << 20);
      client.head(1, RANGE, GRPC);
      client.send(DATA, END_STREAM, 1, large);
      client.receive(1, firstPiece - 1);
      client.limitHeaderTable(0);
      client.grant(1, 1); // the server now queues the rest and the trailers
      client.receive(1, 1);
      client.head(3, RANGE, GRPC);
      client.send(DATA, END_STREAM, 3, small);
      assertEquals("0 null", statusIn(client.endOf(3)));
      client.grant(1, 1 << 20);
      assertEquals("0 null", statusIn(client.endOf(1)));
    }
  }

  @Test
  void aClientThatPingsWithoutReceivingAnythingIsDisconnected() throws IOException {
    byte[] get = message(RangeRequest.newBuilder().setKey(bytes("a")).build());
    try (FrameClient client = new FrameClient(server, WINDOW_BYTES)) {
      client.head(1, RANGE, GRPC);
      client.send(DATA, END_STREAM, 1, get);
      client.bodyOf(1);
      for (int i = 0; i < 5; i++) {
        client.send(PING, 0, 0, new byte[8]);
      }
      FrameClient.Frame frame = client.read();
      while (frame.type() != FrameClient.GO_AWAY) {
        frame = client.read();
      }
      assertEquals(
          "too_many_pings",
          new String(frame.payload(), 8, frame.payload().length - 8, StandardCharsets.US_ASCII));
    }
  }
}
