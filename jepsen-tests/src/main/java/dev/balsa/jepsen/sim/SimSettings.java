package dev.balsa.jepsen.sim;

import dev.balsa.jepsen.history.RequestGenerator;
import dev.balsa.server.member.NodeConfig;
import dev.balsa.wal.WalConfig;
import dev.balsa.watch.WatchConfig;
import java.util.EnumSet;
import java.util.Set;

/**
 * The settings that a seed determines: cluster size, speed of network and disks, limits, load, and
 * faults.
 */
final class SimSettings {

  private static final long MILLI = 1_000_000L;

  /** Initial number of members. */
  final int members;

  /** Number of observers that the operator adds at the start. */
  final int observers;

  /** The tick interval of consensus. */
  final long heartbeatMillis;

  /** Number of ticks without a leader before a member starts an election. */
  final int electionTicks;

  /** Minimum latency of a message, and its maximum random addition. */
  final long latencyNanos;

  final long jitterNanos;

  /** Entries of at least this size use the slow lane, where small messages overtake them. */
  final int bulkBytes;

  /** Usual duration of a batch's disk write. */
  final long syncNanos;

  final long segmentBytes;

  /** Small limits, so that watchers often fall behind and catch up. */
  final WatchConfig watch;

  /** Number of clients, and of watching clients. */
  final int clients;

  final int subscribers;

  final RequestGenerator.Load load;

  /** Number of shared keys. */
  final int keys;

  /** Mean time between requests of a client. */
  final long thinkMillis;

  /** Maximum size of a value. */
  final int valueBytes;

  /** The kinds of faults, the mean time between two, and their duration. */
  final Set<Fault> faults;

  final long faultMillis;
  final long safetyMillis;

  /** Number of members, starting with the first, that behave like etcd, see {@link PeerQuirks}. */
  final int etcds;

  final NodeConfig node;

  final SimDeployment deployment;

  /** Null unless the cluster manages its own membership. */
  final ManagedSettings managed;

  /** Null unless the seed is a {@link SlowRun}. */
  final Slowness slowness;

  /** The settings of a {@link SlowRun}: the server's defaults, apart from the timeouts. */
  static SimSettings slow(long seed, SimDeployment deployment, Slowness slowness) {
    return new SimSettings(seed, Set.of(), 0, 0, 0, deployment, true, slowness);
  }

  /** The settings of a seed without features and mistakes. */
  static SimSettings draw(long seed) {
    return draw(seed, SimDeployment.PLAIN);
  }

  static SimSettings draw(long seed, SimDeployment deployment) {
    SimRandom random = SimRandom.of(seed, "faults");
    EnumSet<Fault> faults = EnumSet.noneOf(Fault.class);
    int share =
        (int) random.between(1, 9); // some seeds enable few kinds of faults, some nearly all
    for (Fault fault : EnumSet.complementOf(EnumSet.of(Fault.OBSERVERS_LOST, Fault.LOST_FILE))) {
      if (random.nextInt(10) < share) {
        faults.add(fault);
      }
    }
    if (deployment.resizes()) {
      faults.removeAll(Set.of(Fault.REPLACE, Fault.ROT_IN_LOG)); // one copy cannot be replaced
      return new SimSettings(seed, faults, random.logBetween(300, 3_000), 0, 0, deployment);
    } else if (deployment.selfManaging()) {
      if (ManagedSettings.hasOnlyDnsFaults(seed)) {
        faults.clear();
      }
      return new SimSettings(seed, faults, random.logBetween(500, 8_000), 0, 0, deployment);
    }
    // One seed in four has one or two, so that either kind can have the majority.
    int etcds = random.oneIn(4) ? (int) random.between(1, 2) : 0;
    SimRandom replicas = SimRandom.of(seed, "observers");
    int observers = replicas.oneIn(3) ? (int) replicas.between(1, 3) : 0;
    if (observers > 0 && replicas.nextBoolean()) {
      faults.add(Fault.OBSERVERS_LOST);
    }
    if (SimRandom.of(seed, "loses files").oneIn(4)) {
      faults.add(Fault.LOST_FILE);
    }
    return new SimSettings(
        seed, faults, random.logBetween(200, 8_000), etcds, observers, deployment);
  }

  SimSettings(long seed, Set<Fault> faults, long faultMillis, int etcds) {
    this(seed, faults, faultMillis, etcds, 0);
  }

  SimSettings(long seed, Set<Fault> faults, long faultMillis, int etcds, int observers) {
    this(seed, faults, faultMillis, etcds, observers, SimDeployment.PLAIN);
  }

  SimSettings(
      long seed,
      Set<Fault> faults,
      long faultMillis,
      int etcds,
      int observers,
      SimDeployment deployment) {
    this(seed, faults, faultMillis, etcds, observers, deployment, false);
  }

  /**
   * @param standard whether timeouts and limits are the server's defaults, and disks are fast
   */
  SimSettings(
      long seed,
      Set<Fault> faults,
      long faultMillis,
      int etcds,
      int observers,
      SimDeployment deployment,
      boolean standard) {
    this(seed, faults, faultMillis, etcds, observers, deployment, standard, null);
  }

