package dev.balsa.programs;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * How tests wait for what no future or latch announces. It polls on the calling thread, with pauses
 * that leave the processor to what the test waits for. The deadline only ends a test that has
 * failed, so it is long enough for a very busy machine.
 *
 * <pre>{@code
 * Eventually.until("the lock is lost", () -> !lock.isHeld());
 * Eventually.equal(3, () -> members().size());
 * List<String> lines = Eventually.value("two lines", log::lines, all -> all.size() >= 2);
 * Eventually.passes(() -> assertEquals(List.of("a"), keys()));
 * }</pre>
 *
 * <p>An exception ends the wait, except in {@link #succeeds}. Checked ones are wrapped.
 */
public final class Eventually {
  private static final Duration DEADLINE = Duration.ofMinutes(3);
  private static final long SHORTEST_PAUSE_NANOS = 500_000;
  private static final long USUAL_PAUSE_NANOS = 20_000_000;
  private static final long LONGEST_PAUSE_NANOS = 200_000_000;

  /** Code with assertions. */
  @FunctionalInterface
  public interface Check {
    /** Throws an {@link AssertionError} if it is too early. */
    void run() throws Exception;
  }

  private Eventually() {}

  /** Waits until the condition holds. Prefer the other methods, which can say what they saw. */
  public static void until(String what, Callable<Boolean> condition) {
    value(what, condition, holds -> holds);
  }

  /** Waits until the probe returns this value. */
  public static <T> void equal(T expected, Callable<T> probe) {
    value(String.valueOf(expected), probe, seen -> Objects.equals(expected, seen));
  }

  /** Returns the probe's first text that has these words. */
  public static String contains(String words, Callable<String> probe) {
    return value(words, probe, text -> text.contains(words));
  }

  /** Returns the first value that the probe finds. */
  public static <T> T present(String what, Callable<Optional<T>> probe) {
    return value(what, probe, Optional::isPresent).orElseThrow();
  }

  /** Returns the probe's first value that is accepted. */
  public static <T> T value(String what, Callable<T> probe, Predicate<? super T> accepted) {
    return value(what, DEADLINE, probe, accepted);
  }

  /** Likewise, for what takes minutes even on a quiet machine. */
  public static <T> T value(
      String what, Duration deadline, Callable<T> probe, Predicate<? super T> accepted) {
    long start = System.nanoTime();
    while (true) {
      // Read before the probe, which thus has another chance after a stall of this process.
      long waited = System.nanoTime() - start;
      T seen = call(probe);
      if (accepted.test(seen)) {
        return seen;
      }
      // JUnit's timeouts interrupt the thread.
      if (waited >= deadline.toNanos() || Thread.currentThread().isInterrupted()) {
        long seconds = Duration.ofNanos(waited).toSeconds();
        String message = "waited " + seconds + " s for: " + what + "; last saw: " + seen;
        throw new AssertionError(message, seen instanceof Attempt<?> last ? last.failure() : null);
      }
      long probeNanos = System.nanoTime() - start - waited;
      long pause = Math.max(SHORTEST_PAUSE_NANOS, Math.min(waited / 10, USUAL_PAUSE_NANOS));
      // A costly probe gets a longer pause.
      LockSupport.parkNanos(Math.min(Math.max(pause, probeNanos), LONGEST_PAUSE_NANOS));
    }
  }

  /** Repeats the check until its assertions pass. */
  public static void passes(Check check) {
    succeeds(
        AssertionError.class,
        () -> {
          check.run();
          return true;
        });
  }

  /** Repeats the action as long as it fails in this way, and returns its result. */
  public static <T> T succeeds(Class<? extends Throwable> tolerated, Callable<T> action) {
    Callable<Attempt<T>> probe = () -> attempt(tolerated, action);
    return value("success", probe, attempt -> attempt.failure() == null).result();
  }

  private record Attempt<T>(T result, Throwable failure) {
    @Override
    public String toString() {
      return String.valueOf(failure);
    }
  }

  private static <T> Attempt<T> attempt(Class<? extends Throwable> tolerated, Callable<T> action)
      throws Exception {
    try {
      return new Attempt<>(action.call(), null);
    } catch (Exception | AssertionError e) {
      if (e instanceof InterruptedException || !tolerated.isInstance(e)) {
        throw e;
      }
      return new Attempt<>(null, e);
    }
  }

  private static <T> T call(Callable<T> probe) {
    try {
      return probe.call();
    } catch (RuntimeException e) {
      throw e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting", e);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
