package dev.balsa.server.member.membership;

import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Checks that a membership change would leave the cluster with a quorum: etcd's {@code
 * --strict-reconfig-check}. A check before the proposal, on the member that got the request, not a
 * rule of the log: the situation may have changed by the time the change is applied.
 *
 * <pre>
 *   add a voter    started voters and the new one as not started: a quorum of them must be started;
 *                  1 -> 2 is always allowed, or a single member could never grow
 *   add any        of the voters and one more, a quorum must have been connected for a while
 *   remove         a learner always; else a quorum of the remaining voters must be started,
 *                  and a member that is not connected may go; else a quorum must be left connected
 *   promote        the learner counts as a started voter: a quorum must be started
 * </pre>
 *
 * @param self the member that got the request; counts as connected
 * @param connected whether there is a connection to another member
 * @param connectedForLong whether the connection has lasted for etcd's health interval
 */
record ReconfigurationCheck(
    long self, List<MemberInfo> members, LongPredicate connected, LongPredicate connectedForLong) {

  /** The reason to refuse a change; null for none. */
  EtcdError fault(MemberChange change) {
    return switch (change) {
      case MemberChange.Add add -> faultOfAdd(add.learner());
      case MemberChange.Remove remove -> faultOfRemove(remove.memberId());
      case MemberChange.Promote _ -> enoughStarted(voters() + 1, startedWithout(0) + 1);
      case MemberChange.Admit _, MemberChange.Relocate _, MemberChange.Update _ -> null;
    };
  }

  private EtcdError faultOfAdd(boolean learner) {
    long voters = voters();
    long started = startedWithout(0);
    boolean fromOneToTwo = voters == 1 && started == 1;
    EtcdError fault = learner || fromOneToTwo ? null : enoughStarted(voters + 1, started);
    if (fault != null) {
      return fault;
    }
    return voters == 1 || connectedVoters() >= quorum(voters + 1) ? null : EtcdError.UNHEALTHY;
  }

  private EtcdError faultOfRemove(long id) {
    long left = 0;
    for (MemberInfo member : members) {
      if (member.id() == id && member.learner()) {
        return null;
      }
      left += !member.learner() && member.id() != id ? 1 : 0;
    }
    EtcdError fault = enoughStarted(left, startedWithout(id));
    if (fault != null || (id != self && !connected.test(id))) {
      return fault;
    }
    return connectedVoters() - 1 >= quorum(voters() - 1) ? null : EtcdError.UNHEALTHY;
  }

  private static EtcdError enoughStarted(long voters, long started) {
    return started >= quorum(voters) ? null : EtcdError.MEMBER_NOT_ENOUGH_STARTED;
  }

  private static long quorum(long voters) {
    return voters / 2 + 1;
  }

  private long voters() {
    return members.stream().filter(member -> !member.learner()).count();
  }

  private long startedWithout(long id) {
    return members.stream()
        .filter(member -> !member.learner() && member.isStarted() && member.id() != id)
        .count();
  }

  private long connectedVoters() {
    return members.stream()
        .filter(member -> !member.learner())
        .filter(member -> member.id() == self || connectedForLong.test(member.id()))
        .count();
  }
}
