package dev.balsa.embedded;

import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.membership.VoteNotices;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether a member without a peer port needs more members for a quorum than this JVM has,
 * so that its start would wait for ever. Called by the member's consensus thread.
 */
final class QuorumCheck {

  /** The membership is only final when the member has stopped applying its log. */
  private static final int IDLE_TICKS = 100;

  private final int localMembers;
  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private long appliedIndex;
  private int idleTicks;

  QuorumCheck(int localMembers) {
    this.localMembers = localMembers;
  }

  /** Completes with the reason if a quorum is impossible. */
  CompletableFuture<String> failure() {
    return failure;
  }

  void tick(PeerHost self) {
    long voters = self.cluster().members().stream().filter(each -> !each.learner()).count();
    boolean learner =
        self.cluster().members().stream()
            .anyMatch(each -> each.learner() && each.id() == self.memberId());
    if (voters / 2 < localMembers - (learner ? 1 : 0)) {
      return;
    }
    long applied = self.status().getRaftAppliedIndex();
    idleTicks = applied == appliedIndex ? idleTicks + 1 : 0;
    appliedIndex = applied;
    if (idleTicks == IDLE_TICKS) {
      failure.complete(
          "belongs to a cluster of %d voting members, whose majority is not in this JVM: start it with its former join(), members(), observerOf() or listen-peer-urls"
                  .formatted(voters)
              + VoteNotices.lackOfVote(self.cluster().members(), self.memberId())
                  .map("; "::concat)
                  .orElse(""));
    }
  }
}
