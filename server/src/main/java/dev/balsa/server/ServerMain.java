package dev.balsa.server;

import dev.balsa.api.NettyDefaults;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.server.bootstrap.AuditLogFactory;
import dev.balsa.server.bootstrap.ClassArchive;
import dev.balsa.server.bootstrap.EtcdStartupLog;
import dev.balsa.server.bootstrap.JoinDefaults;
import dev.balsa.server.bootstrap.LibraryCheck;
import dev.balsa.server.bootstrap.Lifecycle;
import dev.balsa.server.bootstrap.ServiceManager;
import dev.balsa.server.bootstrap.Shutdown;
import dev.balsa.server.bootstrap.StartupBanner;
import dev.balsa.server.bootstrap.Versions;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.HelpText;
import dev.balsa.server.config.LoggingSettings;
import dev.balsa.server.config.MemorySettings;
import dev.balsa.server.config.RawArguments;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.PeriodicCollection;
import dev.balsa.server.platform.errors.Causes;
import dev.balsa.server.platform.logging.LineFormat;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.logging.LogTargets;
import dev.balsa.server.platform.logging.Rotation;
import dev.balsa.server.platform.logging.ServerLogging;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.security.Security;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The main class of the server process: reads flags, writes the log, and stops on signals.
 *
 * <p>Exit codes: 0 for help and versions, and for a member that was removed from its cluster; 1 for
 * a server that cannot start or continue; 2 for an invalid flag. A signal that stops the server
 * shows in the exit code as usual (143 for SIGTERM).
 */
public final class ServerMain {

  private static final int EXIT_REMOVED = 0;
  private static final int EXIT_FAILED = 1;
  private static final int EXIT_USAGE = 2;
  private static final String SELECTORS = "java.nio.channels.spi.SelectorProvider";
  private static final String NETTY = "io.grpc.netty.shaded.io.netty.";

  private ServerMain() {}

  /** Runs a server until it is told to stop. */
  public static void main(String[] args) {
    ServerLogging.installLogManager();
    shortenDnsCache();
    useEpollSelectors();
    setDefault(NETTY + "leakDetection.level", "disabled"); // takes stack traces; for tests
    NettyDefaults.apply();
    CommandLine commandLine;
    try {
      commandLine = CommandLine.parse(List.of(RawArguments.of(args)), System.getenv());
      if (commandLine.request() == CommandLine.Request.SERVE) {
        var unused = MemorySettings.plan(commandLine.config()); // checks the sizes against the heap
      }
    } catch (ConfigException e) {
      ServerLogging.install("info", StartupBanner.formatWithoutSettings(), stderr())
          .fatal(e.getMessage());
      System.exit(EXIT_USAGE);
      return;
    }
    switch (commandLine.request()) {
      case HELP -> print(HelpText.render());
      case VERSION -> print(Versions.render(commandLine.config().apiVersion()));
      case SERVE -> System.exit(serve(commandLine));
    }
  }

  /**
   * Shortens the JVM's DNS cache, so that members that return under another address are found soon.
   * Without any cache, threads that wait for one name would each repeat the lookup in turn, and
   * with a slow DNS server the queue would outlast every timeout.
   */
  private static void shortenDnsCache() {
    setSecurityProperty("networkaddress.cache.ttl", "1");
    setSecurityProperty("networkaddress.cache.negative.ttl", "0");
  }

  /** The launcher has set it already, because setting it here makes the JDK search every jar. */
  private static void setSecurityProperty(String name, String value) {
    if (!value.equals(Security.getProperty(name))) {
      Security.setProperty(name, value);
    }
  }

  /**
   * Selects the JDK's epoll selector on Linux; otherwise the JDK searches every jar for another
   * provider.
   */
  private static void useEpollSelectors() {
    String own = "sun.nio.ch.EPollSelectorProvider";
    try {
      Class.forName(own, false, null);
    } catch (ClassNotFoundException e) {
      return; // not Linux
    }
    setDefault(SELECTORS, own);
  }

