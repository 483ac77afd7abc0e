package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinContext.Answer;
import dev.balsa.server.cluster.join.JoinProto.Reply.Verdict;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Stored;
import dev.balsa.server.member.MemberRemovedException;
import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** A member that has learnt of its removal asks the cluster whether it may join again. */
record RemovedPhase(JoinContext context) implements Phase {

  private static final Log LOG = Log.of(RemovedPhase.class);

  @Override
  public Report report() {
    Stored stored = context.file().content();
    return context
        .report(stored.getMemberId())
        .setHasData(true)
        .setClusterId(stored.getClusterId())
        .build();
  }

  @Override
  public long pauseNanos() {
    return TimeUnit.SECONDS.toNanos(1);
  }

  @Override
  public Set<String> otherUrls() {
    return context.file().peerUrls();
  }

  @Override
  public void onSurvey(Survey.Result result) throws IOException {
    for (Answer answer : result.answers()) {
      Verdict verdict = context.trusts(answer.proof()) ? answer.reply().getVerdict() : Verdict.NONE;
      if (verdict == Verdict.REMOVED_BY_OPERATOR) {
        LOG.warn(
            ("an operator has removed this member, so it has no vote and stays out; %s is still a"
                    + " member. To join as a new member, move %s away and start again")
                .formatted(
                    Reports.describe(answer.report().getSelf()), context.config().dataDir()));
        context.driver().fail(new MemberRemovedException());
        return;
      } else if (verdict == Verdict.REMOVED_AUTOMATICALLY) {
        orderRejoin(context);
        context.driver().fail(new RestartRequiredException("this member was removed"));
        return;
      }
    }
    context
        .driver()
        .waitFor(
            "this member was removed from cluster %x, and no member of it answers whether it may join again; if that cluster is gone, move %s away, or continue with its data by --force-new-cluster"
                .formatted(context.file().content().getClusterId(), context.config().dataDir()));
  }

  /** Makes the next start set the data aside. */
  static void orderRejoin(JoinContext context) throws IOException {
    long memberId = context.file().content().getMemberId();
    LOG.warnUnless(
        context.config().ephemeral(),
        "this member will set its data aside and join anew: it was removed automatically",
        "member-id",
        Long.toHexString(memberId));
    context.moves().orderSetAside(memberId);
  }
}
