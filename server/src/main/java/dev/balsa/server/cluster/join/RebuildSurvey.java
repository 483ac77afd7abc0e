package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Reply.Verdict;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.damage.Situation;
import dev.balsa.server.member.damage.Situation.Seen;
import dev.balsa.server.member.damage.Situation.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Turns the replies that a member with damaged data gets into a {@link Situation}, and the answer
 * of {@link DamagePolicy} into the member's next step.
 */
final class RebuildSurvey {
  private RebuildSurvey() {}

  /** A decision. */
  sealed interface Step {}

  /** The member sets its data aside, and joins under a new ID. */
  record SetAside() implements Step {}

  /** An operator has removed the member. */
  record StayOut() implements Step {}

  record Wait(String reason) implements Step {}

  /**
   * @param replies those of one survey that the member trusts
   * @param rebuilds how long ago its earlier rebuilds were
   */
  static Step next(Report self, List<Reply> replies, List<Duration> rebuilds) {
    List<Reply> own =
        replies.stream().filter(each -> isOfCluster(each.getFrom(), self.getClusterId())).toList();
    List<Reply> running = own.stream().filter(each -> runs(each.getFrom())).toList();
    if (running.isEmpty()) {
      return new Wait(
          "no running member of its cluster answers, so its data are kept; check that the join"
              + " list leads to one, and the directories and mounts of all members");
    } else if (running.stream().map(each -> each.getFrom().getClusterId()).distinct().count() > 1) {
      return new Wait("two clusters of this name answer; stop the wrong one");
    } else if (own.stream().anyMatch(each -> each.getVerdict() == Verdict.REMOVED_BY_OPERATOR)) {
      return new StayOut();
    }
    Reply best =
        running.stream()
            .max(
                Comparator.comparing((Reply each) -> each.getVerdict() == Verdict.MAY_REBUILD)
                    .thenComparingLong(each -> each.getFrom().getCommittedIndex()))
            .orElseThrow();
    boolean confirmed = best.getVerdict() == Verdict.MAY_REBUILD;
    List<Report> reports = new ArrayList<>(own.stream().map(Reply::getFrom).toList());
    reports.add(self);
    Situation seen = situation(best.getFrom(), reports);
    Optional<String> obstacle = DamagePolicy.obstacleToRebuild(seen, confirmed, rebuilds);
    if (obstacle.isEmpty()) {
      return new SetAside();
    }
    return new Wait(
        DamagePolicy.advice(seen)
            .map(advice -> obstacle.get() + "; " + advice.text())
            .or(() -> refusal(own))
            .orElse(obstacle.get()));
  }

  /**
   * @param lister has the member list
   */
  static Situation situation(Report lister, List<Report> reports) {
    List<Seen> members = new ArrayList<>();
    for (Peer member : lister.getMembersList()) {
      Report report =
          reports.stream()
              .filter(each -> isOf(each, member))
              .findFirst()
              .orElse(Report.getDefaultInstance());
      members.add(
          new Seen(
              member.getId(),
              member.getName(),
              member.getVoter(),
              stateOf(report),
              report.getCommittedIndex()));
    }
    return new Situation(
        members,
        reports.stream().anyMatch(Report::getTie) ? List.of(DamagePolicy.TIE) : List.of(),
        Situation.Mode.SELF_MANAGING,
        false);
  }

  private static State stateOf(Report report) {
    if (report.getStopped()) {
      return State.STOPPED;
    } else if (!runs(report)) {
      return State.ABSENT;
    }
    return report.getDamage().isEmpty() ? State.SOUND : State.DAMAGED;
  }

  /** A member whose file {@code join} is damaged does not know its cluster. */
  private static boolean isOfCluster(Report report, long clusterId) {
    boolean unknown = clusterId == 0 || (report.getStopped() && report.getClusterId() == 0);
    return unknown || report.getClusterId() == clusterId;
  }

  private static boolean runs(Report report) {
    return report.getClusterId() != 0 && !report.getStopped() && report.getMembersCount() > 0;
  }

  /** Whether a report is that of a listed member. */
  static boolean isOf(Report report, Peer member) {
    Peer sender = report.getSelf();
    return sender.getId() == member.getId()
        || (sender.getId() == 0 && sender.getName().equals(member.getName()));
  }

  private static Optional<String> refusal(List<Reply> replies) {
    return replies.stream()
        .map(Reply::getReason)
        .filter(reason -> !reason.isEmpty())
        .findFirst()
        .map(reason -> "its data are kept, because it could not join again: " + reason);
  }
}
