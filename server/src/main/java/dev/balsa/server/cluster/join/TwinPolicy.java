package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.member.HistoryId;
import java.util.Comparator;
import java.util.List;

/**
 * Decides which of two twins goes on. Twins are clusters with one name and separate logs: servers
 * that each began alone, or were started from one disk image. Each has data, because an unused
 * store is set aside before its member runs.
 */
final class TwinPolicy {

  private static final Comparator<Report> RANK =
      Comparator.<Report, Boolean>comparing(report -> voters(report).size() > 1)
          .thenComparing(report -> report.getMembersCount() > 1)
          .thenComparing(Report::getHasLeader);

  private TwinPolicy() {}

  /**
   * Whether two running members belong to twins. Copies of one disk have one founding, and an
   * earlier release reports none; but a member that is its own majority has a log of its own.
   */
  static boolean areTwins(Report one, Report other) {
    if (one.getClusterId() != other.getClusterId()) {
      return areNamesakes(one, other);
    }
    boolean eachLeadsItself =
        one.getSelf().getId() == other.getSelf().getId()
            && (isOnlyVoter(one) || isOnlyVoter(other))
            && !new Lineage(one, other).isSplit();
    return HistoryId.differ(one.getFoundingId(), other.getFoundingId()) || eachLeadsItself;
  }

  /**
   * A cluster ID comes from names and URLs, so it differs between servers that began alone with
   * their own. A restore or a recovery is meant to replace another cluster, so it goes on, and
   * raises an alarm.
   */
  private static boolean areNamesakes(Report one, Report other) {
    return one.getClusterId() != 0
        && other.getClusterId() != 0
        && one.getClusterName().equals(other.getClusterName())
        && (isOnlyVoter(one) || isOnlyVoter(other))
        && !isSuccessor(one)
        && !isSuccessor(other);
  }

  private static boolean isSuccessor(Report member) {
    return member.hasRestore() || member.getRecoveriesCount() > 0;
  }

  /** Whether a member's cluster serves, or is about to. */
  static boolean leads(Report member) {
    return member.getHasLeader() || member.getPending();
  }

  /**
   * Whether a member has to give way to a twin. One with other voters never does. Of two equals,
   * each does: only an operator knows which data count.
   */
  static boolean yields(Report self, Report twin) {
    return isOnlyVoter(self) && leads(twin) && RANK.compare(self, twin) <= 0;
  }

  static boolean isOnlyVoter(Report member) {
    return voters(member).equals(List.of(member.getSelf().getId()));
  }

  private static List<Long> voters(Report member) {
    return member.getMembersList().stream().filter(Peer::getVoter).map(Peer::getId).toList();
  }
}
