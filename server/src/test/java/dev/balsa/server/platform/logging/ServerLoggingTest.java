package dev.balsa.server.platform.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The log level can be changed while the process runs. */
class ServerLoggingTest {

  private static final String OURS = "dev.balsa.server.platform.logging.ServerLoggingTest";

  private final Logger root = Logger.getLogger("");
  private Handler[] handlers;
  private Level level;

  @BeforeEach
  void remember() {
    handlers = root.getHandlers();
    level = root.getLevel();
  }

  @AfterEach
  void putBack() {
    List.of(root.getHandlers()).forEach(root::removeHandler);
    List.of(handlers).forEach(root::addHandler);
    root.setLevel(level);
  }

  @Test
  void aLevelChangeAppliesToTheNextMessage() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Logger ours = Logger.getLogger(OURS);
    Logger library = Logger.getLogger("io.grpc.Some");
    try (ServerLogging logging =
        ServerLogging.install("info", LineFormat.JSON, Channels.newChannel(out))) {
      ours.fine("one");
      ours.info("two");
      library.info("three");
      logging.set("DEBUG");
      assertEquals("debug", logging.get());
      ours.fine("four");
      library.info("five");
      library.warning("six");
      logging.set("error");
      ours.warning("seven");
      library.warning("eight");
      ours.severe("nine");
      assertThrows(IllegalArgumentException.class, () -> logging.set("loud"));
      assertEquals("error", logging.get());
      logging.set("fatal");
      ours.severe("ten");
      logging.fatal("eleven");
      logging.set("info"); // restores the levels of the libraries' loggers, which outlive this test
    }
    assertEquals(
        List.of("two", "four", "six", "nine", "eleven"),
        out.toString(StandardCharsets.UTF_8)
            .lines()
            .filter(
                line ->
                    line.contains("ServerLoggingTest")
                        || line.contains("grpc/Some")
                        || line.contains("eleven"))
            .map(line -> line.replaceAll(".*\"msg\":\"([a-z]+)\".*", "$1"))
            .toList());
  }
}
