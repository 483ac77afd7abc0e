package dev.balsa.server.platform.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.text.MessageFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A member's repeated warnings are counted in its host's log, not printed. */
class HostLogTest {

  private final List<String> lines = new ArrayList<>();
  private final List<Level> levels = new ArrayList<>();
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
  void slowRequestsAreWarningsOnlyIfTheyRecurForOverAMinute() {
    slowRequests(0, 10);
    seconds = 70;
    log.reportCounts();
    assertEquals(List.of(Level.INFO, Level.INFO, Level.INFO, Level.INFO), levels);

    slowRequests(70, 140);
    assertEquals(List.of(Level.WARNING), levels.subList(4, levels.size()));
  }

  @Test
  void durationsAndAddressesLookAsPeopleWriteThem() {
    Duration took = Duration.ofNanos(3_151_712_989L);
    InetSocketAddress from = new InetSocketAddress(InetAddress.getLoopbackAddress(), 2380);
    Log.write(log, Level.INFO, new LogEvent("slow", null, "took", took, "from", from));
    assertEquals(List.of("slow took=3151.712ms from=127.0.0.1:2380"), lines);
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
      levels.add(level);
      lines.add(MessageFormat.format(format, params));
    }
  }
}
