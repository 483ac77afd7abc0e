package dev.balsa.jepsen.sim;

import java.util.Locale;

/**
 * The trace of a run: a hash that must be the same every time, and lines for debugging.
 *
 * <pre>
 *      event       seconds  who kind      what
 *        417      1.203377  m2  message   append 1->2 term 2 after 8/2 entries 1 commit 8
 *        418      1.203391  m2  node      3
 *        419      1.203391  m2  state     follower term 2 leader 1 commit 8 applied 8 rev 4
 * </pre>
 *
 * <p>Columns are separated by spaces; the last one extends to the end of the line. An event may
 * have several lines.
 */
final class SimTrace {

  private final TraceFilter filter;
  private final Schedule schedule;
  private long events;
  private int lastPlace = -1;
  private long hash = 0x62616c7361L;

  SimTrace(Schedule schedule, TraceFilter filter) {
    this.schedule = schedule;
    this.filter = filter;
  }

  void event(Kind kind, int place) {
    events++;
    lastPlace = place;
    mix(schedule.nowNanos() * 31 + kind.name().hashCode());
    mix(place);
  }

  void mix(long fact) {
    hash = SimRandom.mix(hash * 31 + fact);
  }

  /** Whether lines are printed at all; if not, callers need not build their text. */
  boolean isOn() {
    return filter.covers(events);
  }

  void line(Kind kind, int place, String what) {
    if (isOn() && filter.covers(kind, place)) {
      String who = place < 0 ? "-" : "m" + (place + 1);
      filter
          .out()
          .println(
              String.format(
                  Locale.ROOT,
                  "%10d %13.6f  %-3s %-9s %s",
                  events,
                  schedule.nowNanos() / 1e9,
                  who,
                  kind.column(),
                  what));
    }
  }

  /** Adds a line to the current event. */
  void line(Kind kind, String what) {
    line(kind, lastPlace, what);
  }

  /** Whether the run has reached the last requested event. */
  boolean isOver() {
    return events >= filter.untilEvent();
  }

  /** The place of the current event. */
  int lastPlace() {
    return lastPlace;
  }

  long events() {
    return events;
  }

  long hash() {
    return hash;
  }
}
