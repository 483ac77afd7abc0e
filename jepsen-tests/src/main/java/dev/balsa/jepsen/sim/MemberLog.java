package dev.balsa.jepsen.sim;

import dev.balsa.server.platform.logging.LoggedThread;
import java.util.ResourceBundle;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Receives the log of all members of one run, for the trace and the checks. */
record MemberLog(SimTrace trace, MembershipChecks checks) implements System.Logger {

  /** Runs an action on a thread whose log lines come here, and waits for it. */
  <T> T capture(Supplier<T> action) {
    return CompletableFuture.supplyAsync(action, work -> new LoggedThread(work, this).start())
        .join();
  }

  @Override
  public String getName() {
    return "members";
  }

  @Override
  public boolean isLoggable(Level level) {
    return level.getSeverity() >= Level.INFO.getSeverity();
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... parameters) {
    log(level, bundle, String.valueOf(parameters[0]), (Throwable) null);
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String line, Throwable cause) {
    trace.line(Kind.LOG, line);
    checks.logged(trace.lastPlace(), line);
  }
}
