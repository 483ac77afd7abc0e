package dev.balsa.tools.days;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** How the outcome of a workload compares with those of the references. */
enum Verdict {
  SERVED,
  /** It was served, but took over twice the CPU time of the earlier release. */
  SLOWER,
  /** It failed, and no reference shows that it has to. */
  BROKEN,
  /** It failed with every reference, too, so the cause is in the client or in etcd's design. */
  UNSERVED,
  /** A renewal was refused for a token that is no longer valid, as by the earlier release. */
  STALE_TOKEN;

  /** Compilation and garbage collection make two runs of one release differ by up to this much. */
  private static final Duration NOISE = Duration.ofMillis(500);

  static Verdict of(Day day, Outcome tested, Optional<Outcome> earlier, Optional<Outcome> etcd) {
    if (!tested.isServed()) {
      List<Outcome> references = Stream.concat(earlier.stream(), etcd.stream()).toList();
      // A quiet day excuses nothing, or a driver that does not work would pass.
      return day == Day.QUIET
              || references.isEmpty()
              || references.stream().anyMatch(Outcome::isServed)
          ? BROKEN
          : UNSERVED;
    }
    Duration before = earlier.filter(Outcome::isServed).orElse(tested).cpuTime();
    Duration added = tested.cpuTime().minus(before);
    return day == Day.QUIET && added.compareTo(before) > 0 && added.compareTo(NOISE) > 0
        ? SLOWER
        : SERVED;
  }
}