  private SimSettings(
      long seed,
      Set<Fault> faults,
      long faultMillis,
      int etcds,
      int observers,
      SimDeployment deployment,
      boolean standard,
      Slowness slowness) {
    this.slowness = slowness;
    this.deployment = deployment;
    SimRandom random = SimRandom.of(seed, "settings");
    this.faults = faults;
    this.faultMillis = faultMillis;
    this.etcds = etcds;
    this.observers = observers;
    int usual = random.nextInt(3) == 0 ? 5 : 3;
    members = deployment.voters() == 0 ? usual : deployment.voters();
    // A self-managing cluster spends its time on changes of the membership, not on clients.
    boolean light = deployment.selfManaging();
    long standardMillis = slowness == null ? 100 : slowness.electionMillis() / 10;
    heartbeatMillis =
        standard ? standardMillis : light ? random.between(60, 140) : random.between(20, 200);
    electionTicks = standard ? 10 : (int) random.between(8, 12);
    latencyNanos = random.logBetween(20_000, 5 * MILLI);
    jitterNanos = random.logBetween(1_000, 10 * MILLI);
    bulkBytes = (int) random.logBetween(1, 1 << 16);
    syncNanos = random.logBetween(20_000, (standard ? 5 : 20) * MILLI);
    // With a tiny log, the archive would lose its place all the time and ask for a new backup.
    long smallSegmentBytes =
        Math.max(
            random.logBetween(4_096, light ? 1 << 14 : 1 << 18),
            has(SimFeature.BACKUPS) ? 1 << 17 : 0);
    // A new segment takes several syncs, which a server needs only once in 64 MB.
    segmentBytes = slowness == null ? smallSegmentBytes : 1 << 22;
    watch = standard ? WatchConfig.DEFAULT : watchLimits(random);
    clients = (int) random.between(2, light ? 3 : 10);
    subscribers = (int) random.between(0, light ? 1 : 4);
    load =
        new RequestGenerator.Load(
            (int) random.between(5, 40),
            (int) random.between(5, 40),
            (int) random.between(0, 10),
            (int) random.between(0, 20),
            (int) random.between(0, 20),
            random.nextBoolean() ? (int) random.between(0, 3) : 0);
    keys = (int) random.logBetween(1, 64);
    thinkMillis = random.logBetween(light ? 300 : 20, 1_000);
    valueBytes = (int) random.logBetween(8, light ? 64 : 2_048);
    safetyMillis = (light ? random.between(6, 16) : random.between(10, 40)) * 1_000;
    long snapshotCount = random.logBetween(5, light ? 200 : 2_000);
    long catchupEntries = random.logBetween(1, light ? 200 : 2_000);
    long quotaBytes = !light && random.oneIn(4) ? random.between(400_000, 800_000) : 0;
    node = standard ? node(10_000, 5_000, 0) : node(snapshotCount, catchupEntries, quotaBytes);
    ManagedSettings drawn = light ? ManagedSettings.draw(seed, electionNanos()) : null;
    managed =
        deployment.resizes()
            ? drawn.resizing()
            : light && slowness != null ? drawn.undisturbed() : drawn;
  }

  private NodeConfig node(long snapshotCount, long catchupEntries, long quotaBytes) {
    return NodeConfig.of(
        heartbeatMillis,
        heartbeatMillis * electionTicks,
        snapshotCount,
        catchupEntries,
        1 << 20,
        quotaBytes);
  }

  /** The settings of a member whose operator has changed the limits of its log. */
  NodeConfig otherLimits(SimRandom random) {
    return node(random.logBetween(5, 2_000), random.logBetween(1, 2_000), node.quotaBytes());
  }

  /** Whether the cluster has one or two voters, and so survives the loss of no data. */
  boolean isSmall() {
    return members < 3;
  }

  boolean has(SimFeature feature) {
    return deployment.features().contains(feature);
  }

  private static WatchConfig watchLimits(SimRandom random) {
    int catchUpRevisions = (int) random.logBetween(1, 200);
    int catchUpBytes = (int) random.logBetween(64, 1 << 16);
    int messageBytes = (int) random.logBetween(64, 1 << 16);
    int recentRevisions = (int) random.logBetween(0, 512);
    int recentBytes = (int) random.logBetween(1 << 8, 1 << 20);
    return new WatchConfig(
        0,
        1_024,
        2 << 20,
        random.logBetween(100, 10_000),
        catchUpRevisions,
        catchUpBytes,
        messageBytes,
        recentRevisions,
        recentBytes);
  }

  WalConfig wal() {
    return WalConfig.DEFAULT
        .withSegmentBytes(segmentBytes)
        .withMaxSegments(has(SimFeature.BACKUPS) ? 8 : 2)
        .withAllocateAheadBytes(segmentBytes / 4);
  }

  /** How long a caller waits for an answer: in a {@link SlowRun}, longer than the members do. */
  long timeoutNanos(long usualNanos) {
    return slowness == null ? usualNanos : node.requestTimeoutNanos() + usualNanos;
  }

  /** The maximum time until an election starts. */
  long electionNanos() {
    return 2L * electionTicks * heartbeatMillis * MILLI;
  }
}
