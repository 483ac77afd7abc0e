package dev.balsa.server.platform.env;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class UserEnvironmentTest {

  private static String localeOf(String own) {
    ProcessBuilder command = new ProcessBuilder("true");
    command.environment().put("LC_ALL", "C.UTF-8");
    return UserEnvironment.restore(command, own).environment().get("LC_ALL");
  }

  @Test
  void aCommandOfTheUserGetsNoVariableThatTheLauncherHasAdded() {
    ProcessBuilder command = new ProcessBuilder("true");
    command.environment().clear();
    command.environment().put("BALSA_ADDED_VARIABLES", "LD_PRELOAD");
    command.environment().put("LD_PRELOAD", "libjemalloc.so.2");
    command.environment().put("MALLOC_CONF", "own");
    assertEquals(
        Map.of("MALLOC_CONF", "own"), UserEnvironment.restore(command, null).environment());
  }

  @Test
  void aCommandOfTheUserRunsInTheirLocale() {
    assertEquals("de_DE.ISO-8859-1", localeOf("de_DE.ISO-8859-1"));
    assertEquals(null, localeOf(""));
    assertEquals("C.UTF-8", localeOf(null)); // started without a launcher
  }
}
