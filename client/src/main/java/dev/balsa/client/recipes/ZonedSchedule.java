package dev.balsa.client.recipes;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.function.Function;

/** See {@link JobSchedule#inZone}. */
record ZonedSchedule(ZoneId zone, JobSchedule times, Function<ZoneId, JobSchedule> timesIn)
    implements JobSchedule {

  @Override
  public Instant next(Instant after) {
    return times.next(after);
  }

  /** Returns when the local time of a due time in another zone comes here. */
  Instant sameLocalTime(Instant time, ZoneId other) {
    var local = localTime(time, other);
    var change = zone.getRules().getTransition(local);
    return change != null && change.isGap() ? change.getInstant() : local.atZone(zone).toInstant();
  }

  /**
   * A time that daylight saving time skips is due later than the schedule says. It keeps its place
   * in the order, so the same schedule without that change tells which time it is.
   */
  private LocalDateTime localTime(Instant due, ZoneId other) {
    var gap = other.getRules().previousTransition(due.plusNanos(1));
    if (gap == null || !gap.isGap() || due.isAfter(gap.getInstant().plus(gap.getDuration()))) {
      return LocalDateTime.ofInstant(due, other);
    }
    JobSchedule displaced = timesIn.apply(other);
    JobSchedule regular = timesIn.apply(gap.getOffsetBefore());
    Instant time = gap.getInstant().minusNanos(1);
    Instant meant = time;
    while (time != null && meant != null && time.isBefore(due)) {
      time = displaced.next(time);
      meant = regular.next(meant);
    }
    return due.equals(time) && meant != null
        ? LocalDateTime.ofInstant(meant, gap.getOffsetBefore())
        : LocalDateTime.ofInstant(due, other);
  }
}
