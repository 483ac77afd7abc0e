package dev.balsa.tools.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.server.config.HelpText;
import dev.balsa.server.config.Settings;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.tools.balsactl.BalsaCtlRun;
import dev.balsa.tools.balsautl.BalsaUtl;
import io.prometheus.client.Collector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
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
        .filter(flag -> FlagDefaults.isListed(flag.toString()))
        .forEach(flag -> assertTrue(page.matches("(?s).*\n\\| `" + flag + "[ `].*"), flag::name));
    assertCurrent(Page.MANUAL.resolve("flags.md"), page);
  }

  @Test
  void theMetricsPageOfAServerExplainsEveryMetricThatItDefines(@TempDir Path store)
      throws IOException {
    List<String> explained;
    try (RocksBackend backend = RocksBackend.open(store)) {
      Metrics metrics = new Metrics();
      metrics.rocks.from(backend::statistics);
      explained =
          Collections.list(metrics.registry().metricFamilySamples()).stream()
              .filter(family -> !family.help.isBlank())
              // The library strips this suffix from the names of counters.
              .map(family -> family.name + (family.type == Collector.Type.COUNTER ? "_total" : ""))
              .toList();
    }
    try (Stream<Path> files = Files.walk(Page.ROOT.resolve("server/src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        List<String> missing =
            METRIC_NAME
                .matcher(Files.readString(file))
                .results()
                .map(name -> name.group(1))
                .filter(name -> explained.stream().noneMatch(each -> each.startsWith(name)))
                .toList();
        assertEquals(List.of(), missing, "the class Metrics does not register these of " + file);
      }
    }
  }

  /** {@code RequestCoverageTest} in jepsen-tests reads this list. */
  @Test
  void theListOfCommandsIsThatOfTheTools() throws IOException {
    assertCurrent(Path.of("src/test/resources/commands.txt"), References.commands());
  }

  @Test
  void thePageOnToolsNamesEveryCommandThatEtcdLacks() {
    String page = Page.read(Page.MANUAL.resolve("tools.md")).text();
    Stream.concat(BalsaCtlRun.ownCommands().stream(), BalsaUtl.OWN.stream())
        .forEach(command -> assertTrue(page.contains(command + "`"), command));
  }

  private static void assertCurrent(Path file, String generated) throws IOException {
    if (Boolean.getBoolean("references.update")) {
      Files.writeString(file, generated);
    }
    assertTrue(
        generated.equals(Page.read(file).text()),
        file + " is out of date: run this test with -Dreferences.update=true");
  }
}
