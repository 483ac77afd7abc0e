package dev.balsa.server.api.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Attributes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Which thread runs a step that another thread has submitted. */
class ReplyLoopTest {
  private final List<String> done = new ArrayList<>();
  private final List<Runnable> handedOver = new ArrayList<>();
  private final ReplyLoop.Scheduler alarm =
      (step, afterNanos) -> {
        done.add("set to " + afterNanos);
        handedOver.add(step);
      };

  private static void ended() {
    throw new RejectedExecutionException("ended");
  }

  @Test
  void aTaskFromAnotherThreadRunsOnTheEventLoop() {
    ReplyLoop loop = new ReplyLoop(handedOver::add, () -> false, alarm);
    loop.run(() -> done.add("answered"));
    assertEquals(List.of(), done);
    handedOver.forEach(Runnable::run);
    assertEquals(List.of("answered"), done);
  }

  @Test
  void aTaskOnTheEventLoopRunsImmediately() {
    new ReplyLoop(handedOver::add, () -> true, alarm).run(() -> done.add("answered"));
    assertEquals(List.of("answered"), done);
    assertEquals(List.of(), handedOver);
  }

  @Test
  void aTaskRunsInlineAfterTheEventLoopHasStopped() {
    ReplyLoop ended = new ReplyLoop(step -> ended(), () -> false, (step, after) -> ended());
    assertFalse(ended.runLater(() -> done.add("late"), 5));
    ended.run(() -> done.add("ended"));
    assertEquals(List.of("ended"), done);
  }

  @Test
  void aTransportWithoutAnEventLoopRespondsInline() {
    ReplyLoop.of(Attributes.EMPTY).run(() -> done.add("answered"));
    assertEquals(List.of("answered"), done);
  }

  @Test
  void consensusIsWokenWhenTheLoopHasReadAllRequestsOfItsTurn() {
    new ReplyLoop(handedOver::add, () -> true, alarm).runAfterReading(() -> done.add("woken"));
    assertEquals(List.of(), done);
    handedOver.forEach(Runnable::run);
    assertEquals(List.of("woken"), done);
  }

  @Test
  void consensusIsWokenAtOnceFromOtherThreadsAndAfterTheLoopHasEnded() {
    new ReplyLoop(handedOver::add, () -> false, alarm).runAfterReading(() -> done.add("other"));
    new ReplyLoop(step -> ended(), () -> true, alarm).runAfterReading(() -> done.add("ended"));
    assertEquals(List.of("other", "ended"), done);
  }

  @Test
  void aScheduledTaskWaitsForItsDelay() {
    ReplyLoop loop = new ReplyLoop(Runnable::run, () -> true, alarm);
    assertTrue(loop.runLater(() -> done.add("late"), 5));
    assertEquals(List.of("set to 5"), done);
    handedOver.forEach(Runnable::run);
    assertEquals(List.of("set to 5", "late"), done);
  }

  @Test
  void aTransportWithoutAnEventLoopCannotSchedule() {
    assertFalse(ReplyLoop.of(Attributes.EMPTY).runLater(() -> done.add("late"), 5));
    assertEquals(List.of(), done);
  }
}
