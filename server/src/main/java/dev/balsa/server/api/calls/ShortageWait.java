package dev.balsa.server.api.calls;

import dev.balsa.server.platform.errors.EtcdError;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Repeats a write for which the member had no room, because etcd's clients do not. Such a write is
 * in no log. The transport counts the request meanwhile.
 */
public final class ShortageWait {
  /** The pauses of a call grow by this step, and take five seconds in all. */
  private static final long PAUSE_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  private static final int MAX_PAUSES = 20;

  private ShortageWait() {}

  /**
   * Runs a step after a pause, unless the call has ended by then.
   *
   * @return false if the error is no shortage, or if the call has waited long enough
   */
  public static boolean repeats(UnaryCall call, EtcdError error, Runnable step) {
    if (error != EtcdError.REQUEST_TOO_MANY_REQUESTS) {
      return false;
    }
    int pauses = call.countPause();
    Supplier<Runnable> open = call.whileOpen(() -> call.continueOnLoop(step));
    return pauses <= MAX_PAUSES
        && call.loop()
            .runLater(
                () -> Optional.ofNullable(open.get()).ifPresent(Runnable::run),
                pauses * PAUSE_STEP_NANOS);
  }
}