  /** Sets a system property unless the user has set it. */
  private static void setDefault(String property, String value) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, value);
    }
  }

  @SuppressWarnings("try") // the collections only have to run meanwhile
  private static int serve(CommandLine commandLine) {
    try (PeriodicCollection collections = new PeriodicCollection()) {
      return serveWith(commandLine);
    } catch (InvalidPathException e) {
      ServerLogging.install("info", StartupBanner.formatWithoutSettings(), stderr())
          .fatal(
              "the JVM cannot open a file of this name without a UTF-8 locale, and found none: "
                  + e.getInput());
      return EXIT_FAILED;
    }
  }

  private static int serveWith(CommandLine commandLine) {
    BalsaConfig config = commandLine.config();
    ServerPlatform platform = ServerPlatform.ofTheMachine(config);
    LogTargets targets;
    try {
      targets = logTargets(config, platform.environment().clock());
    } catch (IOException e) {
      ServerLogging.install("info", StartupBanner.formatWithoutSettings(), stderr())
          .fatal("cannot write the log: " + Causes.describe(e), "outputs", config.logOutputs());
      return EXIT_FAILED;
    }
    Optional<String> command = StartupBanner.command();
    ServerLogging logging =
        ServerLogging.install(
            config.get(LoggingSettings.LOG_LEVEL),
            StartupBanner.of(config, command).isPresent() ? LineFormat.TERMINAL : formatOf(config),
            targets);
    Shutdown.ignoreHangUpWithLogFiles(config);
    BalsaConfig derived;
    try {
      derived = JoinDefaults.apply(config);
    } catch (IOException | RuntimeException e) {
      return failedStart(e, logging);
    }
    Optional<StartupBanner> banner = StartupBanner.of(derived, command);
    banner.ifPresent(text -> logging.print(text.beginning()));
    if (banner.isEmpty()) {
      EtcdStartupLog.settings(derived);
    }
    Log log = Log.of(ServerMain.class);
    commandLine.warnings().forEach(warning -> log.warn(warning));
    config.notices().forEach(notice -> log.warn(notice));
    EtcdStartupLog.withoutEffect(config);
    BalsaServer server;
    try {
      LibraryCheck.requireProtobuf(); // before anything is written
      CompletableFuture.runAsync(
              RocksBackend::startMergeThreads, platform.environment()::executeLongRead)
          .join();
      server = start(config, platform, logging);
    } catch (IOException | RuntimeException | Error e) {
      return failedStart(e, logging);
    }
    if (banner.isEmpty()) {
      EtcdStartupLog.serving(server.endpoints());
    }
    ServiceManager manager = ServiceManager.of(System.getenv());
    AtomicReference<BalsaServer> running = new AtomicReference<>(server);
    Shutdown shutdown = Shutdown.install(() -> running.get().close(), config, logging, manager);
    manager.report(ServiceManager.READY);
    banner.ifPresent(text -> logging.print(text.ready(server.endpoints())));
    checkClassArchive();
    server.awaitTermination();

    while (running.get().startsOver() && !shutdown.isRequested()) {
      try {
        running.set(start(config, ServerPlatform.ofTheMachine(config), logging));
      } catch (IOException | RuntimeException | Error e) {
        return failedStart(e, logging);
      }
      running.get().awaitTermination();
    }
    if (shutdown.isRequested()) {
      shutdown.awaitEnd();
    } else if (running.get().wasRemoved()) {
      logging.close();
      return EXIT_REMOVED;
    } else {
      logging.fatal(
          "the server stopped after a fatal error: " + Causes.describe(failureOf(running.get())));
    }
    return EXIT_FAILED;
  }

  private static BalsaServer start(BalsaConfig config, ServerPlatform first, ServerLogging logging)
      throws IOException {
    Iterator<ServerPlatform> ready = List.of(first).iterator();
    return Lifecycle.start(
        () -> {
          ServerPlatform platform =
              ready.hasNext() ? ready.next() : ServerPlatform.ofTheMachine(config);
          return BalsaServer.startStandalone(config, platform.withLogLevel(logging));
        },
        new CompletableFuture<>());
  }

  /** Returns null if the server has not failed. */
  private static Throwable failureOf(BalsaServer ended) {
    return ended.failure().toCompletableFuture().getNow(null);
  }

  /** Logs why a start failed, and returns the exit code. */
  private static int failedStart(Throwable cause, ServerLogging logging) {
    if (cause instanceof MemberRemovedException) {
      logging.close(); // logged already; etcd also exits with 0 here
      return EXIT_REMOVED;
    } else if (cause instanceof ConfigException
        || cause instanceof IOException
        || cause instanceof UncheckedIOException) {
      logging.fatal(Causes.describe(cause));
    } else {
      Log.of(ServerMain.class).error("cannot start", cause);
      logging.fatal("cannot start: " + Causes.describe(cause));
    }
    return EXIT_FAILED;
  }

  private static void checkClassArchive() {
    try {
      ClassArchive.logIfUnused();
    } catch (IOException e) {
      Log.of(ServerMain.class).debug("cannot check the class archive", e);
    }
  }

  private static LineFormat formatOf(BalsaConfig config) {
    return config.get(LoggingSettings.LOG_FORMAT).equals("console")
        ? LineFormat.CONSOLE
        : LineFormat.JSON;
  }

  private static LogTargets logTargets(BalsaConfig config, Clock clock) throws IOException {
    Rotation rotation = config.logRotation().map(AuditLogFactory::rotation).orElse(Rotation.NEVER);
    return LogTargets.open(
        config.logOutputs(), rotation, () -> Instant.ofEpochMilli(clock.wallMillis()));
  }

  private static void print(String text) {
    try (OutputStream out = stdout()) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      System.exit(EXIT_FAILED);
    }
  }

  private static OutputStream stdout() {
    return new FileOutputStream(FileDescriptor.out);
  }

  private static WritableByteChannel stderr() {
    return new FileOutputStream(FileDescriptor.err).getChannel();
  }
}
