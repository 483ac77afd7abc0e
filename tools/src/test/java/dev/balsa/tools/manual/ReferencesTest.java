package dev.balsa.tools.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.server.config.HelpText;
import dev.balsa.server.config.Settings;
import dev.balsa.server.platform.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The reference pages say what the code says. With {@code -Dreferences.update=true}, writes them.
 */
class ReferencesTest {

  private static final Pattern METRIC_NAME = Pattern.compile("\"(balsa_[a-z0-9_]+)\"");

  @Test
  void theFlagsAreThoseOfTheHelp() throws IOException {
    String page = References.flags(HelpText.render());
    Settings.groups().stream()
        .flatMap(group -> group.settings().stream())
        .forEach(flag -> assertTrue(page.matches("(?s).*\n\\| `" + flag + "[ `].*"), flag::name));
    assertCurrent("flags.md", page);
  }

  @Test
  void theMetricsAreAllThatTheServerDefines(@TempDir Path store) throws IOException {
    String page;
    try (RocksBackend backend = RocksBackend.open(store)) {
      Metrics metrics = new Metrics();
      metrics.rocks.from(backend::statistics);
      page = References.metrics(metrics.registry());
    }
    try (Stream<Path> files = Files.walk(Page.ROOT.resolve("server/src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        List<String> missing =
            METRIC_NAME
                .matcher(Files.readString(file))
                .results()
                .map(name -> name.group(1))
                .filter(name -> !page.contains("`" + name))
                .toList();
        assertEquals(List.of(), missing, "the class Metrics does not register these of " + file);
      }
    }
    assertCurrent("metrics.md", page);
  }

  @Test
  void theCommandsAreThoseOfTheTools() throws IOException {
    assertCurrent("commands.md", References.commands());
  }

  @Test
  void theFilesAreThoseOfADataDirectory() throws IOException {
    assertCurrent("files.md", References.files());
  }

  private static void assertCurrent(String name, String generated) throws IOException {
    Path file = Page.MANUAL.resolve(name);
    if (Boolean.getBoolean("references.update")) {
      Files.writeString(file, generated);
    }
    assertTrue(
        generated.equals(Page.read(file).text()),
        name + " is out of date: run this test with -Dreferences.update=true");
  }
}
