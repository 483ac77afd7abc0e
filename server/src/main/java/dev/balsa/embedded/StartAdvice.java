package dev.balsa.embedded;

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

  private static final long DELAY_SECONDS = 10;

  private static final String ALONE =
      "To run one instance alone, use join(\"127.0.0.1\").voters(1) (Spring Boot:"
          + " balsa.embedded.join=127.0.0.1 and balsa.embedded.voters=1, or @WithBalsa in a test)."
          + " Instances whose directories do not outlast them need temporaryDirectory(). ";

  private static final String TOGETHER =
      "Instances must start in parallel and find each other before they are ready: on Kubernetes,"
          + " set publishNotReadyAddresses: true in the headless Service.";
  private static final String ASYNC =
      " Use startAsync() (balsa.embedded.async=true) to answer probes meanwhile.";

  private StartAdvice() {}

  /** Starts a member that joins, and adds advice to the log and to a start timeout. */
  static void start(EmbeddedSettings settings, EmbeddedMember member, boolean async) {
    CountDownLatch ended = new CountDownLatch(1);
    settings.spawn("start-advice", () -> logUnless(ended, settings.log(), member, async));
    try {
      settings.startAll(List.of(member));
    } catch (UncheckedIOException e) {
      if (String.valueOf(e.getMessage()).contains("within the start timeout")) {
        throw new UncheckedIOException(
            e.getMessage() + ". " + advice(member) + (async ? "" : ASYNC), e.getCause());
      }
      throw e;
    } finally {
      ended.countDown();
    }
  }

  private static void logUnless(
      CountDownLatch ended, System.Logger log, EmbeddedMember member, boolean async) {
    try {
      if (!ended.await(DELAY_SECONDS, TimeUnit.SECONDS)) {
        Log.write(
            log,
            System.Logger.Level.WARNING,
            member.name() + " is not ready yet. " + advice(member) + (async ? "" : ASYNC));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A member that has data cannot run alone. */
  private static String advice(EmbeddedMember member) {
    try {
      return Wal.exists(member.storage().disk(), member.config().walDir())
          ? TOGETHER
          : ALONE + TOGETHER;
    } catch (IOException unreadable) { // the start reports that
      return TOGETHER;
    }
  }
}
