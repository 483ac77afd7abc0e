package dev.balsa.client.recipes;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The times at which a {@link ScheduledJob} is due. */
@FunctionalInterface
public interface JobSchedule {

  /**
   * Returns the first due time that is later than the given time; null if there is none. The result
   * must depend only on the argument, which is often in the past, and not on the clock.
   */
  @Nullable Instant next(Instant after);

  /**
   * Returns a schedule of local times, such as 3:00 each day. If the job's previous leader had
   * another zone, the job goes on with the next local time, and so neither repeats nor omits a day.
   *
   * @param timesIn returns the due times in any zone that it is given
   */
  static JobSchedule inZone(ZoneId zone, Function<ZoneId, JobSchedule> timesIn) {
    return new ZonedSchedule(zone, timesIn.apply(zone), timesIn);
  }

  /**
   * Returns a schedule with a fixed period, counted from midnight UTC of 1 January 1970. So a
   * period of one hour is due at every full hour of UTC.
   *
   * @throws IllegalArgumentException unless the period is a positive number of whole milliseconds
   */
  static JobSchedule every(Duration period) {
    long millis = period.toMillis();
    if (millis <= 0 || !period.equals(Duration.ofMillis(millis))) {
      throw new IllegalArgumentException(
          "the period must be a positive number of whole milliseconds, not "
              + (period.toSeconds() * 1e3 + period.toNanosPart() / 1e6)
              + "ms");
    }
    return after ->
        Instant.ofEpochMilli((Math.floorDiv(after.toEpochMilli(), millis) + 1) * millis);
  }
}
