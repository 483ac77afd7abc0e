package dev.balsa.server.api.transport;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.calls.CallObservers;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.api.calls.PiecewiseResponses;
import dev.balsa.server.api.calls.UnreadResponseLimit;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.memory.MemoryPlan;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses that are larger than the memory for them, on each path to a client. */
class PiecewiseResponsesTest {

  private static final int KEYS = 30;
  private static final int VALUE_BYTES = 100_000;
  private static final String LIST_JSON = "{\"key\":\"ZC8=\",\"range_end\":\"ZDA=\"}";

  private final DirectReplica replica = new DirectReplica();
  private final AtomicLong skippedNanos = new AtomicLong();

  /** So small that every list is sent in pieces. */
  private final MemoryAccount memory = new MemoryAccount(MemoryPlan.ofServer(8 << 20), 3 << 20);

  private final UnreadResponseLimit.Total unread = memory.unread();

  /** A port that sends the same responses whole. */
  private ServerFixture whole;

  private ApiServices api;
  private ClientPort port;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws IOException {
    Clock clock =
        new Clock() {
          @Override
          public long nanoTime() {
            return SystemEnvironment.SYSTEM_CLOCK.nanoTime() + skippedNanos.get();
          }

          @Override
          public long wallMillis() {
            return SystemEnvironment.SYSTEM_CLOCK.wallMillis();
          }
        };
    api =
        new ApiServices(
            replica.api(), ApiSettings.DEFAULT, new Metrics(), clock, CallObservers.NONE, memory);
    port =
        ClientPort.open(
            ListenSettings.on(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            api,
            new HttpPages(replica.api(), ApiSettings.DEFAULT, new Metrics()),
            Optional.empty());
    channel =
        NettyChannelBuilder.forAddress(port.addresses().get(0))
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .flowControlWindow(65_535)
            .build();
    whole = new ServerFixture(replica, ApiSettings.DEFAULT);
    fill(whole);
  }

  private static void fill(ServerFixture server) {
    for (int i = 0; i < KEYS; i++) {
      String value = String.valueOf((char) ('a' + i * 7 % 26)).repeat(i % 5 == 0 ? i : VALUE_BYTES);
      KVGrpc.newBlockingStub(server.channel).put(putOf("d/" + i, value).build());
    }
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    port.close();
    whole.close();
  }

  private static RangeRequest.Builder list() {
    return rangeOf("d/").setRangeEnd(bytes("d0"));
  }

  @Test
  void listsOfEveryOrderAreThoseThatAreSentWhole() {
    for (int target = 0; target <= RangeRequest.SortTarget.VALUE_VALUE; target++) {
      for (int order = 0; order <= RangeRequest.SortOrder.DESCEND_VALUE; order++) {
        RangeRequest request =
            list()
                .setSortTargetValue(target)
                .setSortOrderValue(order)
                .setLimit((target + order) % 2 * 11L)
                .setMinModRevision(order == 1 ? 5 : 0)
                .build();
        assertEquals(
            KVGrpc.newBlockingStub(whole.channel).range(request),
            KVGrpc.newBlockingStub(channel).range(request));
      }
    }
  }

  /** A request in several frames, or a compressed one, is served by grpc-java. */
  @ParameterizedTest
  @ValueSource(strings = {"one frame", "several frames", "gzip"})
  void aTransactionReadsBeforeBetweenAndAfterItsWrites(String path) {
    RequestOp read = RequestOp.newBuilder().setRequestRange(list()).build();
    String value = "x".repeat(path.equals("several frames") ? 50_000 : 1);
    DeleteRangeRequest.Builder delete =
        DeleteRangeRequest.newBuilder().setKey(bytes("d/2")).setRangeEnd(bytes("d/3"));
    TxnRequest.Builder nested =
        TxnRequest.newBuilder()
            .addSuccess(read)
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete.setPrevKv(true)))
            .addSuccess(RequestOp.newBuilder().setRequestRange(list().setCountOnly(true)));
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(read)
            .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("d/1", value).setPrevKv(true)))
            .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))
            .addSuccess(read)
            .build();
    TxnResponse expected;
    try (ServerFixture twin = new ServerFixture()) {
      fill(twin);
      expected = KVGrpc.newBlockingStub(twin.channel).txn(txn);
    }
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
    assertEquals(expected, (path.equals("gzip") ? kv.withCompression("gzip") : kv).txn(txn));
    assertEquals(KEYS, expected.getResponses(0).getResponseRange().getKvsCount());
    assertEquals(KEYS - 11, expected.getResponses(3).getResponseRange().getKvsCount());
    Eventually.value("nothing unread", unread::bytes, seen -> seen == 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity", "gzip"})
  void aClientThatStopsReadingLosesItsResponseAndNothingElse(String encoding) throws Exception {
    CompletableFuture<Metadata> begun = new CompletableFuture<>();
    CompletableFuture<Status> ended = new CompletableFuture<>();
    ClientCall<RangeRequest, RangeResponse> call =
        channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT.withCompression(encoding));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            begun.complete(headers);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
          }
        },
        new Metadata());
    call.sendMessage(list().build());
    call.halfClose();
    begun.get(60, TimeUnit.SECONDS);
    api.tick();
    assertTrue(unread.bytes() > 0);
    Eventually.until(
        "the stall is noticed",
        () -> {
          skippedNanos.addAndGet(TimeUnit.SECONDS.toNanos(PiecewiseResponses.STALL_SECONDS));
          api.tick();
          return unread.bytes() == 0;
        });
    call.request(1);
    assertEquals(Status.Code.INTERNAL, ended.get(60, TimeUnit.SECONDS).getCode());
    assertEquals(1, KVGrpc.newBlockingStub(channel).range(rangeOf("d/1").build()).getCount());
  }

  @Test
  void aResponseBeyondTheLimitOfGrpcIsRefusedWithTheRemedy() {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
    for (int i = 0; i < 12; i++) {
      kv.put(putOf("d/large" + i, "x".repeat(1_500_000)).build());
    }
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < 127; i++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestRange(list()));
    }
    Status refused =
        assertThrows(StatusRuntimeException.class, () -> kv.txn(txn.build())).getStatus();
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, refused.getCode());
    assertTrue(refused.getDescription().contains("with a limit"), refused.toString());

    txn.addSuccess(RequestOp.newBuilder().setRequestPut(putOf("written", "")));
    Status dropped =
        assertThrows(StatusRuntimeException.class, () -> kv.txn(txn.build())).getStatus();
    assertEquals(Status.Code.UNKNOWN, dropped.getCode());
    assertTrue(dropped.getDescription().contains("was executed"), dropped.toString());
    assertEquals(1, kv.range(rangeOf("written").build()).getCount());
  }

  private void assertIsTheList(String json) {
    RangeResponse expected = KVGrpc.newBlockingStub(whole.channel).range(list().build());
    JsonObject list = JsonParser.parseString(json).getAsJsonObject();
    assertEquals(KEYS, list.get("count").getAsInt());
    JsonArray kvs = list.getAsJsonArray("kvs");
    assertEquals(KEYS, kvs.size());
    for (int i = 1; i < KEYS; i++) {
      KeyValue kv = expected.getKvs(i);
      assertEquals(
          Base64.getEncoder().encodeToString(kv.getValue().toByteArray()),
          kvs.get(i).getAsJsonObject().get("value").getAsString());
    }
  }

  private String url(String scheme) {
    return scheme + "://127.0.0.1:" + whole.address().getPort() + "/v3/kv/range";
  }

  @Test
  void theGatewaySendsAListInChunksOverHttp1() throws Exception {
    HttpResponse<String> response = HttpCalls.post(url("http"), LIST_JSON, "");
    assertEquals(Optional.of("chunked"), response.headers().firstValue("transfer-encoding"));
    assertIsTheList(response.body());
  }

  @Test
  void theGatewaySendsAListOverHttp2() throws Exception {
    try (FrameClient client = new FrameClient(whole, 65_535)) {
      client.head(1, "/v3/kv/range");
      client.send(
          FrameClient.DATA, FrameClient.END_STREAM, 1, LIST_JSON.getBytes(StandardCharsets.UTF_8));
      assertIsTheList(StandardCharsets.UTF_8.decode(ByteBuffer.wrap(client.bodyOf(1))).toString());
    }
  }

  @Test
  void theGatewaySendsAListAsOneWebSocketMessage() throws Exception {
    StringBuilder text = new StringBuilder();
    CompletableFuture<String> message = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
              message.complete(text.toString());
            }
            socket.request(1);
            return null;
          }
        };
    HttpClient.newHttpClient()
        .newWebSocketBuilder()
        .buildAsync(URI.create(url("ws")), listener)
        .join()
        .sendText(LIST_JSON, true)
        .join();
    assertIsTheList(message.get(60, TimeUnit.SECONDS));
  }
}
