package dev.balsa.server.api.pages;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.SortOrder;
import dev.balsa.mvcc.SortTarget;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.MembershipApi;
import dev.balsa.server.member.ReadApi;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.health.MemberHealth;
import dev.balsa.server.member.space.FullStoreAlarm;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The checks behind the health endpoints. Each replies with null if it passes, or else with the
 * problem.
 */
final class HealthChecks {

  /**
   * Reads one key of the whole store, without its value: the cheapest read that exercises the whole
   * path.
   */
  private static final Op.Range ANY_KEY =
      new Op.Range(
          KeyRange.from(new byte[] {0}),
          1,
          0,
          SortOrder.NONE,
          SortTarget.KEY,
          true,
          false,
          0,
          0,
          0,
          0);

  private final ClusterView cluster;
  private final ReadApi reads;
  private final MembershipApi membership;

  HealthChecks(ClusterView cluster, ReadApi reads, MembershipApi membership) {
    this.membership = membership;
    this.cluster = cluster;
    this.reads = reads;
  }

  /** Returns the active alarms. */
  List<Alarm> alarms() {
    return FullStoreAlarm.withAlarmsOfLog(cluster);
  }

  boolean hasLeader() {
    return cluster.status().hasLeader();
  }

  /** Checks that this member's own state can be read. */
  void serializableRead(Consumer<String> reply) {
    try {
      reads.repeatFailedRead();
    } catch (MvccException e) { // the log names the file, which a page without a login must not
      reply.accept("mvcc: a file of the store cannot be read");
      return;
    }
    reply.accept(read(reads.view()));
  }

  /** Checks that a linearizable read succeeds, which needs a quorum. */
  void linearizableRead(Consumer<String> reply) {
    reads.linearize(
        ReadReply.ofHealthCheck(
            view -> reply.accept(read(view)), error -> reply.accept(error.text())));
  }

  /** Checks that no member has raised a CORRUPT alarm. */
  void noCorruption(Consumer<String> reply) {
    boolean corrupt = cluster.alarms().stream().anyMatch(a -> a.type() == Alarm.CORRUPT);
    reply.accept(corrupt ? "alarm activated: CORRUPT" : null);
  }

  /** Checks that this member is not a learner, which may not serve all requests. */
  void notLearner(Consumer<String> reply) {
    reply.accept(cluster.status().servesClients() ? null : "not supported for learner");
  }

  /**
   * Checks that this member is not lost. One that is flapping or cut off is left to the reads: it
   * can serve while they succeed, and all members may have been flapping at once.
   */
  void memberHealth(Consumer<String> reply) {
    MemberHealth own = ownHealth();
    boolean serves =
        !own.condition().isLost()
            || own.condition() == Condition.FLAPPING
            || own.condition() == Condition.UNREACHABLE;
    reply.accept(serves ? null : own.describe());
  }

  /** This member's health, as in the cluster's status. */
  MemberHealth ownHealth() {
    return healthOf(membership.clusterStatus(), cluster.memberId());
  }

  /** Checks that no stalled voter stops writes: it still answers, so reads do not notice. */
  void writeQuorum(Consumer<String> reply) {
    ClusterStatus status = membership.clusterStatus();
    String stalled =
        status.getMembersList().stream()
            .filter(member -> member.getRole().equals("voter"))
            .filter(member -> member.getHealth().equals(Condition.STALLED.label()))
            .map(ClusterStatus.Member::getName)
            .collect(Collectors.joining(", "));
    boolean waits = status.getFailuresTolerated() < 0 && !stalled.isEmpty();
    reply.accept(waits ? "no majority of the voters can write; stalled: " + stalled : null);
  }

  /** How many more voters may fail, as in the cluster's status. */
  int failuresTolerated() {
    return membership.clusterStatus().getFailuresTolerated();
  }

  private static MemberHealth healthOf(ClusterStatus status, long memberId) {
    for (ClusterStatus.Member member : status.getMembersList()) {
      if (member.getId() == memberId) {
        Condition condition = Condition.of(member.getHealth()).orElseThrow();
        return new MemberHealth(condition, member.getHealthDetail());
      }
    }
    return MemberHealth.HEALTHY;
  }

  private static String read(View view) {
    try {
      view.range(ANY_KEY);
      return null;
    } catch (MvccException e) {
      return "mvcc: " + e.getMessage();
    }
  }
}
