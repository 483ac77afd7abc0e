package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.member.HistoryId;
import java.util.Comparator;
import java.util.List;

/**
 * Decides which of two twins goes on. Twins are clusters with one cluster ID and separate logs:
 * servers that were started with the same flags, or from one disk image.
 */
final class TwinPolicy {

  /** A member of an earlier release never reports that it is unused, or that it waits. */
  private static final Comparator<Report> RANK =
      Comparator.<Report, Boolean>comparing(report -> voters(report).size() > 1)
          .thenComparing(report -> report.getMembersCount() > 1)
          .thenComparing(report -> !report.getUnused())
          .thenComparing(Report::getHasLeader);

  private TwinPolicy() {}

  /**
   * Whether two running members belong to twins. Copies of one disk have one founding, and an
   * earlier release reports none; but a member that is its own majority has a log of its own.
   */
  static boolean areTwins(Report one, Report other) {
    boolean eachLeadsItself =
        one.getSelf().getId() == other.getSelf().getId()
            && (isOnlyVoter(one) || isOnlyVoter(other))
            && !new Lineage(one, other).isSplit();
    return one.getClusterId() == other.getClusterId()
        && (HistoryId.differ(one.getFoundingId(), other.getFoundingId()) || eachLeadsItself);
  }

  /** Whether a member's cluster serves, or is about to. */
  static boolean leads(Report member) {
    return member.getHasLeader() || member.getPending();
  }

  /**
   * Whether a member has to give way to a twin. One with other voters never does. Of two equals
   * with data, each does: only an operator knows which data count.
   */
  static boolean yields(Report self, Report twin) {
    int order = RANK.compare(self, twin);
    return isOnlyVoter(self)
        && leads(twin)
        && (order == 0 ? !isDisposable(self) || self.getProcess() < twin.getProcess() : order < 0);
  }

  /** Whether neither a client nor another member has anything in a member's cluster. */
  static boolean isDisposable(Report member) {
    return member.getUnused() && member.getMembersCount() == 1;
  }

  static boolean isOnlyVoter(Report member) {
    return voters(member).equals(List.of(member.getSelf().getId()));
  }

  private static List<Long> voters(Report member) {
    return member.getMembersList().stream().filter(Peer::getVoter).map(Peer::getId).toList();
  }
}
