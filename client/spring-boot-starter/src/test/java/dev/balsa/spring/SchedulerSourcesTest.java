package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.pages.Examples;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example scheduler and the page on embedding fit this version. */
class SchedulerSourcesTest {

  private static final Path EXAMPLE = Examples.root().resolve("client/examples/scheduler");
  private static final Path PAGE = Examples.root().resolve("server/docs/embedding.md");

  @Test
  void theExampleCompiles(@TempDir Path classes) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
    for (String sources : List.of("src/main/java/example", "spring/src/main/java")) {
      try (Stream<Path> files = Files.walk(EXAMPLE.resolve(sources))) {
        files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(arguments::add);
      }
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int exit =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new));
    assertEquals(0, exit, errors.toString(StandardCharsets.UTF_8));
    assertTrue(Files.exists(classes.resolve("example/spring/SchedulerApplication.class")));
  }

  @Test
  @Tag("extended")
  void theCodeOnThePageCompiles() {
    Examples examples =
        new Examples(
            List.of(
                "dev.balsa.client.*",
                "dev.balsa.client.recipes.*",
                "dev.balsa.embedded.*",
                "java.nio.file.*",
                "java.time.*"),
            "EmbeddedBalsa balsa; BalsaClient client; System.Logger log; String name; String id;"
                + " Duration ttl; LeaderWork.Work work; KeyRange range; Txn txn;"
                + " java.util.function.Function<Stm.Tx, String> function;");
    examples.addColumn(Examples.root().resolve("client/README.md"), "From other libraries", 3);
    examples.addBlocks(PAGE, "Growing to five voters").addBlocks(PAGE, "Logs");
    assertEquals(10, examples.size());
    assertEquals("", examples.mistakes());

    Examples withOwnImports = new Examples(List.of(), "");
    withOwnImports.addBlocks(PAGE, "Start");
    withOwnImports.addBlocks(PAGE, "When the member fails");
    withOwnImports.addBlocks(PAGE, "Metrics");
    assertEquals(3, withOwnImports.size());
    assertEquals("", withOwnImports.mistakes());
  }

  @Test
  @Tag("extended")
  void thePlainJavaOfTheDeploymentPageAndTheRunbookCompiles() {
    Examples examples =
        new Examples(
            List.of("dev.balsa.embedded.*", "java.nio.file.Path", "java.util.concurrent.TimeUnit"),
            "EmbeddedBalsa balsa;");
    examples.addBlocks(PAGE.resolveSibling("deploying.md"), "On one machine");
    examples.addBlocks(PAGE.resolveSibling("deploying.md"), "On Kubernetes");
    examples.addBlocks(PAGE.resolveSibling("deploying.md"), "On three machines");
    assertEquals(4, examples.size());
    assertEquals("", examples.mistakes());
  }

  @Test
  void theExampleDependsOnThisVersion() throws IOException {
    Matcher version =
        Pattern.compile("(?m)^  <version>(.*)<")
            .matcher(Files.readString(Examples.root().resolve("pom.xml")));
    assertTrue(version.find());
    for (String pom : List.of("pom.xml", "spring/pom.xml")) {
      String text = Files.readString(EXAMPLE.resolve(pom));
      assertTrue(text.contains("<balsa.version>" + version.group(1) + "<"), pom);
    }
  }

  @Test
  void theBuildForOnePlatformHasTheServersVersionOfRocksDb() throws IOException {
    Matcher version =
        Pattern.compile("<rocksdb.version>(.*)<")
            .matcher(Files.readString(Examples.root().resolve("pom.xml")));
    assertTrue(version.find());
    for (Path file : List.of(PAGE, EXAMPLE.resolve("pom.xml"))) {
      String text = Files.readString(file).replaceAll("\\s", "");
      assertTrue(
          text.contains("<version>" + version.group(1) + "</version><classifier>"),
          file.toString());
    }
  }
}
