package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Reply.Verdict;
import dev.balsa.server.cluster.join.JoinProto.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides whether a member that has stopped with damage may set its data aside and join anew.
 *
 * <p>[INVARIANT] The damaged copy may be the last one. It is set aside only if a member has
 * confirmed with a quorum that the cluster works without it, and a majority of the voters answers
 * undamaged. Such a majority has every acknowledged write.
 */
final class RebuildPolicy {
  /** Earlier rebuilds count for this long. */
  static final Duration MEMORY = Duration.ofDays(1);

  /** The pause after the first, second and third rebuild; after one more, the member stays out. */
  private static final List<Duration> PAUSES =
      List.of(Duration.ofSeconds(10), Duration.ofMinutes(1), Duration.ofMinutes(10));

  private RebuildPolicy() {}

  /** A decision. */
  sealed interface Step {}

  /** The member sets its data aside, and joins under a new ID. */
  record SetAside() implements Step {}

  /** An operator has removed the member. */
  record StayOut() implements Step {}

  record Wait(String reason) implements Step {}

  /**
   * @param replies those of one survey that the member trusts
   * @param rebuilds how long ago its earlier rebuilds were, within {@link #MEMORY}
   */
  static Step next(Report self, List<Reply> replies, List<Duration> rebuilds) {
    List<Reply> own =
        replies.stream().filter(each -> isOfCluster(each.getFrom(), self.getClusterId())).toList();
    List<Report> running = own.stream().map(Reply::getFrom).filter(RebuildPolicy::runs).toList();
    if (running.stream().map(Report::getClusterId).distinct().count() > 1) {
      return new Wait("two clusters of this name answer; stop the wrong one");
    } else if (own.stream().anyMatch(each -> each.getVerdict() == Verdict.REMOVED_BY_OPERATOR)) {
      return new StayOut();
    }
    List<Report> reports = new ArrayList<>(own.stream().map(Reply::getFrom).toList());
    reports.add(self);
    for (Reply reply : own) {
      if (reply.getVerdict() == Verdict.MAY_REBUILD && hasSoundMajority(reply.getFrom(), running)) {
        return backoff(rebuilds).<Step>map(Wait::new).orElseGet(SetAside::new);
      }
    }
    return new Wait(
        running.stream()
            .max(Comparator.comparingLong(Report::getCommittedIndex))
            .map(newest -> damagedMajority(newest, reports).orElseGet(() -> obstacle(own)))
            .orElse(
                "no running member of its cluster answers, so its data are kept; if all members are"
                    + " damaged, restore a backup"));
  }

  /** A member whose file {@code join} is damaged does not know its cluster. */
  private static boolean isOfCluster(Report report, long clusterId) {
    boolean unknown = clusterId == 0 || (report.getStopped() && report.getClusterId() == 0);
    return unknown || report.getClusterId() == clusterId;
  }

  private static boolean runs(Report report) {
    return report.getClusterId() != 0 && !report.getStopped() && report.getMembersCount() > 0;
  }

  private static List<Peer> voters(Report report) {
    return report.getMembersList().stream().filter(Peer::getVoter).toList();
  }

  /** Whether a report is that of a listed member. */
  static boolean isOf(Report report, Peer member) {
    Peer sender = report.getSelf();
    return sender.getId() == member.getId()
        || (sender.getId() == 0 && sender.getName().equals(member.getName()));
  }

  private static boolean hasSoundMajority(Report witness, List<Report> running) {
    List<Peer> voters = voters(witness);
    List<Report> sound = running.stream().filter(each -> each.getDamage().isEmpty()).toList();
    return among(voters, sound).size() > voters.size() / 2;
  }

  private static List<Peer> among(List<Peer> members, List<Report> reports) {
    return members.stream()
        .filter(member -> reports.stream().anyMatch(report -> isOf(report, member)))
        .toList();
  }

  /**
   * What an operator has to do if the undamaged voters are no majority; otherwise empty.
   *
   * @param witness has the member list
   */
  static Optional<String> damagedMajority(Report witness, List<Report> reports) {
    List<Peer> voters = voters(witness);
    List<Peer> damaged =
        among(voters, reports.stream().filter(each -> !each.getDamage().isEmpty()).toList());
    if (damaged.isEmpty() || voters.size() - damaged.size() > voters.size() / 2) {
      return Optional.empty();
    }
    String remedy =
        reports.stream()
            .filter(each -> runs(each) && each.getDamage().isEmpty())
            .max(
                Comparator.comparingLong(Report::getCommittedIndex)
                    .thenComparing(each -> each.getSelf().getName()))
            .map(
                best ->
                    "the best survivor is %s: start it once with --force-new-cluster"
                        .formatted(best.getSelf().getName()))
            .orElse("no undamaged member answers: if there is none, restore a backup");
    String names = damaged.stream().map(Peer::getName).sorted().collect(Collectors.joining(", "));
    return Optional.of(
        "too many voters are damaged (%s) to rebuild one, so all data are kept; %s"
            .formatted(names, remedy));
  }

  private static String obstacle(List<Reply> replies) {
    return replies.stream()
        .map(Reply::getReason)
        .filter(reason -> !reason.isEmpty())
        .findFirst()
        .map(reason -> "its data are kept, because it could not join again: " + reason)
        .orElse("its data are kept until a majority of undamaged voters answers and has a leader");
  }

  /** Whether damage has returned so often that the member stays out. */
  static boolean givesUp(List<Duration> rebuilds) {
    return rebuilds.size() > PAUSES.size();
  }

  private static Optional<String> backoff(List<Duration> rebuilds) {
    if (givesUp(rebuilds)) {
      return Optional.of(
          "it was rebuilt %d times within a day, and stays out: its disk needs replacing"
              .formatted(rebuilds.size()));
    }
    return rebuilds.stream()
        .min(Comparator.naturalOrder())
        .map(latest -> PAUSES.get(rebuilds.size() - 1).minus(latest))
        .filter(left -> left.toMillis() > 0)
        .map(
            left ->
                "it was rebuilt shortly before, so the next rebuild waits until %d s after that; check its disk"
                    .formatted(PAUSES.get(rebuilds.size() - 1).toSeconds()));
  }
}
