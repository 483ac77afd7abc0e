package dev.balsa.raft;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/**
 * Several members under a network that loses, doubles and reorders, with crashes, slow disks, slow
 * state machines, snapshots and changes of the configuration; safety is checked after every step,
 * then everything heals and progress is demanded.
 *
 * <p>A failure names its seed; {@code -Dbalsa.raft.seed=N} repeats that one schedule and prints its
 * last steps.
 */
class RandomScheduleTest {

  private static final int STEPS = 4000;

  private static final int SHORT_STEPS = 300;
  private static final int SHORT_PER_TRY = Boolean.getBoolean("test.all.variants") ? 200 : 5;

  /** More schedules a try, for a long night. */
  private static final int REPEAT = Integer.getInteger("balsa.raft.repeat", 1);

  @Property(tries = 150, shrinking = ShrinkingMode.OFF)
  void everyScheduleIsSafeAndEventuallyRecovers(@ForAll long seed) {
    Long given = Long.getLong("balsa.raft.seed");
    for (int i = 0; i < REPEAT; i++) {
      RandomSchedule.large(given == null ? seed * REPEAT + i : given).run(STEPS);
    }
  }

  @Example
  void aLeaderThatADelayedVoteElectsAfterALaterTermHasCommittedDoesNoHarm() {
    RandomSchedule.small(-64540243).run(SHORT_STEPS);
  }

  /** Many short schedules, because it is the state at their end that has to recover. */
  @Property(tries = 150, shrinking = ShrinkingMode.OFF)
  void groupsOfOneAndTwoVotersRecoverToo(@ForAll long seed) {
    Long given = Long.getLong("balsa.raft.seed");
    int count = given == null ? SHORT_PER_TRY * REPEAT : 1;
    for (int i = 0; i < count; i++) {
      RandomSchedule.small(given == null ? seed * count + i : given).run(SHORT_STEPS);
    }
  }
}
