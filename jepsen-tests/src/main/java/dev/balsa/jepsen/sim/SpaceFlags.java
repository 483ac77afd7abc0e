package dev.balsa.jepsen.sim;

import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.member.MaintenanceConfig;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import dev.balsa.server.member.MemberConfig;
import dev.balsa.server.member.NodeConfig;
import dev.balsa.server.storage.store.HeapShare;
import java.util.function.UnaryOperator;

/** Gives a member a share of the heap, a setting for compaction, and no quota. */
record SpaceFlags(long shareBytes, SpaceCompaction mode) implements UnaryOperator<MemberConfig> {

  /** More revisions than a run makes. */
  private static final AutoCompaction RETENTION = new AutoCompaction.Revisions(1_000_000);

  @Override
  public MemberConfig apply(MemberConfig config) {
    return new MemberConfig(
        config.name(),
        config.memberId(),
        config.firstMembers(),
        config.clientUrls(),
        config.clusterVersion(),
        config.walDirectory(),
        config.wal(),
        config.watch(),
        apply(config.node()),
        config.membership(),
        config.auth(),
        new HeapShare(shareBytes, 64 * shareBytes),
        config.wholeRevisionBytes());
  }

  private NodeConfig apply(NodeConfig node) {
    MaintenanceConfig usual = node.maintenance();
    return new NodeConfig(
        node.tickNanos(),
        node.heartbeatTicks(),
        node.electionTicks(),
        node.shortFirstElection(),
        node.snapshotCount(),
        node.snapshotCatchupEntries(),
        node.maxRequestBytes(),
        node.maxPendingRequests(),
        node.memory(),
        node.maxApplyLag(),
        node.requestTimeoutNanos(),
        0,
        mode == SpaceCompaction.NEVER ? RETENTION : new AutoCompaction.Off(),
        node.corruptCheckNanos(),
        new MaintenanceConfig(
            usual.slowApplyNanos(),
            usual.compactionBatch(),
            usual.compactionSleepNanos(),
            usual.autoDisarm(),
            usual.compactHashCheckNanos(),
            usual.downgradeCheckNanos(),
            usual.observerTimeoutNanos(),
            mode,
            usual.leaseCheckpoints()),
        node.zone());
  }
}
