package dev.balsa.server.member.space;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.member.NodeConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When automatic compaction runs, and at which revision; the expected values are etcd's. */
class AutoCompactionTest {

  private static final long SECOND = 1_000_000_000L;
  private static final long MINUTE = 60 * SECOND;
  private static final long HOUR = 60 * MINUTE;

  /** A requested compaction: the time in minutes, and the revision. */
  record Asked(long minute, long revision) {}

  /** One revision a minute; the rule is called every 10 seconds; every compaction succeeds. */
  private static List<Asked> run(CompactionRule rule, long minutes) {
    List<Asked> asked = new ArrayList<>();
    for (long now = 0; now <= minutes * MINUTE; now += 10 * SECOND) {
      long revision = rule.sample(now, 1 + now / MINUTE);
      if (revision > 0) {
        asked.add(new Asked(now / MINUTE, revision));
      }
    }
    return asked;
  }

  private static CompactionRule byAge(Duration retention) {
    return CompactionRule.of(new AutoCompaction.Periodic(retention), 0, ago -> 0);
  }

  @Test
  void byAgeOfAnHourKeepsTheLastHourAndCompactsEveryHour() {
    assertEquals(
        List.of(new Asked(60, 1), new Asked(120, 61), new Asked(180, 121)),
        run(byAge(Duration.ofHours(1)), 200));
  }

  @Test
  void byAgeOfADayStartsAfterADayAndCompactsEveryHour() {
    List<Asked> asked = run(byAge(Duration.ofHours(24)), 26 * 60);
    assertEquals(
        List.of(new Asked(24 * 60, 1), new Asked(25 * 60, 61), new Asked(26 * 60, 121)), asked);
  }

  @Test
  void byAgeOfFiveMinutesCompactsEveryFiveMinutes() {
    assertEquals(
        List.of(new Asked(5, 1), new Asked(10, 6), new Asked(15, 11)),
        run(byAge(Duration.ofMinutes(5)), 15));
  }

  @Test
  void aMemberThatRestartsEveryDayKeepsThreeDaysAllTheSame() {
    Duration retention = Duration.ofDays(3);
    List<Long> kept = new ArrayList<>();
    long compacted = 0;
    for (long day = 0; day < 10; day++) { // a revision a minute
      long start = day * 24 * HOUR;
      long[] now = {0};
      CompactionRule rule =
          CompactionRule.of(
              new AutoCompaction.Periodic(retention),
              0,
              ago -> Math.max(0, 1 + (start + now[0] - ago) / MINUTE));
      for (; now[0] < 24 * HOUR; now[0] += MINUTE) {
        long revision = rule.sample(now[0], 1 + (start + now[0]) / MINUTE);
        if (revision > 0) {
          assertEquals(
              72 * 60, (start + now[0]) / MINUTE + 1 - revision, "never less than asked for");
          compacted = revision;
        }
      }
      kept.add((start / MINUTE + 24 * 60 - compacted) / 60);
    }
    assertEquals(List.of(24L, 48L, 72L, 72L, 72L, 72L, 72L, 72L, 72L, 72L), kept);
  }

  @Test
  void nothingIsAskedForWhileTheRevisionStandsStill() {
    CompactionRule rule = byAge(Duration.ofMinutes(10));
    int asked = 0;
    for (long now = 0; now <= 2 * HOUR; now += MINUTE) {
      long revision = rule.sample(now, 7);
      if (revision > 0) {
        asked++;
      }
    }
    assertEquals(1, asked);
  }

  @Test
  void byCountKeepsThatManyAndLooksEveryFiveMinutes() {
    CompactionRule rule = CompactionRule.of(new AutoCompaction.Revisions(3), 0, ago -> 0);
    assertEquals(List.of(new Asked(5, 3), new Asked(10, 8), new Asked(15, 13)), run(rule, 16));
  }

  @Test
  void byCountAsksForNothingBeforeThereIsMoreThanIsKept() {
    assertEquals(
        List.of(), run(CompactionRule.of(new AutoCompaction.Revisions(100), 0, ago -> 0), 60));
  }

  @Test
  void byDefaultNothingIsForgotten() {
    NodeConfig config = NodeConfig.of(100, 1_000, 50, 20, 1 << 20, 0);
    assertEquals(new AutoCompaction.Off(), config.autoCompaction());
  }
}
