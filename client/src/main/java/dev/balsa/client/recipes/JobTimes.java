package dev.balsa.client.recipes;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Computes a job's records from its schedule on this instance.
 *
 * @param startedAt when the job was started here; a changed schedule has no times before that
 */
record JobTimes(JobSchedule schedule, Instant startedAt) {

  /** Enough to tell a daily schedule from one for weekdays. */
  private static final int HASHED_TIMES = 16;

  /** After this many missed times, the latest one is searched from the other end. */
  private static final int MAX_STEPS = 1_000;

  private static final int WESTERNMOST_SECONDS = -10 * 3600;

  static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  JobRecord following(Instant time) {
    return JobRecord.following(time, schedule);
  }

  /** A hash of the due times after a time. */
  private static String hash(JobSchedule schedule, Instant after) {
    long hash = 0;
    Instant time = after;
    for (int i = 0; i < HASHED_TIMES && time != null; i++) {
      time = schedule.next(time);
      hash = 31 * hash + Objects.toString(time).hashCode();
    }
    return Long.toHexString(hash);
  }

  /** Notes that this schedule has computed the record with this {@code after}. */
  JobState noted(JobState state, Instant after) {
    String hash = hash(schedule, after);
    JobState noted = state.with(JobState.Field.SCHEDULE, hash);
    return schedule instanceof ZonedSchedule zoned
        ? noted.with(JobState.Field.ZONE, hash + " " + zoned.zone())
        : noted;
  }

  /**
   * If a foreign record is of the same schedule in another zone, returns when its due time comes in
   * this zone. Without a stored zone, a changed hour looks the same, and is treated alike.
   */
  Optional<Instant> dueInOwnZone(JobRecord record, JobState state) {
    String hash = state.text(JobState.Field.SCHEDULE).orElse("");
    if (!(schedule instanceof ZonedSchedule own)
        || record.due() == null
        || !hash.matches("[0-9a-f]+")) {
      return Optional.empty();
    }
    Set<String> zones =
        state
            .text(JobState.Field.ZONE)
            .filter(stored -> stored.startsWith(hash + " "))
            .map(stored -> Set.of(stored.substring(hash.length() + 1)))
            .orElseGet(ZoneId::getAvailableZoneIds);
    Instant due = record.due();
    return zones.stream()
        .flatMap(id -> knownZone(id, due, zones.size() > 1))
        .filter(zone -> hash.equals(hash(own.timesIn().apply(zone), record.after())))
        .map(zone -> own.sameLocalTime(due, zone))
        .min(
            Comparator.comparing((Instant moved) -> Duration.between(due, moved).abs())
                .thenComparing(Comparator.reverseOrder()));
  }

  /**
   * The times in New Zealand are those of the zones a whole day behind, where servers are rare. So
   * a guess leaves those out.
   */
  private static Stream<ZoneId> knownZone(String id, Instant time, boolean guessed) {
    try {
      ZoneId zone = ZoneId.of(id);
      boolean remote = zone.getRules().getOffset(time).getTotalSeconds() < WESTERNMOST_SECONDS;
      return guessed && remote ? Stream.empty() : Stream.of(zone);
    } catch (DateTimeException ofANewerJdk) {
      return Stream.empty();
    }
  }

  /** Whether a record was computed from another schedule. */
  boolean isForeign(JobRecord record, JobState state) {
    return state
        .text(JobState.Field.SCHEDULE)
        .map(stored -> !stored.equals(hash(schedule, record.after())))
        .orElseGet(() -> !Objects.equals(record.due(), following(record.after()).due()));
  }

  /** The record for when a due time is done. */
  JobRecord next(JobRecord record, boolean foreign) {
    return following(foreign ? later(record.due(), startedAt) : record.due());
  }

  /** The record of the latest time that is due, beginning with one that is. */
  JobRecord latest(JobRecord first, Instant now) {
    JobRecord latest = first;
    for (int steps = 1; ; steps++) {
      JobRecord next = following(latest.due());
      if (!next.isDue(now)) {
        return latest;
      }
      latest = steps % MAX_STEPS == 0 ? recent(next, now) : next;
    }
  }

  /** Looks back from now in doubling steps, because a long outage may have missed millions. */
  private JobRecord recent(JobRecord known, Instant now) {
    for (Duration back = Duration.ofMillis(1);
        now.minus(back).isAfter(known.due());
        back = back.multipliedBy(2)) {
      JobRecord found = following(now.minus(back));
      if (found.isDue(now)) {
        return found;
      }
    }
    return known;
  }
}
