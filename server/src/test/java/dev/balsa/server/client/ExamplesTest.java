package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The examples that readers are shown do what they say. */
class ExamplesTest extends OnEachServer {

  /** What a reader of the Javadoc looks up first. */
  private static final List<String> MAIN_TYPES =
      List.of(
          "client/src/main/java/dev/balsa/client/BalsaClient",
          "client/src/main/java/dev/balsa/client/Kv",
          "client/src/main/java/dev/balsa/client/Txn",
          "client/src/main/java/dev/balsa/client/Watches",
          "client/src/main/java/dev/balsa/client/Watch",
          "client/src/main/java/dev/balsa/client/Watcher",
          "client/src/main/java/dev/balsa/client/Leases",
          "client/src/main/java/dev/balsa/client/Lease",
          "client/src/main/java/dev/balsa/client/Locks",
          "client/src/main/java/dev/balsa/client/HeldLock",
          "client/src/main/java/dev/balsa/client/Elections",
          "client/src/main/java/dev/balsa/client/Leadership",
          "client/src/main/java/dev/balsa/client/Auth",
          "client/src/main/java/dev/balsa/client/Maintenance",
          "client/src/main/java/dev/balsa/client/RawCalls",
          "client/src/main/java/dev/balsa/client/recipes/KeyRangeCache",
          "client/src/main/java/dev/balsa/client/recipes/Stm",
          "client/src/main/java/dev/balsa/client/discovery/Discovery",
          "client/src/main/java/dev/balsa/client/discovery/RoundRobin",
          "client/src/main/java/dev/balsa/client/discovery/BalsaNameResolverProvider",
          "server/src/main/java/dev/balsa/embedded/EmbeddedBalsa",
          "server/src/main/java/dev/balsa/embedded/Faults",
          "server/src/main/java/dev/balsa/testkit/BalsaTest",
          "server/src/main/java/dev/balsa/testkit/BalsaExtension");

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
  void theJavadocOfEachMainTypeShowsHowItIsUsed() throws Exception {
    for (String type : MAIN_TYPES) {
      String source = Files.readString(root().resolve(type + ".java"), StandardCharsets.UTF_8);
      String javadoc = source.substring(source.indexOf("/**"), source.indexOf("\npublic "));
      assertTrue(javadoc.contains("<pre>{@code\n"), type);
    }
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
