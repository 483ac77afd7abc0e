package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.config.CommandLine;
import dev.balsa.server.member.MaintenanceApi;
import dev.balsa.server.platform.logging.LogTap;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A store of 9 MiB, of which 3 MiB are in use. */
class BootstrapDefragTest {

  private int defragmented;

  private final MaintenanceApi replica =
      (MaintenanceApi)
          Proxy.newProxyInstance(
              MaintenanceApi.class.getClassLoader(),
              new Class<?>[] {MaintenanceApi.class},
              (self, method, arguments) ->
                  switch (method.getName()) {
                    case "storeSizeBytes" -> 9L << 20;
                    case "storeSizeInUseBytes" -> 3L << 20;
                    case "defragment" -> defragment(arguments[0]);
                    default -> throw new UnsupportedOperationException(method.getName());
                  });

  @SuppressWarnings("unchecked") // the only parameter
  private Object defragment(Object whenDone) {
    defragmented++;
    ((Consumer<Throwable>) whenDone).accept(null);
    return null;
  }

  private String startedWith(String... flags) {
    try (LogTap tap = new LogTap(BootstrapDefrag.class.getName())) {
      BootstrapDefrag.run(CommandLine.parse(List.of(flags), Map.of()).config(), replica);
      return String.join("\n", tap.lines);
    }
  }

  @Test
  void aStartThatWouldFreeTooLittleSaysSoInEtcdsWords() {
    String said = startedWith("--bootstrap-defrag-threshold-megabytes=7");
    assertTrue(said.startsWith("Skipping defragmentation current-db-size-bytes=9437184 "), said);
    assertEquals(0, defragmented);
  }

  @Test
  void aStartThatFreesEnoughDefragments() {
    String said = startedWith("--bootstrap-defrag-threshold-megabytes=6");
    assertTrue(said.contains("finished defragmenting directory"), said);
    assertEquals(1, defragmented);
  }

  @Test
  void withoutTheFlagNothingHappens() {
    assertEquals("", startedWith());
    assertEquals(0, defragmented);
  }
}
