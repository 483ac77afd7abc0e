package dev.balsa.embedded;

import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.wal.Wal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Tells the developer of an application what to do about a member that waits for others. The
 * member's own messages say what it waits for, but know nothing of builders and properties.
 */
final class StartAdvice {

  private StartAdvice() {}

  /** Starts a member that joins, and adds advice to the log and to a start timeout. */
  static void start(ParallelStart starter, EmbeddedMember member, boolean async) {
    CountDownLatch ended = new CountDownLatch(1);
    EmbeddedThreads threads = starter.threads();
    threads.spawn("start-advice", () -> logUnless(ended, threads.log(), member, async));
    try {
      starter.startAll(List.of(member.lifecycle()));
    } catch (UncheckedIOException e) {
      if (StartException.isIn(e, StartException.Kind.TIMED_OUT)) {
        throw new UncheckedIOException(e.getMessage() + ". " + advice(member, async), e.getCause());
      }
      throw e;
    } finally {
      ended.countDown();
    }
  }

  private static void logUnless(
      CountDownLatch ended, System.Logger log, EmbeddedMember member, boolean async) {
    try {
      if (!ended.await(Log.START_PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        Log.write(
            log,
            System.Logger.Level.WARNING,
            member.name() + " is not ready yet. " + advice(member, async));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static String advice(EmbeddedMember member, boolean async) {
    return AdviceText.of(StartAdvice.class.getClassLoader(), System.getenv())
        .forStart(hasData(member), async);
  }

  private static boolean hasData(EmbeddedMember member) {
    try {
      return Wal.exists(member.storage().disk(), member.config().walDir());
    } catch (IOException unreadable) { // the start reports that
      return true;
    }
  }
}
