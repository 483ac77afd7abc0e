package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Report;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a running member believes the members that say in a survey that it was removed.
 * Usually enough of its voters say so on their own connections; this is for a member whose voters
 * have been replaced or lost.
 */
final class RemovalPolicy {
  /** How long a member looks for a leader of its own first. */
  static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** The same while a majority of its voters answers; they may all have been removed. */
  static final long PATIENT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private RemovalPolicy() {}

  /**
   * @param claimants the members that say so
   * @param others the members that answer and do not
   * @param leaderlessNanos how long this member has been without a leader
   */
  static boolean believes(
      Report self, List<Report> claimants, List<Report> others, long leaderlessNanos) {
    if (self.getHasLeader() || leaderlessNanos < SETTLE_NANOS) {
      return false;
    }
    boolean mayElect = isMajority(self.getMembersList(), self, others);
    for (Report claimant : claimants) {
      Lineage lineage = new Lineage(self, claimant);
      boolean believed =
          lineage.lacking().isEmpty()
              ? !lineage.hasLeftOther() && (!mayElect || leaderlessNanos >= PATIENT_NANOS)
              : !mayElect && claimant.getHasLeader() && lineage.mayFollow();
      if (believed) {
        return true;
      }
    }
    return false;
  }

  /** Whether these members, as far as they take part in elections, are most of the voters. */
  static boolean isMajority(List<Peer> members, Report one, List<Report> others) {
    List<Long> voters = members.stream().filter(Peer::getVoter).map(Peer::getId).toList();
    long present =
        voters.stream()
            .filter(id -> runs(one, id) || others.stream().anyMatch(each -> runs(each, id)))
            .count();
    return present > voters.size() / 2;
  }

  private static boolean runs(Report report, long id) {
    return report.getSelf().getId() == id && report.getMembersCount() > 0;
  }
}
