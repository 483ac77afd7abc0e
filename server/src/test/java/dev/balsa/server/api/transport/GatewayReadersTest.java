package dev.balsa.server.api.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.server.api.calls.Accounts;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.calls.CallObservers;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.Calls;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.watch.WatchConfig;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients of the gateway rely on when responses are large, and memory for them is short. */
@Timeout(120)
class GatewayReadersTest {
  private static final String RANGE = "\"key\":\"YQ==\",\"range_end\":\"Yg==\"";

  /** Revisions from 512 KiB on are sent in pieces. */
  private final DirectReplica replica =
      new DirectReplica(
          new WatchConfig(0, 1024, 400_000, 600_000, 1000, 1 << 20, 128 << 10, 8192, 2 << 20));

  private final AtomicLong skippedNanos = new AtomicLong();
  private final MemoryAccount memory = Accounts.forUnread(1 << 20);
  private final List<Socket> sockets = new ArrayList<>();

  /** One thread, so that an answered call shows that every connection has had its turn. */
  private final EventLoops loops = new EventLoops(1);

  private ApiServices api;
  private Server server;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws IOException {
    Clock clock =
        new Clock() {
          @Override
          public long nanoTime() {
            return skippedNanos.get();
          }

          @Override
          public long wallMillis() {
            return 0;
          }
        };
    api =
        new ApiServices(
            replica.api(), ApiSettings.DEFAULT, new Metrics(), clock, CallObservers.NONE, memory);
    HttpPages pages = new HttpPages(replica.api(), ApiSettings.DEFAULT, new Metrics());
    server =
        SmallPort.builder(
                new Connections(null, Accounts.of(8 << 20)),
                api,
                api.services(),
                Http1Settings.of(HttpPolicy.DEFAULT, api, pages))
            .channelType(
                Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
            .bossEventLoopGroup(loops.group())
            .workerEventLoopGroup(loops.group())
            .build()
            .start();
    channel =
        NettyChannelBuilder.forAddress(server.getListenSockets().get(0)).usePlaintext().build();
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    channel.shutdownNow();
    server.shutdownNow();
    loops.close();
    replica.close();
    Accounts.assertEmpties(memory);
  }

  @Test
  void eachMessageOfAWatchIsOneChunk() throws IOException {
    InputStream watch = watch("");

    for (int bytes : new int[] {1, 70_000, 1, 1_000_000, 1}) {
      put("a", bytes);
      assertEquals(1, nextEvents(watch).size());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRevisionThatIsReadInPiecesIsOneChunkOrOneForEachFragment(boolean fragment)
      throws IOException {
    for (int i = 0; i < 20; i++) {
      put("a" + i, 100_000 + i);
    }
    InputStream watch = watch(",\"prev_kv\":true,\"watch_id\":7,\"fragment\":" + fragment);

    var unused =
        KVGrpc.newBlockingStub(channel)
            .deleteRange(
                DeleteRangeRequest.newBuilder()
                    .setKey(Calls.bytes("a"))
                    .setRangeEnd(Calls.bytes("b"))
                    .build());

    int chunks = 0;
    for (int events = 0; events < 20; chunks++) {
      events += nextEvents(watch).size();
    }
    assertEquals(fragment ? 7 : 1, chunks);
  }

  @ParameterizedTest
  @ValueSource(ints = {300_000, 600_000})
  void manyWatchersOfALargeValueAllGetIt(int bytes) throws Exception {
    List<FutureTask<Integer>> readers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      InputStream watch = watch("");
      readers.add(new FutureTask<>(() -> nextEvents(watch).size()));
      new Thread(readers.get(i)).start();
    }

    put("a", bytes);

    for (FutureTask<Integer> reader : readers) {
      assertEquals(1, reader.get());
    }
  }

  @Test
  void aListThatIsReadAt30KilobytesASecondArrives() throws IOException {
    Assumptions.assumeTrue(Epoll.isAvailable(), "needs epoll");
    for (int i = 0; i < 9; i++) {
      put("a" + i, 1_000_000);
    }
    InputStream list = post("/v3/kv/range", "{" + RANGE + "}");

    long bytes = 0;
    for (byte[] chunk = nextChunk(list); chunk.length > 0; chunk = nextChunk(list)) {
      bytes += chunk.length;
      // Like a slow client, this one lets the server get ahead.
      var unused = KVGrpc.newBlockingStub(channel).range(Calls.rangeOf("z").build());
      skippedNanos.addAndGet(TimeUnit.SECONDS.toNanos(chunk.length) / 30_000);
      api.tick();
    }

    assertTrue(bytes > 12_000_000, bytes + " bytes");
  }

  private void put(String key, int bytes) {
    var unused = KVGrpc.newBlockingStub(channel).put(Calls.putOf(key, "v".repeat(bytes)).build());
  }

  private InputStream watch(String options) throws IOException {
    InputStream in = post("/v3/watch", "{\"create_request\":{" + RANGE + options + "}}");
    assertTrue(nextResult(in).has("created"));
    return in;
  }

  /** Returns the body of the response. */
  private InputStream post(String path, String json) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(128 << 10);
    socket.setSoTimeout(60_000);
    socket.connect(server.getListenSockets().get(0));
    socket
        .getOutputStream()
        .write(
            "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(path, json.length(), json)
                .getBytes(StandardCharsets.US_ASCII));
    InputStream in = socket.getInputStream();
    String line = nextLine(in);
    assertEquals("HTTP/1.1 200 OK", line);
    while (!line.isEmpty()) {
      line = nextLine(in);
    }
    return in;
  }

  private static JsonArray nextEvents(InputStream in) throws IOException {
    return nextResult(in).getAsJsonArray("events");
  }

  private static JsonObject nextResult(InputStream in) throws IOException {
    String json = new String(nextChunk(in), StandardCharsets.UTF_8);
    return Objects.requireNonNull(
        JsonParser.parseString(json).getAsJsonObject().getAsJsonObject("result"), json);
  }

  private static byte[] nextChunk(InputStream in) throws IOException {
    byte[] chunk = in.readNBytes(Integer.parseInt(nextLine(in), 16));
    assertEquals("", nextLine(in));
    return chunk;
  }

  private static String nextLine(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\r'; next = in.read()) {
      assertTrue(next >= 0, "the response was cut off");
      line.append((char) next);
    }
    assertEquals('\n', in.read());
    return line.toString();
  }
}
