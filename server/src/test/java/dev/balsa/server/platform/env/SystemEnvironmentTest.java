package dev.balsa.server.platform.env;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.wal.disk.FileDisk;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SystemEnvironmentTest {

  private static final long TIMEOUT_SECONDS = 60;

  private final CountDownLatch release = new CountDownLatch(1);

  private void untilReleased() {
    try {
      assertTrue(release.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void clientLoadAndOtherMaintenanceDoNotBlockFlushing() throws Exception {
    CountDownLatch flushed = new CountDownLatch(1);
    try (SystemEnvironment environment = new SystemEnvironment("test")) {
      while (environment.execute(this::untilReleased)) {
        assertTrue(release.getCount() > 0);
      }
      int merges = 0;
      while (environment.maintain(BackgroundTask.MERGING, this::untilReleased)) {
        merges++;
      }
      assertTrue(
          merges >= SystemEnvironment.MAX_WAITING_MAINTENANCE, "they have places of their own");
      assertTrue(environment.maintain(BackgroundTask.SAVING, this::untilReleased));
      assertTrue(environment.maintain(BackgroundTask.FLUSHING, flushed::countDown));
      boolean inTime = flushed.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      assertFalse(environment.execute(() -> {}), "the crowd is still there");
      release.countDown();
      assertTrue(inTime);
    }
  }

  @Test
  void longReadsGiveWayToEverythingElse() throws Exception {
    CompletableFuture<Integer> read = new CompletableFuture<>();
    CompletableFuture<Integer> other = new CompletableFuture<>();
    try (SystemEnvironment environment = new SystemEnvironment("test")) {
      assertTrue(environment.executeLongRead(() -> read.complete(priority())));
      while (environment.executeLongRead(this::untilReleased)) {
        assertTrue(release.getCount() > 0);
      }
      assertTrue(environment.execute(() -> other.complete(priority())));
      assertEquals(Thread.NORM_PRIORITY, other.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      release.countDown();
      assertTrue(read.get(TIMEOUT_SECONDS, TimeUnit.SECONDS) < Thread.NORM_PRIORITY);
    }
  }

  private static int priority() {
    return Thread.currentThread().getPriority();
  }

  /** Linux passes niceness on to new threads, and only root can lower it again. */
  @Test
  void aReaderOfLowPriorityNeitherCreatesOtherThreadsNorPassesItsPriorityOn() throws Exception {
    int usual = Thread.currentThread().getPriority();
    List<Integer> creators = new CopyOnWriteArrayList<>();
    ThreadFactory threads =
        task -> {
          creators.add(Thread.currentThread().getPriority());
          return new Thread(task);
        };
    CompletableFuture<Integer> task = new CompletableFuture<>();
    CompletableFuture<Integer> flush = new CompletableFuture<>();
    try (SystemEnvironment environment =
        new SystemEnvironment("test", SystemEnvironment.SYSTEM_CLOCK, new FileDisk(), threads)) {
      environment.executeLongRead(
          () -> {
            environment.execute(() -> task.complete(Thread.currentThread().getPriority()));
            environment.maintain(
                BackgroundTask.FLUSHING,
                () -> flush.complete(Thread.currentThread().getPriority()));
          });
      assertEquals(usual, task.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      assertEquals(usual, flush.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      assertEquals(List.of(usual), creators.stream().distinct().toList());
    }
  }

  @Test
  void aReaderGetsTheErrorOfAThreadThatCouldNotBeStartedForIt() throws Exception {
    OutOfMemoryError error = new OutOfMemoryError("thrown by the test");
    ThreadFactory threads =
        task -> {
          if (Thread.currentThread().getName().startsWith("balsa-starter")) {
            throw error;
          }
          return new Thread(task);
        };
    try (SystemEnvironment environment =
        new SystemEnvironment("test", SystemEnvironment.SYSTEM_CLOCK, new FileDisk(), threads)) {
      FutureTask<Error> read =
          new FutureTask<>(() -> assertThrows(Error.class, () -> environment.execute(() -> {})));
      assertTrue(environment.executeLongRead(read));
      assertEquals(error, read.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }
  }

  @Test
  void aBurstOfTasksWaitsForAThread() {
    CompletableFuture<Void> free = new CompletableFuture<>();
    try (SystemEnvironment busy = new SystemEnvironment("busy")) {
      long taken = IntStream.range(0, 5_000).filter(i -> busy.execute(free::join)).count();
      free.complete(null);

      assertEquals(5_000, taken);
    }
  }
}
