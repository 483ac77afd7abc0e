package dev.balsa.spring.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.pages.Examples;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The examples on the pages about jobs, partitions and queues compile as printed. */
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
            record Delivery() {} String send(Delivery delivery) { return ""; }
            record Order(String id) {} Order order; SharedMap<Order> orders; SharedMap<String> receipts;
            WorkQueue<Delivery> deliveries; Delivery delivery; void assertEquals(long a, long b) {}
            """);
    Path client = Examples.root().resolve("client");
    for (String section : List.of("Jobs in Spring", "Testing")) {
      examples.addBlocks(client.resolve("jobs-and-partitions.md"), section);
    }
    for (String section :
        List.of(
            "Add and run tasks",
            "Transactions",
            "Due times, IDs and groups",
            "Failures",
            "Testing")) {
      examples.addBlocks(client.resolve("queues.md"), section);
    }
    examples.addJavadocBelow(
        client.resolve("spring-boot-starter/src/main/java/dev/balsa/spring/scheduling"));
    assertEquals(13, examples.size());
    assertEquals("", examples.mistakes());
  }
}
