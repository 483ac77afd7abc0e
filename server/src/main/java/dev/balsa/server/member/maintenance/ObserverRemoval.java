package dev.balsa.server.member.maintenance;

import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Removes observers to which the leader has had no connection for a long time. A new leader starts
 * to measure from zero. In a cluster that manages its own membership, the autopilot does this.
 */
final class ObserverRemoval implements PeriodicTask {

  private static final Log LOG = Log.of(ObserverRemoval.class);

  private final MemberApi memberApi;
  private final PeerLink peers;
  private final long timeoutNanos;
  private final Map<Long, Long> goneSinceNanos = new TreeMap<>();

  /**
   * @param timeoutNanos the time without a connection after which observers are removed
   */
  ObserverRemoval(MemberApi memberApi, PeerLink peers, long timeoutNanos) {
    this.memberApi = memberApi;
    this.peers = peers;
    this.timeoutNanos = timeoutNanos;
  }

  @Override
  public void run(TaskRun run) {
    long nowNanos = run.nowNanos();
    if (!run.leads() || memberApi.cluster().autopilot().enabled()) {
      goneSinceNanos.clear();
      return;
    }
    List<MemberInfo> members = memberApi.cluster().members();
    goneSinceNanos.keySet().retainAll(members.stream().map(MemberInfo::id).toList());
    for (MemberInfo member : members) {
      if (!member.learner() || !MemberIds.isObserver(member.id())) {
        continue;
      }
      if (peers.isConnected(member.id())) {
        goneSinceNanos.remove(member.id());
      } else if (nowNanos - goneSinceNanos.computeIfAbsent(member.id(), id -> nowNanos)
              >= timeoutNanos
          && !DamagePolicy.keepsAbsentMembers(memberApi.cluster().alarms())) {
        remove(run, member);
        return;
      }
    }
  }

  private void remove(TaskRun run, MemberInfo observer) {
    LOG.info(
        "removing an observer that has been disconnected for too long",
        "member-id",
        Long.toHexString(observer.id()),
        "name",
        observer.name());
    memberApi
        .membership()
        .changeMembers(
            new MemberChange.Remove(observer.id()), CommandReply.during(run, this::ended));
  }

  private void ended(CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Failed failed) {
      LOG.warn("failed to remove the observer; will retry", "error", failed.error().text());
    }
  }
}
