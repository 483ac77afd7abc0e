package dev.balsa.client.recipes;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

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

  static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  JobRecord following(Instant time) {
    return JobRecord.following(time, schedule);
  }

  /** A hash of the due times after a time. */
  String hash(Instant after) {
    long hash = 0;
    Instant time = after;
    for (int i = 0; i < HASHED_TIMES && time != null; i++) {
      time = schedule.next(time);
      hash = 31 * hash + Objects.toString(time).hashCode();
    }
    return Long.toHexString(hash);
  }

  /** Whether a record was computed from another schedule. */
  boolean isForeign(JobRecord record, JobState state) {
    return state
        .text(JobState.Field.SCHEDULE)
        .map(stored -> !stored.equals(hash(record.after())))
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
