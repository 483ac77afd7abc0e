package dev.balsa.server.member.tasks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class TaskRunnerTest {
  private final TaskRunner runner = new TaskRunner(0);
  private final List<Long> runs = new ArrayList<>();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private final Queue<Consumer<String>> callbacks = new ArrayDeque<>();
  private long now;

  private void note(TaskRun run) {
    runs.add(run.nowNanos());
  }

  private void tickUntil(long end, boolean leads) {
    for (; now < end; now++) {
      runner.tick(now, leads);
    }
  }

  @Test
  void aTaskRunsAtOnceAndThenOncePerInterval() {
    runner.every(10, this::note);
    tickUntil(25, false);
    assertEquals(List.of(0L, 10L, 20L), runs);
  }

  @Test
  void aTaskThatIsDueRunsAsSoonAsItsConditionsHold() {
    runner.every(10, this::note).onLeader().when(() -> now != 15);
    tickUntil(15, false);
    tickUntil(30, true);
    assertEquals(List.of(16L, 26L), runs);
  }

  @Test
  void neitherAStartNorAnElectionSetsOffATaskThatSkipsMissedRuns() {
    runner.every(10, this::note).onLeader().skippingMissedRuns();
    tickUntil(5, true);
    tickUntil(15, false);
    tickUntil(35, true);
    assertEquals(List.of(20L, 30L), runs);
  }

  @Test
  void aRunLastsUntilAllTheWorkThatItStartedHasEnded() {
    runner.eachTick(
        run -> {
          note(run);
          run.inBackground(background::add, () -> callbacks.add(run.awaiting(answer -> {})));
        });
    tickUntil(3, false);
    background.remove().run();
    tickUntil(6, false);
    callbacks.remove().accept("answer");
    tickUntil(9, false);
    assertEquals(List.of(0L, 6L), runs);
  }

  @Test
  void aCallbackThatThrowsEndsItsRun() {
    runner.eachTick(
        run -> {
          note(run);
          callbacks.add(run.awaiting(Long::parseLong));
        });
    tickUntil(3, false);
    assertThrows(NumberFormatException.class, () -> callbacks.remove().accept("no number"));
    tickUntil(6, false);
    assertEquals(List.of(0L, 3L), runs);
  }

  @Test
  void aFullExecutorEndsTheRun() {
    runner.eachTick(
        run -> {
          note(run);
          run.inBackground(work -> false, () -> runs.add(-1L));
        });
    tickUntil(2, false);
    assertEquals(List.of(0L, 1L), runs);
  }

  @Test
  void aRunCanBringTheNextOneForwardButNotDelayIt() {
    runner.every(
        10,
        run -> {
          note(run);
          run.againWithin(run.nowNanos() == 0 ? 2 : 50);
        });
    tickUntil(15, false);
    assertEquals(List.of(0L, 3L, 13L), runs);
  }

  @Test
  void onlyTheTasksThatAskForItRunBetweenTicks() {
    runner.eachTick(run -> runs.add(-1L));
    runner.every(10, this::note).onLeader().alsoBetweenTicks();
    runner.statusChanged(false);
    runner.statusChanged(true);
    runner.statusChanged(true);
    assertEquals(List.of(0L), runs);
  }
}
