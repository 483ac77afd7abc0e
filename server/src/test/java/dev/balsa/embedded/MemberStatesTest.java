package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Members fail when the heap is full, and the application has to learn of it all the same. */
@Timeout(60)
class MemberStatesTest {

  private final Logger logger = Logger.getLogger("dev.balsa.embedded");
  private final MemberGroup group = new PlanDraft().assemble();
  private final MemberStates states = group.states();
  private final EmbeddedMember member = group.members().get(0);
  private final BlockingQueue<EmbeddedState> announced = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    logger.setFilter(null);
    group.close();
  }

  @Test
  void aChangeThatRanOutOfMemoryIsAnnouncedWhenItIsRepeated() throws Exception {
    states.listen(change -> announced.add(change.state()));
    AtomicBoolean full = new AtomicBoolean(true);
    states.addClient(
        () -> {
          if (full.getAndSet(false)) {
            throw new OutOfMemoryError("thrown by the test");
          }
        });
    Throwable cause = new IllegalStateException("the member's failure");

    assertThrows(OutOfMemoryError.class, () -> member.lifecycle().failed(cause));
    member.lifecycle().failed(cause);
    states.set(new StateChange(member, EmbeddedState.RUNNING, Optional.empty()));

    assertEquals(
        List.of(EmbeddedState.STARTING, EmbeddedState.FAILED),
        List.of(announced.take(), announced.take()));
    assertEquals(EmbeddedState.RUNNING, announced.take());
  }

  @Test
  void deliveryGoesOnAfterItsThreadHasRunOutOfMemory() throws Exception {
    CompletableFuture<Thread> dying = new CompletableFuture<>();
    logger.setFilter(
        entry -> {
          Thread.currentThread().setUncaughtExceptionHandler((thread, expected) -> {});
          dying.complete(Thread.currentThread());
          throw new OutOfMemoryError("thrown by the test");
        });
    states.listen(
        change -> {
          if (!dying.isDone()) {
            throw new OutOfMemoryError("thrown by the test");
          }
          announced.add(change.state());
        });
    dying.get().join();

    states.set(new StateChange(member, EmbeddedState.RUNNING, Optional.empty()));

    assertEquals(EmbeddedState.RUNNING, announced.take());
  }
}
