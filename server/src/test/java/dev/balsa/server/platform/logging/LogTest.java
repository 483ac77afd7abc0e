package dev.balsa.server.platform.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;

class LogTest {

  @Test
  void anEmbedderSeesMessagesWhereTheApplicationLogs() {
    try (LogTap tap =
        new LogTap(
            LogTest.class.getName(),
            said -> said.getLevel() + " " + new SimpleFormatter().formatMessage(said))) {
      Log log = Log.of(LogTest.class);
      log.info("it's {0} done", "term", 5L);
      log.error("cannot", new IllegalStateException("full"), "file", "x");
      log.debug("not shown");
      assertEquals(
          List.of(
              "INFO it's {0} done term=5",
              "SEVERE cannot file=x error=java.lang.IllegalStateException: full"),
          tap.lines);
    }
  }

  @Test
  void aKeyNeedsAValue() {
    assertThrows(IllegalArgumentException.class, () -> Log.of(LogTest.class).warn("odd", "key"));
  }
}
