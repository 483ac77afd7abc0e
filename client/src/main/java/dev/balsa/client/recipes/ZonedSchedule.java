package dev.balsa.client.recipes;

import java.time.Instant;
import java.time.ZoneId;
import java.util.function.Function;

/** See {@link JobSchedule#inZone}. */
record ZonedSchedule(ZoneId zone, JobSchedule times, Function<ZoneId, JobSchedule> timesIn)
    implements JobSchedule {

  @Override
  public Instant next(Instant after) {
    return times.next(after);
  }

  /** Returns when the clocks here show what those of another zone show at a time. */
  Instant sameLocalTime(Instant time, ZoneId other) {
    var local = time.atZone(other).toLocalDateTime();
    var change = zone.getRules().getTransition(local);
    return change != null && change.isGap() ? change.getInstant() : local.atZone(zone).toInstant();
  }
}
