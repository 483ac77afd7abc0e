package dev.balsa.server.member;

import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;

/**
 * Decides whether to believe the members that say that this one was removed. One of them proves
 * nothing: after {@code --force-new-cluster}, a member says so to all the others. So this member
 * stops only if so many voters say it that the rest are no majority.
 */
public final class RemovalClaims implements PeriodicTask {
  private static final Log LOG = Log.of(RemovalClaims.class);
  private static final String ALARM = "split";

  /** A member that was really removed has no leader after so many election timeouts. */
  private static final int DISPUTE_ELECTIONS = 5;

  private final LocalClusterView cluster;
  private final Set<Long> claimants = new ConcurrentSkipListSet<>();

  // Node agent only.
  private Long ledSinceNanos;
  private boolean alarmed;

  RemovalClaims(LocalClusterView cluster) {
    this.cluster = cluster;
  }

  /** Notes that a member has refused this one as removed. Any thread. */
  void add(long claimant) {
    claimants.add(claimant);
  }

  @Override
  public void run(TaskRun run) {
    if (claimants.isEmpty()) {
      return;
    }
    ConsensusStatus status = cluster.status();
    if (status.hasLeader() && !claimants.contains(status.leaderId())) {
      dispute(run.nowNanos());
      return;
    }
    ledSinceNanos = null;
    // After a restart, the member list is an old one until the log has been applied.
    if (status.appliedIndex() == status.committedIndex() && leavesNoQuorum(cluster.members())) {
      cluster.node().fail(new MemberRemovedException());
    }
  }

  private boolean leavesNoQuorum(List<MemberInfo> members) {
    if (members.stream().noneMatch(each -> each.id() == cluster.memberId())) {
      return true; // its log ends before its own admission, so it has never counted
    }
    List<Long> voters =
        members.stream().filter(each -> !each.learner()).map(MemberInfo::id).toList();
    return DamagePolicy.isExcluded(voters, claimants, false);
  }

  private void dispute(long nowNanos) {
    if (ledSinceNanos == null) {
      ledSinceNanos = nowNanos;
    }
    if (nowNanos - ledSinceNanos < DISPUTE_ELECTIONS * cluster.config().node().electionNanos()) {
      return;
    }
    claimants.removeAll(cluster.state().cluster().snapshot().removed());
    if (claimants.isEmpty()) {
      alarmed = false;
      ledSinceNanos = null;
      cluster.health().clear(ALARM);
    } else if (!alarmed) {
      alarmed = true;
      String text =
          ("member %s says that the others were removed, but they have a quorum and continue; it"
                  + " was probably started with --force-new-cluster and accepts writes of its own:"
                  + " stop it, keep its data until you have checked them, and replace it")
              .formatted(
                  claimants.stream().map(Long::toHexString).collect(Collectors.joining(", ")));
      LOG.error(text);
      cluster.health().alarm(ALARM, text);
    }
  }
}
