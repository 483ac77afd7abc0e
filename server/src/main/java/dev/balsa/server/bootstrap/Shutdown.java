package dev.balsa.server.bootstrap;

import dev.balsa.server.config.AuditSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.logging.LogTargets;
import dev.balsa.server.platform.logging.ServerLogging;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Shuts the process down after SIGTERM or SIGINT: closes the server and flushes the log. A second
 * signal ends the process at once, and so does a close that hangs.
 */
public final class Shutdown {

  /** How long a server may take to close before the process ends without it. */
  private static final long CLOSE_TIMEOUT_MILLIS = 10_000;

  /** The same in election timeouts, if that is longer: a handover, and the syncs of a slow disk. */
  private static final int CLOSE_ELECTIONS = 3;

  /** The additional time of a member that hands over its vote. */
  private static final long HANDOVER_MILLIS = 15_000;

  private static final int EXIT_HUNG = 1;
  private static final int EXIT_SECOND_SIGNAL = 130;

  private static final Log LOG = Log.of(Shutdown.class);

  private final Runnable closeServer;
  private final long timeoutMillis;
  private final ServerLogging logging;
  private final ServiceManager manager;
  private final Thread hook = new Thread(this::run, "balsa-shutdown");
  private volatile boolean requested;

  private Shutdown(
      Runnable closeServer, long timeoutMillis, ServerLogging logging, ServiceManager manager) {
    this.closeServer = closeServer;
    this.timeoutMillis = timeoutMillis;
    this.logging = logging;
    this.manager = manager;
  }

  /** Installs a shutdown hook that notifies the service manager and closes the server. */
  public static Shutdown install(
      Runnable closeServer, BalsaConfig config, ServerLogging logging, ServiceManager manager) {
    long timeoutMillis =
        Math.max(CLOSE_TIMEOUT_MILLIS, CLOSE_ELECTIONS * config.electionTimeout().toMillis())
            + (JoinSettings.isOn(config) ? HANDOVER_MILLIS : 0);
    Shutdown shutdown = new Shutdown(closeServer, timeoutMillis, logging, manager);
    try {
      Runtime.getRuntime().addShutdownHook(shutdown.hook);
    } catch (IllegalStateException ending) {
      // A signal came before the hook was installed. Acknowledged writes are on disk.
      LOG.info("received a shutdown signal during startup", "reason", ending);
    }
    return shutdown;
  }

  /** Whether the process was asked to end. */
  public boolean isRequested() {
    return requested;
  }

  /**
   * Blocks until the process ends, and never returns. The thread that started the shutdown also
   * sets the exit code; a second {@code System.exit} would end the process with its own code once
   * the hooks have run.
   */
  public void awaitEnd() {
    new CompletableFuture<Void>().join();
  }

  private void run() {
    requested = true;
    killOnNextSignal();
    LOG.info("closing the server");
    manager.report(ServiceManager.STOPPING);
    Thread closer = new Thread(closeServer, "balsa-close");
    closer.setDaemon(true);
    closer.start();
    try {
      closer.join(timeoutMillis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (closer.isAlive()) {
      logging.fatal("the server did not close in time", "milliseconds", timeoutMillis);
      Runtime.getRuntime().halt(EXIT_HUNG);
    }
    LOG.info("closed the server");
    logging.close();
  }

  /** Ends the process at the next signal, which the JVM would ignore while its hooks run. */
  private static void killOnNextSignal() {
    Runnable halt = () -> Runtime.getRuntime().halt(EXIT_SECOND_SIGNAL);
    onSignal("TERM", halt);
    onSignal("INT", halt);
  }

  /**
   * Keeps SIGHUP from ending a server that writes log files, because rotation scripts send it by
   * convention. The files are reopened without it. Other servers still end with their terminal.
   */
  public static void ignoreHangUpWithLogFiles(BalsaConfig config) {
    if (Stream.concat(config.logOutputs().stream(), Stream.of(config.get(AuditSettings.AUDIT_LOG)))
        .anyMatch(name -> !name.isEmpty() && LogTargets.isFile(name))) {
      onSignal("HUP", () -> LOG.info("received SIGHUP; continuing"));
    }
  }

  /**
   * The class that handles signals is in every JDK, but compilers give a warning that cannot be
   * suppressed, hence the reflection.
   */
  private static void onSignal(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      InvocationHandler run =
          (proxy, method, args) -> {
            action.run();
            return null;
          };
      signal
          .getMethod("handle", signal, handler)
          .invoke(
              null,
              signal.getConstructor(String.class).newInstance(name),
              Proxy.newProxyInstance(handler.getClassLoader(), new Class<?>[] {handler}, run));
    } catch (ReflectiveOperationException | IllegalArgumentException e) {
      LOG.debug("cannot handle a signal", "signal", name, "error", e);
    }
  }
}
