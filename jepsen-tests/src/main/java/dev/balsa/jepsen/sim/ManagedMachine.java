package dev.balsa.jepsen.sim;

import dev.balsa.mvcc.MvccException;
import dev.balsa.server.bootstrap.Lifecycle;
import dev.balsa.server.cluster.join.Backups;
import dev.balsa.server.cluster.join.Identity;
import dev.balsa.server.cluster.join.JoinConfig;
import dev.balsa.server.cluster.join.JoinSecret;
import dev.balsa.server.cluster.join.Joiner;
import dev.balsa.server.cluster.join.RestartRequiredException;
import dev.balsa.server.member.MaintenanceConfig;
import dev.balsa.server.member.MemberConfig;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.member.NodeConfig;
import dev.balsa.server.member.OriginCheck;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.membership.AutopilotConfig;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartPolicy;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A machine whose process runs with {@code --balsa-join}: it drives the server's {@link Lifecycle}
 * in simulated time.
 */
final class ManagedMachine extends Machine implements Lifecycle.Driver {

  private static final Path DATA = Path.of("/data");
  private static final long MILLI = 1_000_000L;
  private static final long DRAIN_NANOS = 200 * MILLI;
  private static final long PATROL_NANOS = 500 * MILLI;

  /** The number of patrols after which a waiting process must have said what it waits for. */
  private static final int SILENT_PATROLS = 10;

  final PeerRoutes routes = new PeerRoutes();
  final boolean ephemeral;
  private final String zone;
  private final SimRandom delays;
  private String url;

  /** The IDs in the log on this disk, once a member has run with it; else 0. */
  private long memberId;

  private long clusterId;

  /** Counts the logs that this machine has had. */
  private int logs;

  private Lifecycle lifecycle;
  private Joiner joiner;

  /** What follows the graceful stop that is in progress; null if none is. */
  private Runnable afterStop;

  private boolean forcesNewCluster;
  private boolean keptDown;

  /** The only member of the cluster that the next start runs without a join list; else null. */
  private MemberInfo standalone;

  /** Whether the data on this disk began without a join list. */
  private boolean twin;

  /** Whether a client has written to them. */
  boolean written;

  private final Installation installation;

  /** Its {@code --balsa-voters}. */
  private int voters;

  private boolean mayRefuse;
  private long hashCheckNanos;

  ManagedMachine(SimWorld world, int place, String url, long seed) {
    super(
        world,
        place,
        new MemberInfo(0, "m" + (place + 1), List.of(url), List.of(), false),
        MemberConfig.Membership.DEFAULT,
        seed);
    this.url = url;
    this.voters = world.settings.managed.voters();
    this.delays = SimRandom.of(seed, "start");
    this.ephemeral = delays.oneIn(world.settings.managed.ephemeralOneIn());
    this.installation = new Installation(this, seed);
    this.zone = "zone-" + place % world.settings.managed.zones();
  }

  @Override
  long id() {
    return memberId;
  }

  long clusterId() {
    return clusterId;
  }

  /** Names the current log; no other log of the run has the same name. */
  String logName() {
    return "log " + logs + " of " + name();
  }

  String url() {
    return url;
  }

  /** Gives a machine that is down another address. */
  void moveTo(String other) {
    note("moves to " + other);
    url = other;
  }

  /** The joiner of the current process; null if the machine is down. */
  Joiner joiner() {
    return isUp() ? joiner : null;
  }

  @Override
  boolean serves() {
    return hasMember() && lifecycle.mayServe().isDone() && afterStop == null;
  }

  @Override
  void wipe() {
    super.wipe();
    twin = false;
    written = false;
    memberId = 0;
    clusterId = 0;
  }

  /** Lets the next start of an empty machine be that of a freshly installed package. */
  void install() {
    installation.order();
  }

  /** Sets or clears {@code --force-new-cluster} for the next start. */
  void forceNewCluster(boolean forces) {
    forcesNewCluster = forces;
  }

  /** Lets the next starts run a cluster of one without {@code --balsa-join}; null for with it. */
  void runAlone(MemberInfo self) {
    standalone = self;
    twin |= self != null;
  }

  /** Sets {@code --balsa-voters} for the next start. */
  void askForVoters(int number) {
    voters = number;
  }

  /** Sets {@code --corrupt-check-time} for the next start. */
  void compareHashesEvery(long nanos) {
    hashCheckNanos = nanos;
  }

  /** Lets the process exit at its start; it stays down then. */
  void expectRefusal() {
    mayRefuse = true;
  }

  /** Sets whether starts are suppressed, also those that earlier faults have scheduled. */
  void keepDown(boolean down) {
    keptDown = down;
  }

  @Override
  void boot() {
    if (!keptDown) {
      super.boot();
    }
  }

