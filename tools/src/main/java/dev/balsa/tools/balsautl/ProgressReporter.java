package dev.balsa.tools.balsautl;

import dev.balsa.server.storage.restore.RestoreProgress;
import dev.balsa.tools.output.Sizes;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Prints the progress of long work to standard error, and nothing for short work. A terminal shows
 * a bar, a file gets a line now and then:
 *
 * <pre>
 *   importing  [#########---------------]  38%  1,146,880 of 3,000,003 revisions, 9 s left
 *   importing: 1,146,880 of 3,000,003 revisions (38%), 9 s left
 * </pre>
 *
 * <p>If the total is unknown, it shows the amount done and the rate. Not thread-safe.
 */
final class ProgressReporter implements RestoreProgress.Step {

  static final String BYTES = RestoreProgress.BYTES;
  static final String SECONDS = "s";

  private static final long FIRST_NANOS = 1_000_000_000L;
  private static final long BAR_INTERVAL_NANOS = 200_000_000L;
  private static final long LINE_INTERVAL_NANOS = 5_000_000_000L;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final int SECONDS_PER_MINUTE = 60;
  private static final int PERCENT = 100;
  private static final int BAR_CELLS = 24;
  private static final int LINE_WIDTH = 100;

  private final PrintWriter err;
  private final boolean terminal;
  private final LongSupplier nanoTime;
  private final String work;
  private final String unit;
  private final long beginNanos;
  private long total;
  private long done;
  private long nextNanos;
  private boolean shown;

  /**
   * @param work the activity, one word
   * @param unit what is counted; {@link #BYTES} are shown in kB, MB and so on; {@link #SECONDS}
   *     have no rate
   * @param total the total amount; 0 if unknown
   */
  ProgressReporter(PrintWriter err, String work, String unit, long total) {
    this(err, Boolean.getBoolean("balsa.terminal.err"), System::nanoTime, work, unit, total);
  }

  ProgressReporter(
      PrintWriter err,
      boolean terminal,
      LongSupplier nanoTime,
      String work,
      String unit,
      long total) {
    this.err = err;
    this.terminal = terminal;
    this.nanoTime = nanoTime;
    this.work = work;
    this.unit = unit;
    this.total = total;
    this.beginNanos = nanoTime.getAsLong();
    this.nextNanos = beginNanos + FIRST_NANOS;
  }

  /** Prints the progress of a restore's steps. */
  static RestoreProgress on(PrintWriter err) {
    return (work, unit, total) -> new ProgressReporter(err, work, unit, total);
  }

  /** Sets the total once it is known, at least roughly; 0 if unknown. */
  ProgressReporter outOf(long estimatedTotal) {
    total = estimatedTotal;
    return this;
  }

  /** Sets the amount done so far. */
  @Override
  public void accept(long doneSoFar) {
    done = doneSoFar;
    long now = nanoTime.getAsLong();
    if (now - nextNanos < 0) {
      return;
    }
    nextNanos = now + (terminal ? BAR_INTERVAL_NANOS : LINE_INTERVAL_NANOS);
    shown = true;
    double seconds = (now - beginNanos) / NANOS_PER_SECOND;
    if (terminal) {
      err.print("\r" + padded(bar() + amount() + estimate(seconds)));
    } else {
      err.println(work + ": " + amount() + share() + estimate(seconds));
    }
    err.flush();
  }

  /**
   * Ends the progress line, after success or failure, so that the next output starts on a new line.
   */
  @Override
  public void close() {
    if (shown && terminal) {
      err.println("\r" + padded(bar() + amount() + took()));
      err.flush();
    }
  }

  private String bar() {
    if (total <= 0) {
      return String.format(Locale.ROOT, "%-13s ", work);
    }
    int full = (int) (Math.min(done, total) * BAR_CELLS / total);
    return String.format(
        Locale.ROOT,
        "%-13s [%s%s] %3d%%  ",
        work,
        "#".repeat(full),
        "-".repeat(BAR_CELLS - full),
        percent());
  }

  private long percent() {
    return Math.min(done, total) * PERCENT / total;
  }

  private String share() {
    return total > 0 ? " (" + percent() + "%)" : "";
  }

  private String amount() {
    if (unit.equals(BYTES)) {
      return Sizes.text(done) + (total > 0 ? " of " + Sizes.text(total) : "");
    }
    return total > 0
        ? String.format(Locale.ROOT, "%,d of %,d %s", done, Math.max(done, total), unit)
        : String.format(Locale.ROOT, "%,d %s", done, unit);
  }

  /** The remaining time at the current rate; if the total is unknown, the rate. */
  private String estimate(double seconds) {
    if (done <= 0 || unit.equals(SECONDS) || (total > 0 && done >= total)) {
      return "";
    }
    if (total > 0) {
      return ", " + duration(seconds * (total - done) / done) + " left";
    }
    double rate = done / Math.max(seconds, 1 / NANOS_PER_SECOND);
    return unit.equals(BYTES)
        ? ", " + Sizes.text((long) rate) + "/s"
        : String.format(Locale.ROOT, ", %,.0f/s", rate);
  }

  private String took() {
    if (unit.equals(SECONDS)) {
      return "";
    }
    return " in " + duration((nanoTime.getAsLong() - beginNanos) / NANOS_PER_SECOND);
  }

  private static String duration(double seconds) {
    long whole = Math.max(1, Math.round(seconds));
    return whole < 2 * SECONDS_PER_MINUTE ? whole + " s" : whole / SECONDS_PER_MINUTE + " min";
  }

  /** Pads the text with spaces to overwrite the previous one. */
  private static String padded(String text) {
    return text.length() >= LINE_WIDTH ? text : text + " ".repeat(LINE_WIDTH - text.length());
  }
}
