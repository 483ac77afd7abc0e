package dev.balsa.server.platform.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.System.Logger.Level;
import java.text.MessageFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A member's repeated warnings are counted in its host's log, not printed. */
class HostLogTest {

  private final List<String> lines = new ArrayList<>();
  private long seconds;
  private final HostLog log = new HostLog(new Recorder(), () -> TimeUnit.SECONDS.toNanos(seconds));

  private void slowRequests(int fromSecond, int toSecond) {
    for (seconds = fromSecond; seconds < toSecond; seconds++) {
      Log.write(log, Level.WARNING, new LogEvent("request stats", null, "at", seconds));
    }
  }

  @Test
  void threeMinutesOfWarningsTakeSixLinesThatAccountForAll() {
    slowRequests(0, 180);
    seconds = 200;
    log.reportCounts();
    assertEquals(
        List.of(
            "request stats at=0",
            "request stats at=1",
            "request stats at=2",
            "59 more in the last minute, the latest: request stats at=61",
            "60 more in the last minute, the latest: request stats at=121",
            "58 more in the last minute, the latest: request stats at=179"),
        lines);

    lines.clear();
    slowRequests(300, 301);
    assertEquals(List.of("request stats at=300"), lines);
  }

  @Test
  void otherWarningsAndAllErrorsAreNotHeldBack() {
    slowRequests(0, 10);
    lines.clear();
    log.log(Level.WARNING, "the disk is slow");
    for (int i = 0; i < 5; i++) {
      Log.write(log, Level.ERROR, new LogEvent("request stats", null));
    }
    assertEquals(6, lines.size());
  }

  private final class Recorder implements System.Logger {
    @Override
    public String getName() {
      return "host";
    }

    @Override
    public boolean isLoggable(Level level) {
      return true;
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
      lines.add(message);
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String format, Object... params) {
      lines.add(MessageFormat.format(format, params));
    }
  }
}