  @Override
  void launch(SimEnvironment process) throws IOException {
    routes.clear();
    afterStop = null;
    joiner = null;
    lifecycle =
        new Lifecycle(files(), new StartPolicy.Flags(standalone == null, forcesNewCluster, false));
    if (lifecycle.prepare(Optional.empty()) == StartPolicy.Action.FOUND) {
      if (twin && memberId != 0) {
        Twins.givesUpData(this);
        twin = false;
      } else {
        world.managed.checks.startsEmpty(this);
      }
      discardStore(); // a real store is in the directory that was set aside
      memberId = 0;
      clusterId = 0;
      logs++;
    }
    if (installation.begins(process)) {
      return;
    } else if (standalone != null) {
      start(new Identity(standalone.id(), List.of(standalone), 0, false, Optional.empty(), false));
      return;
    }
    try {
      joiner =
          lifecycle.findIdentity(
              joinConfig(),
              process,
              new SimJoinNetwork(this),
              Backups.NONE,
              world.injectionPoints.joinRules());
    } catch (IOException failure) {
      startFailed(failure);
      return;
    }
    var ignored =
        joiner
            .outcome()
            .whenComplete(
                (identity, failure) ->
                    after(
                        delays.logBetween(1, 200) * MILLI,
                        Kind.MEMBER,
                        () -> proceed(identity, failure)));
    patrol(1);
  }

  private JoinConfig joinConfig() {
    ManagedSettings settings = world.settings.managed;
    boolean hasSecret = settings.hasSecret() || world.settings.has(SimFeature.USERS);
    return new JoinConfig(
        "simulated",
        name(),
        List.of(url),
        zone,
        voters,
        true,
        voters == settings.voters() ? settings.founders() : voters,
        true,
        ephemeral,
        settings.voterTimeoutNanos(),
        world.settings.electionNanos() / 2,
        hasSecret
            ? JoinSecret.of("the secret of all members".getBytes(StandardCharsets.UTF_8))
            : JoinSecret.NONE,
        false,
        false,
        forcesNewCluster,
        DATA,
        WAL);
  }

  private MemberFiles files() {
    return new MemberFiles(simulatedDisk(), DATA, WAL);
  }

  /** The store is on the heap. Its marker stands for it on the disk, and is set aside for it. */
  @Override
  void noteLog() throws IOException {
    Path store = DirectoryEntry.STORE.in(files().memberDir());
    MarkerFile marker = DirectoryEntry.HAS_LOG.marker(simulatedDisk(), store);
    if (marker.number() == 0) {
      Directories.createDurably(simulatedDisk(), store);
      marker.setNumber(1);
    }
  }

  private void proceed(Identity identity, Throwable failure) {
    if (failure == null) {
      start(identity);
    } else {
      startFailed(failure);
    }
  }

  private void startFailed(Throwable failure) {
    Throwable end = failure;
    try {
      if (hasDamage() || DataDamagedException.in(failure).isEmpty()) { // other damage is a bug
        lifecycle.startFailed(failure);
      }
    } catch (IOException replacement) {
      end = replacement;
    }
    if (end instanceof RestartRequiredException) {
      startOver();
    } else if (end instanceof MemberRemovedException) {
      stayOut();
    } else {
      refused(end);
    }
  }

  @Override
  void refused(Throwable cause) {
    if (mayRefuse) {
      note("exits: " + cause.getMessage());
      kill();
    } else {
      super.refused(cause);
    }
  }

  private void start(Identity identity) {
    OriginCheck origin = lifecycle.checkOrigin(OriginCheck.NONE, _ -> false);
    try {
      startMember(
          identity
              .applyTo(memberConfig())
              .withOriginCheck(world.injectionPoints.originCheck(this, origin)));
    } catch (IOException | MvccException failure) {
      startFailed(failure);
      return;
    }
    memberId = api().cluster().memberId();
    clusterId = api().cluster().clusterId();
    note("runs member %x of cluster %x at %s".formatted(memberId, clusterId, url));
    lifecycle.run(member(), location());
    world.managed.checks.started(this);
  }

  private MemberConfig memberConfig() {
    ManagedSettings settings = world.settings.managed;
    MemberConfig plain = config(WAL);
    AutopilotConfig autopilot =
        new AutopilotConfig(standalone == null, voters, settings.voterTimeoutNanos(), ephemeral)
            .withPolicy(world.injectionPoints::policy);
    return new MemberConfig(
        plain.name(),
        0,
        List.of(),
        plain.clientUrls(),
        plain.clusterVersion(),
        WAL,
        plain.wal(),
        plain.watch(),
        nodeConfig(plain.node()),
        new MemberConfig.Membership(true, 1, forcesNewCluster, List.of(url)).managing(autopilot),
        plain.auth());
  }

