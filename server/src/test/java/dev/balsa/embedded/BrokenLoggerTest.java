package dev.balsa.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.env.Environment;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ResourceBundle;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The JVM never loads a class of a logger again whose initialization has met a full heap. */
@Timeout(180)
class BrokenLoggerTest {

  private static final class BrokenLogger implements System.Logger {
    @Override
    public String getName() {
      return "broken";
    }

    @Override
    public boolean isLoggable(Level level) {
      return level == Level.ERROR;
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
      throw new NoClassDefFoundError("thrown by the test");
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String format, Object... params) {
      if (isLoggable(level)) {
        throw new IllegalStateException("thrown by the test");
      }
    }
  }

  private final EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder().log(new BrokenLogger());

  private final PrintStream standardError = System.err;
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  @BeforeEach
  void captureStandardError() {
    System.setErr(new PrintStream(printed, true, UTF_8));
  }

  @AfterEach
  void restoreStandardError() {
    System.setErr(standardError);
  }

  @Test
  void theApplicationLearnsThatAStartHasFailed(@TempDir Path directory) throws Exception {
    Path file = Files.createFile(directory.resolve("file"));
    try (EmbeddedBalsa balsa = builder.directory(file).startAsync()) {
      assertThrows(ExecutionException.class, balsa.ready().toCompletableFuture()::get);
      assertTrue(printed.toString(UTF_8).contains(file + " is a file"));
    }
  }

  @Test
  void aListenerThatThrowsDoesNotSilenceTheOthers() throws Exception {
    try (EmbeddedBalsa balsa = builder.start()) {
      balsa.onStateChange(
          change -> {
            if (change.state() == EmbeddedState.RUNNING) {
              throw new IllegalStateException("thrown by the test");
            }
          });
      assertEquals(EmbeddedState.RUNNING, new StateLog(balsa).next().state());
    }
  }

  @Test
  @Tag("extended")
  @SuppressWarnings("try") // the lock only has to be held
  void aRestartThatFailsIsTriedAgain(@TempDir Path directory) throws Exception {
    try (EmbeddedBalsa balsa = builder.directory(directory).start()) {
      EmbeddedMember member = balsa.member(0);
      StateLog states = new StateLog(balsa);
      Closeable lock;
      synchronized (member.lifecycle()) { // keeps the restart from taking the directory first
        Runnable bug =
            () -> {
              Thread.currentThread().setUncaughtExceptionHandler((thread, expected) -> {});
              throw new OutOfMemoryError("thrown by the test");
            };
        assertTrue(((Environment) member.memberApi().background()).execute(bug));
        states.await(EmbeddedState.FAILED);
        Eventually.until("the member stops", () -> !member.isRunning());
        lock = member.storage().lock();
      }
      try (lock) {
        states.await(EmbeddedState.FAILED);
      }
      assertTrue(states.await(EmbeddedState.RUNNING).cause().isEmpty());
    }
  }
}
