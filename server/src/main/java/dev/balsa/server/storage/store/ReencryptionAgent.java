package dev.balsa.server.storage.store;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.backend.Reencryption;
import dev.balsa.mvcc.backend.Reencryption.Progress;
import dev.balsa.raft.node.Agent;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.logging.Log;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Rewrites the store in small steps after encryption was enabled, re-keyed or disabled. Rests four
 * times as long as it works, so that clients hardly notice it.
 */
public final class ReencryptionAgent implements Agent {

  private static final Log LOG = Log.of(ReencryptionAgent.class);
  private static final int PAUSE_FACTOR = 4;
  private static final long LOG_NANOS = 10_000_000_000L;
  private static final long WAIT_NANOS = 1_000_000_000L;

  /** After an error, such as a full disk. */
  private static final long RETRY_NANOS = 30_000_000_000L;

  private final StoreDirectory directory;
  private final BooleanSupplier mayRewrite;
  private final LongConsumer remaining;
  private final Clock clock;
  private long nextNanos;
  private long logNanos;
  private boolean isDone;

  /**
   * @param mayRewrite see {@link StoreDirectory#hasRoomToRewrite}
   * @param remaining receives how many revisions have not been rewritten; at least 1 until the old
   *     keys are forgotten
   */
  public ReencryptionAgent(
      StoreDirectory directory, BooleanSupplier mayRewrite, LongConsumer remaining, Clock clock) {
    this.directory = directory;
    this.mayRewrite = mayRewrite;
    this.remaining = remaining;
    this.clock = clock;
    this.nextNanos = clock.nanoTime();
    this.logNanos = nextNanos + LOG_NANOS;
  }

  @Override
  public String name() {
    return "reencryption";
  }

  @Override
  public int doWork(long nowNanos) {
    if (isDone || nowNanos - nextNanos < 0) {
      return 0;
    }
    Reencryption work = directory.reencryption().orElseThrow();
    try {
      if (!mayRewrite.getAsBoolean()) {
        nextNanos = nowNanos + WAIT_NANOS;
        report(
            nowNanos,
            "re-encryption is waiting for free disk space or for an outgoing snapshot to finish",
            work);
        return 1;
      }
      Progress progress = work.step();
      isDone = progress == Progress.DONE;
      remaining.accept(isDone ? 0 : Math.max(1, directory.revision() - work.revision()));
      long elapsed = clock.nanoTime() - nowNanos;
      nextNanos =
          nowNanos + elapsed + (progress == Progress.WAITING ? WAIT_NANOS : PAUSE_FACTOR * elapsed);
      if (!isDone) {
        report(
            nowNanos,
            progress == Progress.WAITING
                ? "all records are rewritten; waiting for open reads to finish before deleting the"
                    + " old files"
                : "rewriting the store with the current encryption settings",
            work);
      }
    } catch (MvccException e) {
      isDone = e.kind() == MvccException.Kind.CLOSED || e.kind() == MvccException.Kind.CORRUPT;
      nextNanos = nowNanos + RETRY_NANOS;
      if (e.kind() != MvccException.Kind.CLOSED) {
        LOG.warn("failed to rewrite the store with the current encryption settings", e);
      }
    }
    return 1;
  }

  private void report(long nowNanos, String message, Reencryption work) {
    if (nowNanos - logNanos >= 0) {
      logNanos = nowNanos + LOG_NANOS;
      LOG.info(message, "revision", work.revision(), "of", directory.revision());
    }
  }

  @Override
  public long deadlineNanos() {
    return isDone ? Long.MAX_VALUE : nextNanos;
  }

  @Override
  public void onFailure(Throwable cause) {
    LOG.error("re-encryption stopped after an unexpected error; will resume at next start", cause);
  }

  @Override
  public void onClose() {
    // owns nothing
  }
}