  /** One tick for each heartbeat: most events of a run would otherwise be idle ticks. */
  private NodeConfig nodeConfig(NodeConfig plain) {
    MaintenanceConfig usual = plain.maintenance();
    return new NodeConfig(
        world.settings.heartbeatMillis * MILLI,
        1,
        world.settings.electionTicks,
        plain.shortFirstElection(),
        plain.snapshotCount(),
        plain.snapshotCatchupEntries(),
        plain.maxRequestBytes(),
        plain.maxPendingRequests(),
        plain.memory(),
        plain.maxApplyLag(),
        plain.requestTimeoutNanos(),
        plain.quotaBytes(),
        plain.autoCompaction(),
        hashCheckNanos,
        new MaintenanceConfig(
            usual.slowApplyNanos(),
            usual.compactionBatch(),
            usual.compactionSleepNanos(),
            usual.autoDisarm(),
            0,
            0,
            world.settings.managed.observerTimeoutNanos()),
        zone);
  }

  /** Does regularly what the real transport does when it reconnects, and checks a waiting start. */
  private void patrol(int count) {
    if (hasMember()) {
      for (MemberInfo other : api().cluster().members()) {
        PeerHost host = world.network.reachable(place, world.route(this, other.id()));
        if (host != null && host.cluster().removed().contains(memberId)) {
          world.network.notifyRemoved(place, memberId, other.id());
        }
      }
    } else if (count == SILENT_PATROLS && !joiner.outcome().isDone()) {
      world.managed.checks.waits(this);
    }
    after(PATROL_NANOS, Kind.TASK, () -> patrol(count + 1));
  }

  @Override
  void memberFailed(Throwable cause) {
    if (twin && cause instanceof RestartRequiredException && lifecycle.startsOver()) {
      startOver();
      return;
    } else if (twin && cause instanceof StartException) {
      world.count("twins that stopped with their data");
      note("exits: " + cause.getMessage());
      super.stop();
      return;
    }
    boolean damaged = DataDamagedException.in(cause).isPresent();
    if (damaged) {
      world.managed.onDamage.accept(this);
    }
    if (damaged ? !hasDamage() : !(cause instanceof MemberRemovedException)) {
      super.memberFailed(cause);
    } else if (afterStop != null) {
      finishStop();
    } else if (lifecycle.startsOver()) {
      startOver();
    } else {
      stayOut();
    }
  }

  /** Whether a fault has damaged this member's data, and left it to the member to heal. */
  boolean hasDamage() {
    return world.managed.damage.isDamaged(this);
  }

  private void startOver() {
    super.stop();
    world.schedule.after(delays.between(1, 50) * MILLI, this::boot);
  }

  private void stayOut() {
    world.managed.checks.staysOut(this);
    super.stop();
    world.managed.takeAway(this);
  }

  /** A restart by the nemesis. A member with temporary data leaves, which may cost the quorum. */
  @Override
  void stop() {
    if (world.managed.mayStop(this)) {
      stopGracefully(this::bootLater);
    }
  }

  /** Stops as on SIGTERM; the action runs afterwards, unless a fault ends the process first. */
  void stopGracefully(Runnable then) {
    if (afterStop != null) {
      return;
    }
    note("gets SIGTERM");
    afterStop = then;
    if (ephemeral) {
      world.managed.expectLoss(this);
    }
    after(0, Kind.MEMBER, this::beginStop);
  }

  private void beginStop() {
    if (hasMember()) {
      lifecycle.stop(this, this::finishStop);
    } else {
      finishStop();
    }
  }

  @Override
  public void drain(Consumer<Boolean> then) {
    long grace = member().pendingRequests() == 0 ? 0 : DRAIN_NANOS;
    after(grace, Kind.MEMBER, () -> then.accept(member().pendingRequests() == 0));
  }

  @Override
  public void await(CompletableFuture<?> step, long millis, Runnable then) {
    CompletableFuture<Object> over = new CompletableFuture<>();
    var unused = step.thenAccept(over::complete);
    after(millis * MILLI, Kind.TASK, () -> over.complete(null));
    unused = over.thenRun(() -> after(0, Kind.MEMBER, then));
  }

  private void finishStop() {
    Runnable then = afterStop;
    super.stop();
    then.run();
  }

  @Override
  void closeProcess() {
    installation.close();
    lifecycle.close();
    super.closeProcess();
    lifecycle.recordFailure();
  }

  /** The state for the report of a violation. */
  String describe() {
    String waiting =
        hasMember() ? api().membership().waitingFor() : joiner() != null ? joiner.waitingFor() : "";
    return "%x at %s%s".formatted(memberId, url, waiting.isEmpty() ? "" : " waits: " + waiting);
  }
}
