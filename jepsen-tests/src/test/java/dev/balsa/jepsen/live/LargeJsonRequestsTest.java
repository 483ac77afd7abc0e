package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A request takes several times its size while its JSON is parsed. */
@Tag("extended")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class LargeJsonRequestsTest {

  private static final Path SERVER = Path.of("../server/bin/balsa").toAbsolutePath().normalize();
  private static final Map<String, String> SMALL_HEAP_AND_MANY_CORES =
      Map.of("BALSA_JAVA_OPTS", "-Xmx96m -XX:ActiveProcessorCount=16");
  private static final byte[] PUT =
      ("{\"key\":\"YQ==\",\"value\":\"" + "QUFB".repeat(470_000) + "\"}")
          .getBytes(StandardCharsets.US_ASCII);

  @Test
  void manyCoresDoNotParseMoreThanTheHeapHolds(@TempDir Path data) throws Exception {
    try (ServerProcess server =
        new ServerProcess(SERVER, data, Ports.free(2), SMALL_HEAP_AND_MANY_CORES, List.of())) {
      server.start();
      HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
      HttpRequest put =
          HttpRequest.newBuilder(URI.create(Ports.url(server.clientPort()) + "/v3/kv/put"))
              .POST(HttpRequest.BodyPublishers.ofByteArray(PUT))
              .build();
      for (int round = 0; round < 3; round++) {
        List<CompletableFuture<HttpResponse<Void>>> answers =
            Stream.generate(() -> http.sendAsync(put, HttpResponse.BodyHandlers.discarding()))
                .limit(15)
                .toList();
        for (var answer : answers) {
          int status = answer.handle((got, lost) -> got == null ? 0 : got.statusCode()).get();
          assertTrue(status == 200 || status == 429, () -> status + "\n" + server.log());
        }
      }
      assertEquals(200, http.send(put, HttpResponse.BodyHandlers.discarding()).statusCode());
    }
  }
}
