package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A call that waits has the name of its lock or election in memory many times. */
@Tag("extended")
@Timeout(600)
@EnabledOnOs(OS.LINUX)
class LongLockNamesTest {
  private static final Path SERVER = Path.of("../server/bin/balsa").toAbsolutePath().normalize();
  private static final String NAME = "{\"name\":\"" + "QUFB".repeat(50_000) + "\"}";
  private static final int CALLS = 200;

  /** Only spaces the calls out, so that they are admitted one after another. */
  private static final long PACE_MILLIS = 100;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @ParameterizedTest
  @ValueSource(strings = {"lock/lock", "election/campaign", "election/observe"})
  void manyWaitingCallsWithALongNameLeaveTheMemberRunning(String method, @TempDir Path data)
      throws Exception {
    Map<String, String> heap = Map.of("BALSA_JAVA_OPTS", "-Xmx96m");
    try (ServerProcess server = new ServerProcess(SERVER, data, Ports.free(2), heap, List.of())) {
      server.start();
      assertEquals(200, post(server, "election/campaign", NAME).get());
      for (int i = 0; i < CALLS && server.isAlive(); i++) {
        post(server, method, NAME).completeOnTimeout(0, PACE_MILLIS, TimeUnit.MILLISECONDS).get();
      }
      assertTrue(server.isAlive(), server::log);
      assertEquals(200, post(server, "lock/lock", "{\"name\":\"YQ==\"}").get(), server::log);
      assertFalse(server.log().contains("OutOfMemoryError"), server::log);
    }
  }

  /** The status; 0 if the connection is lost. */
  private CompletableFuture<Integer> post(ServerProcess server, String method, String json) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(Ports.url(server.clientPort()) + "/v3/" + method))
            .POST(HttpRequest.BodyPublishers.ofString(json))
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
        .handle((answer, lost) -> answer == null ? 0 : answer.statusCode());
  }
}
