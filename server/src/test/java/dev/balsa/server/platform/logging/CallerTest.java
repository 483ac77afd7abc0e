package dev.balsa.server.platform.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** Each log line names the source line that logged it. */
class CallerTest {

  @Test
  void logsTheCallersFileAndLine() {
    try (LogTap seen =
        new LogTap(CallerTest.class.getName(), said -> LineHandler.lineOf(LineFormat.JSON, said))) {
      Log log = Log.of(CallerTest.class);
      int line = new Throwable().getStackTrace()[0].getLineNumber();
      log.info("one");
      Runnable later = () -> log.warn("two", new IllegalStateException("why"));
      later.run();
      Logger.getLogger(CallerTest.class.getName()).info("a library's own");
      List<String> callers =
          seen.lines.stream()
              .map(each -> each.replaceAll(".*\"caller\":\"([^\"]*)\".*\\R?", "$1"))
              .toList();
      assertEquals(
          List.of(
              "logging/CallerTest.java:" + (line + 1),
              "logging/CallerTest.java:" + (line + 2),
              "logging/CallerTest"),
          callers);
      assertTrue(seen.lines.get(0).contains("\"msg\":\"one\""), seen.lines.get(0));
    }
  }
}
