package dev.balsa.client.recipes;

import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.Waits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Lets one thread wait until others have changed something that it must look at. */
final class Wakeup {

  /** The longest wait before the thread looks at the clocks again. */
  static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private volatile CompletableFuture<Void> signal = new CompletableFuture<>();

  void wake() {
    signal.complete(null);
  }

  void wakeAfter(CompletionStage<?> stage) {
    Recovery.whenDone(stage, (result, failure) -> wake(), thrown -> wake());
  }

  /** Waits for {@link #wake}, at most for this time or a tick. */
  void park(long nanos) {
    try {
      if (Waits.isDoneWithin(signal, Math.min(nanos, TICK_NANOS))) {
        signal = new CompletableFuture<>();
      }
      boolean unused = Thread.interrupted(); // a recipe ends only when it is closed
    } catch (OutOfMemoryError e) {
      Waits.forMemory(TICK_NANOS / 50);
    }
  }
}
