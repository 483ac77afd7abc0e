package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One revision whose previous values are larger than the member's heap. */
@Tag("extended")
@Timeout(900)
class LargeWatchTest {
  private static final Path SERVER =
      Path.of(System.getProperty("live.server", "../server/bin/balsa"));
  private static final int KEYS = 1_000;
  private static final int VALUE_BYTES = 100_000;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void watchersOfPreviousValuesGetAllOfThemFromASmallHeap(boolean embedded, @TempDir Path directory)
      throws Exception {
    Path program = embedded ? EmbeddingHost.launcherIn(directory) : SERVER;
    try (ServerProcess server =
        new ServerProcess(
            program, directory.resolve("data"), Map.of("BALSA_JAVA_OPTS", "-Xmx96m"))) {
      server.start();
      String url = Ports.url(server.clientPort());
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort())
              .usePlaintext()
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .build();
      try (BalsaClient client =
          BalsaClient.builder()
              .endpoints(url)
              .requestTimeout(Duration.ofMinutes(1))
              .silenceLimit(Duration.ofMinutes(1))
              .build()) {
        for (int i = 0; i < KEYS; i++) {
          client.kv().put("d/" + i, "v".repeat(VALUE_BYTES)).await();
        }
        List<Receiver> watchers =
            new ArrayList<>(List.of(watch(channel, 0, true), watch(channel, 0, false)));
        long revision = client.kv().delete(Delete.prefix("d/")).await().revision();
        watchers.add(watch(channel, revision, true));
        watchers.add(watch(channel, revision, false));
        for (Receiver watcher : watchers) {
          assertEquals(KEYS, watcher.previousValues.get(), server::log);
        }
        assertTrue(charactersOfGatewayWatch(url, revision) > KEYS * (VALUE_BYTES * 4L / 3));
        assertTrue(server.isAlive(), server::log);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  /** The length of the line that follows the one about the watcher's creation. */
  private static long charactersOfGatewayWatch(String url, long revision) throws Exception {
    String create =
        "{\"create_request\":{\"key\":\"ZC8=\",\"range_end\":\"ZDA=\",\"prev_kv\":true,\"start_revision\":"
            + revision
            + "}}";
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/v3/watch"))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString(create))
            .build();
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(
                HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.ofInputStream())
                    .body(),
                StandardCharsets.UTF_8))) {
      assertTrue(lines.readLine().contains("created"));
      char[] part = new char[1 << 16];
      long characters = 0;
      int read;
      do {
        read = lines.read(part);
        assertTrue(read > 0, "the response has ended");
        characters += read;
      } while (part[read - 1] != '\n');
      return characters;
    }
  }

  private static Receiver watch(ManagedChannel channel, long revision, boolean fragments)
      throws InterruptedException {
    Receiver receiver = new Receiver(fragments);
    WatchGrpc.newStub(channel)
        .watch(receiver)
        .onNext(
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("d/"))
                        .setRangeEnd(ByteString.copyFromUtf8("d0"))
                        .setPrevKv(true)
                        .setFragment(fragments)
                        .setStartRevision(revision))
                .build());
    receiver.created.await();
    return receiver;
  }

  /** Counts the complete previous values of the first revision. */
  private static final class Receiver implements StreamObserver<WatchResponse> {
    final CountDownLatch created = new CountDownLatch(1);
    final CompletableFuture<Integer> previousValues = new CompletableFuture<>();
    private final boolean fragments;
    private int count;

    Receiver(boolean fragments) {
      this.fragments = fragments;
    }

    @Override
    public void onNext(WatchResponse response) {
      created.countDown();
      assertTrue(fragments ? response.getSerializedSize() < 2 << 20 : !response.getFragment());
      for (Event event : response.getEventsList()) {
        count += event.getPrevKv().getValue().size() == VALUE_BYTES ? 1 : 0;
      }
      if (!response.getCreated() && !response.getFragment()) {
        previousValues.complete(count);
      }
    }

    @Override
    public void onError(Throwable error) {
      created.countDown();
      previousValues.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {
      onError(new IllegalStateException("the stream has ended"));
    }
  }
}
