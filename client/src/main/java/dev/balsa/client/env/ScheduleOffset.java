package dev.balsa.client.env;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How far a test has advanced the time by which jobs are due and keys expire. The client's renewals
 * and timeouts do not follow it. Thread-safe.
 */
public final class ScheduleOffset {

  private final AtomicLong millis = new AtomicLong();
  private final Set<Follower> followers = ConcurrentHashMap.newKeySet();

  /** The jobs of a client, or a worker of a queue. */
  public interface Follower {

    /** Completes when no run is left to do for the times up to now. */
    CompletableFuture<?> catchUp();

    /** Completes when no work is under way that the next advance would cut short. */
    default CompletableFuture<?> settle() {
      return CompletableFuture.completedFuture(null);
    }
  }

  /** Returns the offset in an environment; 0 outside tests. */
  public static long millisIn(ClientEnvironment environment) {
    return environment.scheduleOffset().map(offset -> offset.millis.get()).orElse(0L);
  }

  /** Returns the operating system's environment with this offset and a test's control. */
  public ClientEnvironment environment(TestControl control) {
    return new SystemEnvironment() {
      @Override
      public Optional<TestControl> testControl() {
        return Optional.of(control);
      }

      @Override
      public Optional<ScheduleOffset> scheduleOffset() {
        return Optional.of(ScheduleOffset.this);
      }
    };
  }

  /** Adds a follower, which {@link #advance} then waits for. */
  public void add(Follower follower) {
    followers.add(follower);
  }

  /** Removes a follower. */
  public void remove(Follower follower) {
    followers.remove(follower);
  }

  /** Completes when all followers have settled. */
  public CompletableFuture<Void> settle() {
    return CompletableFuture.allOf(
        followers.stream().map(Follower::settle).toArray(CompletableFuture<?>[]::new));
  }

  /** Advances the time. The result completes when all followers have caught up. */
  public CompletableFuture<Void> advance(Duration by) {
    millis.addAndGet(by.toMillis());
    return CompletableFuture.allOf(
        followers.stream().map(Follower::catchUp).toArray(CompletableFuture<?>[]::new));
  }
}
