package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The examples that readers are shown do what they say. */
class ExamplesTest extends OnEachServer {

  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.exists(here.resolve("README.md")) || !Files.exists(here.resolve("client"))) {
      here = here.getParent();
    }
    return here;
  }

  private static String withoutSpace(String code) {
    return code.replaceAll("\\s", "");
  }

  @Test
  void theFirstStepsOfTheClientsPageAreTheTestedOnes() throws IOException {
    String page = Files.readString(root().resolve("client/README.md"));
    String printed =
        Pattern.compile("(?s)```java\n(.*?)```")
            .matcher(page.substring(0, page.indexOf("## Connecting")))
            .results()
            .map(block -> block.group(1).replace("\"http://127.0.0.1:2379\"", "endpoint"))
            .collect(Collectors.joining());
    Path tested =
        root().resolve("server/src/test/java/dev/balsa/server/client/FirstStepsExample.java");
    assertTrue(printed.contains("withLock"), printed);
    assertTrue(withoutSpace(Files.readString(tested)).contains(withoutSpace(printed)), printed);
  }

  @Test
  void theFirstStepsWork() {
    assertEquals(List.of("10", true, true), FirstStepsExample.run(server.endpoint()));
    assertEquals("9", client.kv().get("stock").await().orElseThrow().valueText());
    assertTrue(client.kv().get("sessions/7").await().orElseThrow().lease() != 0);
  }

  @Test
  void aConfigurationIsWatchedInAnEmptyStore() throws Exception {
    List<String> seen = ConfigWatchExample.run(server.endpoint());
    assertEquals(List.of("config/limit=20", "config/limit gone"), seen);
  }

  @Test
  void aLeaderIsElected() throws Exception {
    assertEquals(List.of("a leads", "b leads"), LeaderElectionExample.run(server.endpoint()));
  }

  @Test
  void aServiceIsFound() throws Exception {
    assertEquals("10.0.0.7:8080", ServiceDiscoveryExample.run(server.endpoint()));
  }

  @Test
  void theExampleOfThePackagePageWorks() throws Exception {
    assertEquals(
        List.of("hello", "true", "alive", "-workers/7"), TourExample.run(server.endpoint()));
  }
}
