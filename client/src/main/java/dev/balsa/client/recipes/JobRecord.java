package dev.balsa.client.recipes;

import dev.balsa.client.KeyValue;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The progress of a job, stored as {@code after=TIME due=TIME attempts=N}. Instances of all
 * releases share it. Readers ignore further fields, and writers drop them, so everything else is in
 * the {@link JobState}.
 *
 * @param after the time up to which nothing is left to do
 * @param due the next time to run for; null if the schedule has ended
 * @param attempts how many runs for that time have begun
 */
record JobRecord(Instant after, Instant due, int attempts) {

  private static final String NEVER = "never";
  private static final Pattern FORMAT =
      Pattern.compile("after=(\\S+) due=(\\S+) attempts=(\\d{1,9})(\\s.*)?");

  /** The record of a job that has nothing left to do up to a time. */
  static JobRecord following(Instant after, JobSchedule schedule) {
    Instant due = schedule.next(after);
    if (due != null && !due.isAfter(after)) {
      throw new IllegalArgumentException(
          "the schedule must return a time later than " + after + ", not " + due);
    }
    return new JobRecord(after, due, 0);
  }

  static JobRecord parse(KeyValue stored) {
    Matcher fields = FORMAT.matcher(stored.valueText());
    if (!fields.matches()) {
      throw unreadable(stored);
    }
    try {
      return new JobRecord(
          Instant.parse(fields.group(1)),
          fields.group(2).equals(NEVER) ? null : Instant.parse(fields.group(2)),
          Integer.parseInt(fields.group(3)));
    } catch (DateTimeParseException quotesTheValue) {
      throw unreadable(stored);
    }
  }

  private static IllegalStateException unreadable(KeyValue stored) {
    return new IllegalStateException(
        "the key "
            + stored.keyText()
            + " is not the record of a job; delete it to start the schedule anew");
  }

  /** A run that has begun is due even for an instance whose clock is behind. */
  boolean isDue(Instant now) {
    return due != null && (attempts > 0 || !due.isAfter(now));
  }

  JobRecord begun() {
    return new JobRecord(after, due, attempts + 1);
  }

  String dueText() {
    return due == null ? NEVER : due.toString();
  }

  String text() {
    return "after=" + after + " due=" + dueText() + " attempts=" + attempts;
  }
}
