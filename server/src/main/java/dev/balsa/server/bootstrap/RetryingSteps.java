package dev.balsa.server.bootstrap;

import dev.balsa.raft.node.CloseSteps;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the steps of a shutdown as {@link CloseSteps} does, and repeats one that has run out of
 * memory before the next one begins. Otherwise it would leave its threads and files behind. Create
 * it while there is memory.
 */
final class RetryingSteps implements Consumer<Runnable> {

  private final Supplier<List<Runnable>> steps;
  private final BooleanSupplier awaitRoom;
  private boolean begun;

  /** After one wait in vain, the other steps do not wait. */
  private boolean staysFull;

  /**
   * @param steps each must be safe to repeat
   * @param awaitRoom waits for memory, and returns whether there is some
   */
  RetryingSteps(Supplier<List<Runnable>> steps, BooleanSupplier awaitRoom) {
    this.steps = steps;
    this.awaitRoom = awaitRoom;
  }

  void runAll() {
    staysFull = !awaitRoom.getAsBoolean();
    try {
      CloseSteps.forEach(steps.get(), this);
    } catch (OutOfMemoryError full) {
      if (begun || !hasRoomAgain()) {
        throw full;
      }
      CloseSteps.forEach(steps.get(), this);
    }
  }

  @Override
  public void accept(Runnable step) {
    begun = true;
    try {
      step.run();
    } catch (OutOfMemoryError full) {
      if (hasRoomAgain()) {
        step.run();
      }
      throw full;
    }
  }

  private boolean hasRoomAgain() {
    staysFull = staysFull || !awaitRoom.getAsBoolean();
    return !staysFull;
  }
}
