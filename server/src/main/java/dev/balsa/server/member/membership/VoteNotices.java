package dev.balsa.server.member.membership;

import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tells the operator about members without a vote. Node agent only. */
public final class VoteNotices {

  /** The kind of the notice about members that could vote; alert rules select it. */
  public static final String KIND = "voters";

  private static final Log LOG = Log.of(VoteNotices.class);

  private final HealthBoard board;
  private final long delayNanos;
  private String pending = "";
  private String shown = "";
  private long sinceNanos;

  /**
   * @param delayNanos how long advice must hold, so that a change in progress causes none
   */
  public VoteNotices(HealthBoard board, long delayNanos) {
    this.board = board;
    this.delayNanos = delayNanos;
  }

  /** Says that a member has no vote, and who has one; empty if it votes, or is not listed yet. */
  public static Optional<String> lackOfVote(List<MemberInfo> members, long self) {
    if (members.stream().noneMatch(each -> each.id() == self && each.learner())) {
      return Optional.empty();
    }
    return Optional.of(
        members.stream()
            .filter(each -> !each.learner())
            .map(each -> each.label() + " at " + String.join(" ", each.peerUrls()))
            .collect(
                Collectors.joining(
                    ", ", "this member has no vote, and needs a majority of the voters: ", "")));
  }

  /** Shows and logs the {@link GrowthPolicy#advice} for the leader's observation. */
  public void note(ClusterObservation cluster, long nowNanos) {
    String advice = GrowthPolicy.advice(cluster).orElse("");
    if (!advice.equals(pending)) {
      clear();
      pending = advice;
      sinceNanos = nowNanos;
    } else if (!advice.equals(shown) && nowNanos - sinceNanos >= delayNanos) {
      shown = advice;
      board.notice(KIND, advice);
      LOG.warnUnless(cluster.voters().size() >= 3, advice);
    }
  }

  /** Withdraws the notice, because this member no longer leads. */
  public void clear() {
    pending = "";
    shown = "";
    board.clear(KIND);
  }
}
