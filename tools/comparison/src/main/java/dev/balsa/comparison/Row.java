package dev.balsa.comparison;

import java.util.Locale;

/** A row of the table. */
enum Row {
  WRITE("one write on a follower, warm, ms"),
  LOCK("lock and unlock on a follower, warm, ms"),
  FIRST("the same in the first minute, ms"),
  HANDOVERS("hand-overs of one lock a second, 8 threads in 3 instances, warm"),
  INCREMENTS("increments a second, the same threads, warm"),
  DISTINCT("locks a second, 60 threads in 3 instances, each with its own name, warm"),
  UPDATE("updates of one record a second, 8 threads in each instance, warm"),
  UPDATE_SHARE("the smallest share of an instance, %"),
  CROWD("the same with 64 threads in each instance"),
  CROWD_SHARE("the smallest share of an instance, %"),
  SPREAD("updates of 1,000 records a second, 8 threads in each instance, warm"),
  CREATE("records created a second, the same threads, warm"),
  STM("with `Stm`: updates of one record a second, the same threads, warm"),
  STM_SPREAD("with `Stm`: of 1,000 records"),
  START("from starting three to a write on each, s"),
  KILL("lock free after `kill -9` of a holder that also led, s");

  private final String title;

  Row(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
