package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.programs.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Without its timer, a client neither renews leases nor replaces a broken connection. */
class FullHeapTimerTest {

  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  @Test
  void aPeriodicTaskGoesOnAfterItHasThrown() throws InterruptedException {
    Semaphore runs = new Semaphore(0);
    try (ClientTimer timer = new ClientTimer(ClientEnvironment.system())) {
      ClientTimer.Alarm unused =
          timer.every(
              PERIOD_NANOS,
              () -> {
                runs.release();
                throw new OutOfMemoryError("thrown by the test");
              });
      assertTrue(runs.tryAcquire(3, 30, TimeUnit.SECONDS));
    }
  }

  /** It needs a new JVM, in which no error has been handled yet. */
  @Test
  @Tag("extended")
  void theTimerSurvivesTheFirstFullHeapOfItsProcess() throws Exception {
    Path errors = Files.createTempFile("full-heap", ".log");
    Process child =
        ChildJvm.quick("-Xmx8m", "-XX:+UseSerialGC")
            .process(Application.class)
            .redirectError(errors.toFile())
            .start();
    try {
      assertTrue(child.waitFor(1, TimeUnit.MINUTES), "the application hangs");
      assertEquals(0, child.exitValue(), "the timer has stopped, or records are broken");
    } finally {
      child.destroyForcibly();
      System.err.print(Files.readString(errors)); // into the test's log
      Files.delete(errors);
    }
  }

  /** Keeps its heap full for a while, and then waits for the timer. */
  static final class Application {

    private static final int FAILED_ALLOCATIONS = 40;

    private final AtomicInteger runs = new AtomicInteger();
    private final Position first = new Position(1);
    private final Position second = new Position(1);
    private Object[] ballast;

    /** The client compares records only after a failure, as when a stream has broken. */
    private record Position(long revision) {}

    private Application() {}

    public static void main(String[] none) {
      System.exit(new Application().survives() ? 0 : 1);
    }

    private boolean survives() {
      ClientTimer timer = new ClientTimer(ClientEnvironment.system());
      ClientTimer.Alarm unused = timer.every(PERIOD_NANOS, runs::incrementAndGet);
      Semaphore rehearsed = new Semaphore(0);
      unused = timer.after(TimeUnit.SECONDS.toNanos(1), rehearsed::release);
      rehearsed.acquireUninterruptibly();
      boolean started = isRunning();
      fillHeap();
      return started && isRunning() && first.equals(second);
    }

    private boolean isRunning() {
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
      int wanted = runs.get() + 2;
      while (runs.get() < wanted && System.nanoTime() - end < 0) {
        Thread.onSpinWait(); // Eventually would load classes that the timer must do without
      }
      return runs.get() >= wanted;
    }

    private void fillHeap() {
      int size = 1 << 16;
      for (int failures = 0; failures < FAILED_ALLOCATIONS; ) {
        try {
          Object[] next = new Object[size];
          next[0] = ballast;
          ballast = next;
        } catch (OutOfMemoryError full) {
          size = Math.max(1, size / 16);
          failures++;
        }
      }
      while (ballast != null && !canCompare()) { // memory comes back little by little
        ballast = (Object[]) ballast[0];
      }
      ballast = null;
    }

    private boolean canCompare() {
      try {
        return first.equals(second);
      } catch (OutOfMemoryError | InternalError | LinkageError full) {
        return false;
      }
    }
  }
}
