package dev.balsa.server.member.space;

import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.MemberParts;
import dev.balsa.server.member.heap.HeapGuard;
import dev.balsa.server.member.heap.HeapMeter;
import dev.balsa.server.member.space.CompactionPolicy.Consent;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import dev.balsa.server.storage.store.HeapShare;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reports this member's space and retention to the others, and passes theirs on to the guards of
 * its writes. Node agent only.
 */
public final class SpaceMonitor implements PeriodicTask {

  private final MemberParts member;
  private final ClusterView cluster;
  private final HeapMeter meter;
  private final Retentions retentions;
  private final QuotaMonitor disk;

  /** Creates the task of a member. */
  public SpaceMonitor(MemberParts member, Retentions retentions, QuotaMonitor disk) {
    this.member = member;
    this.retentions = retentions;
    this.disk = disk;
    cluster = member.api().cluster();
    meter = member.heap();
  }

  @Override
  public void run(TaskRun run) {
    List<MemberInfo> members = cluster.members();
    Map<Long, HealthReport> reports =
        members.size() > 1 ? member.health().reports(Map.of()) : Map.of();
    retentions.learn(members, reports);
    if (member.isReady().getAsBoolean()) { // before, the list of members may be an old one
      retentions.store(members);
    }
    List<Long> voters =
        members.stream().filter(each -> !each.learner()).map(MemberInfo::id).toList();
    List<HealthReport> others =
        voters.stream()
            .filter(id -> id != cluster.memberId())
            .map(reports::get)
            .filter(Objects::nonNull)
            .toList();
    boolean learner = cluster.status().learner();
    boolean unchecked = cluster.etcdMode().isOn() || others.stream().anyMatch(r -> !r.hasHeap());
    meter.setRole(unchecked, learner);
    member.heapGuard().setVoters(shares(others), voters.size());
    followQuota(learner, others);
    disk.setPermitted(voters.stream().allMatch(id -> retentions.consentOf(id) != Consent.REFUSED));
    publish(members);
  }

  private static List<HeapGuard.Voter> shares(List<HealthReport> voters) {
    return voters.stream()
        .filter(HealthReport::hasHeap)
        .map(
            voter ->
                new HeapGuard.Voter(
                    new HeapShare(
                        voter.getHeap().getShareBytes(), voter.getHeap().getCeilingBytes()),
                    voter.getHeap().getUsedBytes(),
                    voter.getSpace().getOversized(),
                    voter.getSpace().getGrowing()))
        .toList();
  }

  /** A member without a vote cannot have the history compacted, and must not stop the cluster. */
  private void followQuota(boolean learner, List<HealthReport> voters) {
    if (!learner) {
      member.quota().setQuota(member.config().node().quotaBytes());
    } else if (voters.stream().anyMatch(HealthReport::hasSpace)) {
      var quotas = voters.stream().mapToLong(voter -> voter.getSpace().getQuotaBytes());
      member.quota().setQuota(quotas.filter(bytes -> bytes > 0).min().orElse(0));
    }
  }

  private void publish(List<MemberInfo> members) {
    HealthReport.Space.Builder space =
        HealthReport.Space.newBuilder()
            .setCompactedRevision(meter.compactedRevision())
            .setHistoryHeapBytes(meter.historyBytes())
            .setWatcherBytes(meter.watcherBytes())
            .setRefusedBytes(meter.refusedBytes())
            .setQuotaBytes(Math.max(0, member.quota().quotaBytes()))
            .setKeepsReserve(member.quota().keepsReserve())
            .addAllRetentions(retentions.toReport(members));
    disk.measured().ifPresent(space::setDisk);
    long usedBytes = meter.totalBytes(); // first, because the share grows before the count does
    HeapShare limits = meter.limits();
    space.setOversized(meter.isOversized()).setGrowing(meter.isGrowing());
    HealthReport.Heap.Builder heap =
        HealthReport.Heap.newBuilder()
            .setShareBytes(limits.bytes())
            .setCeilingBytes(limits.ceilingBytes())
            .setUsedBytes(usedBytes);
    cluster.health().setSpace(heap.build(), space.build());
  }
}
