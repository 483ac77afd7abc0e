package dev.balsa.spring.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.pages.Examples;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The examples on the page about jobs and partitions compile as printed. */
class JobsPageTest {

  @Test
  void everyExampleCompiles() {
    Examples examples =
        new Examples(
            List.of(
                "dev.balsa.client.*",
                "dev.balsa.client.recipes.*",
                "dev.balsa.spring.scheduling.*",
                "java.io.*",
                "java.time.*",
                "java.util.*"),
            """
            BalsaClient client; dev.balsa.embedded.Faults faults; void assertTrue(boolean is) {}
            void deliverUntilInterrupted(Partition partition) {} void report(JobRun run) {}
            void deliverNextMail(Partition partition) {}
            record Delivery() {} void send(Delivery delivery) {}
            """);
    Path client = Examples.root().resolve("client");
    for (String section : List.of("Jobs in Spring", "Testing")) {
      examples.addBlocks(client.resolve("jobs-and-partitions.md"), section);
    }
    examples.addJavadocBelow(
        client.resolve("spring-boot-starter/src/main/java/dev/balsa/spring/scheduling"));
    assertEquals(6, examples.size());
    assertEquals("", examples.mistakes());
  }
}
