package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Reply;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Embedded members take the memory that they say. */
@Timeout(300)
class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  @Test
  void membersThatStartTogetherDivideOneBudget() {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .members(2)
            .flag("balsa-memory-budget-bytes", String.valueOf(120 * MIB))
            .start()) {
      for (EmbeddedMember member : balsa.members()) {
        assertEquals(60 * MIB, bytes(member, "budget"));
        assertEquals(30 * MIB, bytes(member, "budget", "share"));
      }
    }
  }

  @Test
  void writesOfTheApplicationBeyondTheAccountSucceedAndLeaveItEmpty() {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .flag("balsa-memory-budget-bytes", String.valueOf(32 * MIB))
            .flag("balsa-heap-share-bytes", String.valueOf(MIB))
            .start()) {
      String value = "v".repeat(500_000);
      Stream.generate(() -> balsa.client().kv().put("a", value))
          .limit(30)
          .toList()
          .forEach(Reply::await);
      assertEquals(30, balsa.client().kv().get("a").await().orElseThrow().version());
      while (bytes(balsa.members().get(0), "used", "work") != 0) {
        assertFalse(Thread.interrupted(), "the account is not empty");
      }
    }
  }

  @Test
  @Tag("extended")
  void aSteadyMemberOfAClusterLeavesItsHostAllBut28Mebibytes(@TempDir Path directory)
      throws Exception {
    List<Integer> ports = FreePorts.choose(3);
    String join = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    Process host =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:MarkSweepDeadRatio=0",
                "-XX:-UseTLAB",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("host.class.path", System.getProperty("java.class.path")),
                SteadyHost.class.getName(),
                directory.resolve("host").toString(),
                join,
                ports.get(0).toString())
            .redirectError(directory.resolve("log").toFile())
            .start();
    var others =
        ports.stream()
            .skip(1)
            .map(
                port ->
                    EmbeddedBalsa.builder()
                        .directory(directory.resolve("m" + port))
                        .join(join)
                        .port(port)
                        .startAsync())
            .toList();
    try {
      String line = host.inputReader(StandardCharsets.UTF_8).readLine();
      assertNotNull(line, Files.readString(directory.resolve("log")));
      System.out.println("live heap: " + line);
      assertTrue(Long.parseLong(line) <= 28 * MIB, line);
    } finally {
      others.forEach(EmbeddedBalsa::close);
      host.destroyForcibly().waitFor();
    }
  }

  private static long bytes(EmbeddedMember member, String... labels) {
    return (long)
        member.monitor().metrics().stream()
            .filter(family -> family.name().equals("balsa_memory_bytes"))
            .flatMap(family -> family.samples().stream())
            .filter(sample -> sample.labels().values().containsAll(List.of(labels)))
            .mapToDouble(MetricFamily.MetricSample::value)
            .sum();
  }
}
