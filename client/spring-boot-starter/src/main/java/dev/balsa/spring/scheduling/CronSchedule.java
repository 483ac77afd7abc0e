package dev.balsa.spring.scheduling;

import dev.balsa.client.recipes.JobSchedule;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.stream.IntStream;
import org.springframework.scheduling.support.CronExpression;

/**
 * The due times of a cron expression. In a time zone, Spring omits a time of day that daylight
 * saving time skips, and returns a repeated one twice. A nightly job must run once every night, so
 * times of day are computed without the zone. Skipped times are due when the clocks change, one
 * second apart, because a job runs only once for each instant.
 */
final class CronSchedule implements JobSchedule {

  private final CronExpression expression;
  private final ZoneId zone;
  private final boolean everyHour;

  CronSchedule(String cron, ZoneId zone) {
    this.zone = zone;
    expression = CronExpression.parse(cron);
    LocalDateTime sample = expression.next(LocalDateTime.of(2000, 1, 1, 0, 0));
    if (sample == null) {
      throw new IllegalArgumentException("the cron expression \"" + cron + "\" is never due");
    }
    everyHour =
        IntStream.range(0, 24)
            .mapToObj(sample::withHour)
            .allMatch(time -> time.equals(expression.next(time.minusSeconds(1))));
  }

  private CronSchedule(CronSchedule parsed, ZoneId zone) {
    this.zone = zone;
    expression = parsed.expression;
    everyHour = parsed.everyHour;
  }

  /** A job that runs in every hour keeps its intervals when the zone changes. */
  static JobSchedule of(String cron, ZoneId zone) {
    CronSchedule times = new CronSchedule(cron, zone);
    return times.everyHour ? times : JobSchedule.inZone(zone, any -> new CronSchedule(times, any));
  }

  @Override
  public Instant next(Instant after) {
    return everyHour ? nextShown(after) : nextTimeOfDay(after);
  }

  /**
   * Goes from offset to offset, because Spring drops a time where clocks change by half an hour.
   */
  private Instant nextShown(Instant after) {
    Instant from = after.plusNanos(1);
    ZoneOffset offset = zone.getRules().getOffset(from);
    OffsetDateTime next = expression.next(after.atOffset(offset));
    if (next == null) {
      return null;
    }
    ZoneOffsetTransition change = zone.getRules().nextTransition(from);
    return change == null || next.toInstant().isBefore(change.getInstant())
        ? next.toInstant()
        : nextShown(change.getInstant().minusNanos(1));
  }

  private Instant nextTimeOfDay(Instant after) {
    LocalDateTime next = expression.next(LocalDateTime.ofInstant(after, zone));
    while (next != null && !firstReached(next).isAfter(after)) {
      next = expression.next(next);
    }
    Instant regular = next == null ? null : firstReached(next);
    Instant displaced = nextDisplaced(after);
    return displaced != null && (regular == null || displaced.isBefore(regular))
        ? displaced
        : regular;
  }

  /** The next of the seconds that the times up to the end of the last gap need; null if none. */
  private Instant nextDisplaced(Instant after) {
    ZoneOffsetTransition gap =
        zone.getRules().previousTransition(after.plusSeconds(1).truncatedTo(ChronoUnit.SECONDS));
    if (gap == null || !gap.isGap() || after.isAfter(gap.getInstant().plus(gap.getDuration()))) {
      return null;
    }
    long position = Duration.between(gap.getInstant(), after).toSeconds() + 1;
    LocalDateTime time = expression.next(gap.getDateTimeBefore().minusSeconds(1));
    for (long i = 0; time != null && !time.isAfter(gap.getDateTimeAfter()); i++) {
      if (i == position) {
        return gap.getInstant().plusSeconds(position);
      }
      time = expression.next(time);
    }
    return null;
  }

  /** When the clocks of the zone first show this time or a later one. */
  private Instant firstReached(LocalDateTime time) {
    ZoneOffsetTransition change = zone.getRules().getTransition(time);
    return change != null && change.isGap() ? change.getInstant() : time.atZone(zone).toInstant();
  }
}
