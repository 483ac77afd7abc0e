package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.pages.Examples;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The examples in the starter's README and Javadoc compile unchanged. */
class StarterPageTest {

  private static final Path STARTER = Examples.root().resolve("client/spring-boot-starter");
  private static final Path ELECTION =
      STARTER.resolve("src/main/java/dev/balsa/spring/LeaderElection.java");

  @Test
  void everyExampleCompiles() {
    Examples examples =
        new Examples(
            List.of(
                "java.time.*",
                "dev.balsa.client.*",
                "dev.balsa.client.discovery.*",
                "org.springframework.context.annotation.*",
                "org.springframework.context.event.*",
                "dev.balsa.spring.*",
                "dev.balsa.spring.test.*",
                "org.springframework.beans.factory.annotation.*",
                "org.springframework.boot.test.context.*",
                "org.springframework.scheduling.annotation.*"),
            "BalsaClient client; Leadership leadership; LeaderElection election;"
                + " ServiceEndpoint here; void sendInvoices() {} record Item(String name) {}");
    examples.addBlocks(STARTER.resolve("README.md"), "A member in every instance");
    examples.addBlocks(STARTER.resolve("README.md"), "One instance leads");
    examples.addBlocks(STARTER.resolve("README.md"), "Tests");
    examples.addBlocks(STARTER.resolve("README.md"), "Records");
    examples.addJavadoc(ELECTION);
    examples.addJavadoc(ELECTION.resolveSibling("JsonMaps.java"));
    assertEquals(6, examples.size());
    assertEquals("", examples.mistakes());
  }
}
