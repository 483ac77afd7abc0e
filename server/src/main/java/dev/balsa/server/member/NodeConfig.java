package dev.balsa.server.member;

import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.node.LogMemory;
import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.platform.memory.MemoryPlan;
import dev.balsa.server.state.apply.MemberIds;

/**
 * The settings of a running member.
 *
 * @param tickNanos the length of one tick of consensus: a fraction of the heartbeat interval,
 *     because election timeouts are spread, and broken connections repaired, in steps of a tick
 * @param heartbeatTicks ticks between a leader's heartbeats
 * @param electionTicks ticks without a leader before a member campaigns
 * @param shortFirstElection whether a member that has just started and reaches a majority waits
 *     less than an election timeout for a leader
 * @param snapshotCount entries between two checkpoints of the store
 * @param snapshotCatchupEntries entries before a checkpoint that are kept in memory for members
 *     that lag
 * @param maxRequestBytes the largest log entry that a request may produce
 * @param maxPendingRequests requests that may wait for their outcome at once
 * @param memory the sizes of the log in the heap and of such requests
 * @param maxApplyLag committed entries that may wait to be applied before new requests are refused
 * @param requestTimeoutNanos the time after which a request fails, its outcome unknown
 * @param quotaBytes the size of the store beyond which writes are refused; 0 or less for no limit
 * @param autoCompaction the leader's automatic compaction
 * @param corruptCheckNanos how often the leader compares what the members store; 0 for never
 * @param maintenance settings for maintenance
 * @param zone the label of the zone where the member runs; empty for none
 */
public record NodeConfig(
    long tickNanos,
    int heartbeatTicks,
    int electionTicks,
    boolean shortFirstElection,
    long snapshotCount,
    long snapshotCatchupEntries,
    int maxRequestBytes,
    int maxPendingRequests,
    MemoryPlan memory,
    long maxApplyLag,
    long requestTimeoutNanos,
    long quotaBytes,
    AutoCompaction autoCompaction,
    long corruptCheckNanos,
    MaintenanceConfig maintenance,
    String zone) {

  private static final long NANOS_PER_MILLI = 1_000_000L;

  /** The approximate length of a tick. */
  private static final long TICK_MILLIS = 25;

  /**
   * The members' election timeouts are spread over this fraction of the configured timeout, on top
   * of it: a dead leader is replaced after 1.25 election timeouts at the latest if network latency
   * is small by comparison.
   */
  private static final int SPREAD_PART = 4;

  /**
   * Extra election timeouts that a member waits in a cluster with etcd members, so that these stand
   * for election first: etcd draws its timeout from one to two.
   */
  private static final int ETCD_HEAD_START = 2;

  /** How far applying may fall behind before requests are refused; etcd's number. */
  public static final long DEFAULT_MAX_APPLY_LAG = 5_000;

  /** Requests under way at once. */
  public static final int DEFAULT_MAX_PENDING_REQUESTS = 16_384;

  /** For members without flags, as in a simulation, whose course must not depend on the heap. */
  private static final MemoryPlan USUAL_MEMORY = MemoryPlan.ofServer(1L << 30);

  /** The settings that follow from etcd's flags, for a member without a zone. */
  public static NodeConfig of(
      long heartbeatMillis,
      long electionMillis,
      long snapshotCount,
      long snapshotCatchupEntries,
      int maxRequestBytes,
      long quotaBytes) {
    return of(
        heartbeatMillis,
        electionMillis,
        true,
        snapshotCount,
        snapshotCatchupEntries,
        maxRequestBytes,
        quotaBytes,
        "");
  }

  /** The settings that follow from the member's flags, without those for maintenance. */
  public static NodeConfig of(
      long heartbeatMillis,
      long electionMillis,
      boolean shortFirstElection,
      long snapshotCount,
      long snapshotCatchupEntries,
      int maxRequestBytes,
      long quotaBytes,
      String zone) {
    long heartbeatTicks = Math.max(1, heartbeatMillis / TICK_MILLIS);
    return new NodeConfig(
        heartbeatMillis * NANOS_PER_MILLI / heartbeatTicks,
        (int) heartbeatTicks,
        (int) (electionMillis * heartbeatTicks / heartbeatMillis),
        shortFirstElection,
        snapshotCount,
        snapshotCatchupEntries,
        maxRequestBytes,
        DEFAULT_MAX_PENDING_REQUESTS,
        USUAL_MEMORY,
        DEFAULT_MAX_APPLY_LAG,
        (5_000 + 2 * electionMillis) * NANOS_PER_MILLI,
        quotaBytes,
        new AutoCompaction.Off(),
        0,
        MaintenanceConfig.DEFAULT,
        zone);
  }

  /** Returns a copy with other settings for compaction, corruption checks and maintenance. */
  public NodeConfig withMaintenance(
      AutoCompaction otherCompaction, long otherCheckNanos, MaintenanceConfig otherMaintenance) {
    return with(memory, otherCompaction, otherCheckNanos, otherMaintenance);
  }

  /** Returns a copy with other sizes. */
  public NodeConfig withMemory(MemoryPlan otherMemory) {
    return with(otherMemory, autoCompaction, corruptCheckNanos, maintenance);
  }

  private NodeConfig with(
      MemoryPlan otherMemory,
      AutoCompaction otherCompaction,
      long otherCheckNanos,
      MaintenanceConfig otherMaintenance) {
    return new NodeConfig(
        tickNanos,
        heartbeatTicks,
        electionTicks,
        shortFirstElection,
        snapshotCount,
        snapshotCatchupEntries,
        maxRequestBytes,
        maxPendingRequests,
        otherMemory,
        maxApplyLag,
        requestTimeoutNanos,
        quotaBytes,
        otherCompaction,
        otherCheckNanos,
        otherMaintenance,
        zone);
  }

  /** The bytes of the requests that may wait for their outcome at once. */
  public long maxPendingBytes() {
    return Math.max(memory.pendingWriteBytes(), 2L * maxRequestBytes);
  }

  RaftConfig raft(long memberId, boolean besideEtcd) {
    return RaftConfig.builder(memberId)
        .electionTicks(electionTicks())
        .electionSpreadTicks(electionSpreadTicks())
        .heartbeatTicks(heartbeatTicks())
        .maxInflightBytes(MemoryPlan.INFLIGHT_BYTES)
        .batchedLearners(MemberIds::isObserver)
        .patienceTicks(besideEtcd ? ETCD_HEAD_START * electionTicks() : 0)
        .build();
  }

  LogMemory logMemory() {
    return new LogMemory(
        memory.logBytes(), memory.retainedLogBytes(), memory.replayBytes(), memory.catchUpBytes());
  }

  /** Nanoseconds without a leader after which a member campaigns at the earliest. */
  public long electionNanos() {
    return electionTicks * tickNanos;
  }

  /** The number of ticks over which the members' election timeouts are spread. */
  int electionSpreadTicks() {
    return Math.max(2, electionTicks / SPREAD_PART);
  }

  /**
   * The shortest time to live of a lease: one and a half election timeouts, in whole seconds,
   * rounded up.
   */
  long minLeaseTtlSeconds() {
    long nanos = 3L * electionTicks / 2 * tickNanos;
    return (nanos + 999_999_999L) / 1_000_000_000L;
  }
}
