package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import dev.balsa.server.bootstrap.LibraryCheck;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.logging.HostLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The values that an {@link EmbeddedBalsa.Builder} has collected. Not thread-safe. */
final class PlanDraft {

  int size = 1;

  /** The connection to the observed cluster, which may depend on the flags. */
  Optional<Function<Map<String, String>, BalsaClient.Builder>> observed = Optional.empty();

  Optional<Path> directory = Optional.empty();
  Optional<Path> temporaryDirectory = Optional.empty();
  List<Integer> loopbackPorts = List.of();
  boolean anyLoopbackPorts;
  OptionalInt port = OptionalInt.empty();
  OptionalInt clientPort = OptionalInt.empty();
  final Map<String, String> flags = new LinkedHashMap<>();
  Optional<System.Logger> log = Optional.empty();
  Optional<Duration> startTimeout = Optional.empty();
  UnaryOperator<BalsaClient.Builder> login = UnaryOperator.identity();
  boolean breakable;
  boolean tls;
  SettingNames names = SettingNames.BUILDER;

  /** Whether {@link #assemble} may choose free ports, which another process may take first. */
  boolean choosesPorts() {
    return needsLoopbackPorts() || EmbeddedSettings.joins(flags);
  }

  private boolean needsLoopbackPorts() {
    return anyLoopbackPorts || (!InProcessTransport.isUsable() && loopbackPorts.isEmpty());
  }

  /**
   * Checks the values, adds the defaults and creates the members without starting them.
   *
   * @throws IllegalArgumentException if the values contradict each other
   */
  MemberGroup assemble() {
    try {
      return checkAndAssemble();
    } catch (RuntimeException e) {
      throw names.in(e);
    }
  }

  private MemberGroup checkAndAssemble() {
    FlagCheck.ports(anyLoopbackPorts ? List.of() : loopbackPorts, flags);
    if (tls) {
      FlagCheck.secureUrls(flags);
    }
    List<Integer> ports = needsLoopbackPorts() ? FreePorts.choose(size) : loopbackPorts;
    if (!ports.isEmpty() && ports.size() != size) {
      throw new IllegalArgumentException(ports.size() + " ports for " + size + " members");
    }
    if (temporaryDirectory.isPresent() && (directory.isPresent() || observed.isPresent())) {
      throw new IllegalArgumentException(
          observed.isPresent()
              ? "temporaryDirectory() cannot be combined with observerOf(): omit it"
              : "set either directory() or temporaryDirectory(), not both");
    }
    Optional<Path> home = FlagCheck.directory(directory.or(() -> temporaryDirectory), flags);
    boolean joins = EmbeddedSettings.joins(flags);
    checkJoin(joins);
    if (joins && home.isEmpty()) {
      throw new IllegalArgumentException(
          "join() needs a place for the data: set directory(path) for lasting storage, which"
              + " outlasts the instance, or temporaryDirectory(path) for temporary storage, with"
              + " which all data are lost once all instances have stopped");
    }
    boolean remote = joins || observed.isPresent();
    LibraryCheck.require(
        remote
            || !ports.isEmpty()
            || flags.keySet().stream().anyMatch(flag -> flag.startsWith("listen-")),
        remote || home.isPresent(),
        home.orElse(Path.of("")));
    boolean temporary = temporaryDirectory.isPresent();
    System.Logger target = new RewordingLog(log.orElseGet(() -> defaultLog(joins)), names);
    System.Logger logger =
        joins ? new HostLog(target, SystemEnvironment.SYSTEM_CLOCK::nanoTime) : target;
    if (joins && !temporary && !flags.containsKey(JoinSettings.EPHEMERAL.name())) {
      VolumeCheck.warn(home.get(), logger);
    }
    Map<String, String> all =
        joins ? new JoinFlags(flags, port, clientPort).apply(temporary, !ports.isEmpty()) : flags;
    HeapFiles files = HeapFiles.make(home.isPresent() ? Map.of() : flags, home.isEmpty() && remote);
    try {
      return ClusterAssembler.of(
          new EmbeddedSettings(
              size,
              observed.map(connection -> new ObservedCluster(connection.apply(flags))),
              home,
              files,
              ports,
              all,
              logger,
              breakable,
              startTimeout,
              login,
              names));
    } catch (RuntimeException | Error e) {
      files.delete();
      throw e;
    }
  }

  private void checkJoin(boolean joins) {
    if (!joins && (port.isPresent() || clientPort.isPresent())) {
      throw new IllegalArgumentException(
          "port() and clientPort() require join(); without it, listen() opens a client port");
    }
    if (joins && (size > 1 || breakable || observed.isPresent())) {
      throw new IllegalArgumentException(
          "join() starts one member of a cluster, and cannot be combined with members(),"
              + " breakable() or observerOf()");
    }
    if (clientPort.isPresent()
        && (anyLoopbackPorts
            || !loopbackPorts.isEmpty()
            || flags.containsKey(EmbeddedSettings.LISTEN_CLIENT_URLS))) {
      throw new IllegalArgumentException(
          "set only one of clientPort(), listen() and --listen-client-urls");
    }
  }

  /** A cluster that manages itself explains its decisions; injected faults are no news. */
  private System.Logger defaultLog(boolean joins) {
    return new FilteredLog(
        joins
            ? System.Logger.Level.ALL
            : breakable ? System.Logger.Level.ERROR : System.Logger.Level.WARNING);
  }
}
