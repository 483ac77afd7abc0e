package dev.balsa.server.platform.logging;

import java.text.MessageFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps a member from filling the log of the application that hosts it. Of the warnings with the
 * same sentence, the first three are passed on; further ones are counted, and reported once a
 * minute with the latest of them. Thread-safe.
 */
public final class HostLog implements System.Logger {

  private static final int PASSED_ON = 3;
  private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Steps whose outcome has a line of its own. They become debug messages. */
  private static final Set<String> STEPS =
      Set.of("ready to serve other members", "starting pre-vote", "starting election");

  /**
   * What any pause of the host causes. These are information, until they have recurred for longer
   * than a period.
   */
  private static final Set<String> SLOW_REQUESTS =
      Set.of("request stats", "apply request took too long");

  /** The warnings with one sentence, until a period passes without any. */
  private static final class Burst {
    private long firstNanos;
    private boolean lasts;
    private long periodEndNanos;
    private int passedOn;
    private long counted;
    private Object latest;
  }

  private final System.Logger host;
  private final LongSupplier nanoTime;

  // Guarded by this.
  private final Map<String, Burst> bursts = new LinkedHashMap<>();

  /** Creates a log that writes to the application's. */
  public HostLog(System.Logger host, LongSupplier nanoTime) {
    this.host = host;
    this.nanoTime = nanoTime;
  }

  @Override
  public String getName() {
    return host.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return host.isLoggable(level);
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
    if (level != Level.WARNING || admits(message, message)) {
      host.log(level, bundle, message, thrown);
    }
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... params) {
    Object line = lineOf(format, params);
    String sentence = line instanceof LogEvent event ? event.message() : String.valueOf(line);
    if (STEPS.contains(sentence)) {
      if (host.isLoggable(Level.DEBUG)) {
        host.log(Level.DEBUG, bundle, format, params);
      }
    } else if (level != Level.WARNING || admits(sentence, line)) {
      host.log(level == Level.WARNING ? levelOf(sentence) : level, bundle, format, params);
    }
  }

  private synchronized Level levelOf(String sentence) {
    Burst burst = bursts.get(sentence);
    return SLOW_REQUESTS.contains(sentence) && (burst == null || !burst.lasts)
        ? Level.INFO
        : Level.WARNING;
  }

  private static Object lineOf(String format, Object[] params) {
    if (params == null || params.length == 0) {
      return format;
    }
    return format.equals("{0}") ? params[0] : MessageFormat.format(format, params);
  }

  private boolean admits(String sentence, Object line) {
    reportCounts();
    synchronized (this) {
      Burst burst = bursts.computeIfAbsent(sentence, any -> new Burst());
      long now = nanoTime.getAsLong();
      if (burst.passedOn == 0) {
        burst.firstNanos = now;
      }
      burst.lasts = now - burst.firstNanos > PERIOD_NANOS;
      if (burst.passedOn < PASSED_ON) {
        burst.passedOn++;
        burst.periodEndNanos = now + PERIOD_NANOS;
        return true;
      }
      burst.counted++;
      burst.latest = line;
      return false;
    }
  }

  /** Reports the counts that are due. Call it regularly, or the last one waits for a warning. */
  public void reportCounts() {
    dueCounts().forEach((line, level) -> Log.write(host, level, line));
  }

  private synchronized Map<String, Level> dueCounts() {
    long now = nanoTime.getAsLong();
    Map<String, Level> lines = new LinkedHashMap<>();
    for (Iterator<Map.Entry<String, Burst>> all = bursts.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<String, Burst> each = all.next();
      Burst burst = each.getValue();
      if (now - burst.periodEndNanos < 0) {
        continue;
      }
      if (burst.counted == 0) {
        all.remove();
      } else {
        lines.put(
            burst.counted + " more in the last minute, the latest: " + burst.latest,
            levelOf(each.getKey()));
        burst.counted = 0;
        burst.periodEndNanos = now + PERIOD_NANOS;
      }
    }
    return lines;
  }
}
