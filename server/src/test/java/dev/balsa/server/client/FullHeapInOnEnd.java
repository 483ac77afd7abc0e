package dev.balsa.server.client;

import dev.balsa.client.env.SystemEnvironment;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;

/** An environment that once has no memory for a timer that a watch's listener sets at its end. */
final class FullHeapInOnEnd extends SystemEnvironment {

  final AtomicBoolean full = new AtomicBoolean(true);

  @Override
  public Scheduler newScheduler() {
    Scheduler real = super.newScheduler();
    return new Scheduler() {
      @Override
      public Runnable after(long nanos, Runnable task) {
        boolean inOnEnd =
            Arrays.stream(new Throwable().getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("onEnd"));
        if (inOnEnd && full.getAndSet(false)) {
          throw new OutOfMemoryError("thrown by the test");
        }
        return real.after(nanos, task);
      }

      @Override
      public void close() {
        real.close();
      }
    };
  }
}
