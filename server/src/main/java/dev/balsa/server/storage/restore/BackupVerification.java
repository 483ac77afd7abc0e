package dev.balsa.server.storage.restore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** Verifies the checksum and the pages of a backup on another thread, while it is imported. */
final class BackupVerification implements AutoCloseable {

  private final CompletableFuture<Void> result;

  /** Not an interrupt, which would close the caller's file. */
  private volatile boolean cancelled;

  /** Whether the import is over, so that this progress is the one to show. */
  private volatile boolean awaited;

  BackupVerification(
      BackupFile backup, boolean withChecksum, RestoreProgress progress, Executor workers) {
    RestoreProgress late = (work, unit, total) -> new LateStep(progress.begin(work, unit, total));
    result = CompletableFuture.runAsync(() -> verify(backup, withChecksum, late), workers);
  }

  private static void verify(BackupFile backup, boolean withChecksum, RestoreProgress progress) {
    try {
      if (withChecksum) {
        backup.verifyChecksum(progress);
      }
      backup.checkPages(progress);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends the import with an unchecked exception if {@link #await} would throw. Never blocks. */
  void failFast() {
    result.getNow(null);
  }

  /**
   * Waits for the result.
   *
   * @throws IOException if the backup is damaged or cannot be read
   */
  void await() throws IOException {
    awaited = true;
    try {
      result.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failure) {
        throw failure.getCause();
      } else if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) e.getCause();
    }
  }

  /** Stops a verification whose result is not needed any more. */
  @Override
  public void close() {
    cancelled = true;
    result.exceptionally(failure -> null).join();
  }

  /** A step that is shown only after the import. */
  private final class LateStep implements RestoreProgress.Step {
    private final RestoreProgress.Step shown;

    LateStep(RestoreProgress.Step shown) {
      this.shown = shown;
    }

    @Override
    public void accept(long done) {
      if (cancelled) {
        throw new CancellationException();
      } else if (awaited) {
        shown.accept(done);
      }
    }

    @Override
    public void close() {
      shown.close();
    }
  }
}
