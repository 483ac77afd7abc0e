package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Reply.Verdict;
import dev.balsa.server.cluster.join.JoinProto.Request;
import dev.balsa.server.cluster.join.JoinSecret.Proof;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.function.Consumer;

/** Decides whether an empty member may join, which gives it all data. Agent only. */
final class Admission {

  static final String WRONG_SECRET =
      "the join secrets differ; give all members the same --balsa-join-secret-file";

  static final String UNPROTECTED =
      "authentication is enabled without peer certificates or a join secret, so no new member"
          + " is admitted and the peer port is unprotected; set --balsa-join-secret-file or"
          + " --peer-trusted-ca-file on all members";

  private static final Log LOG = Log.of(Admission.class);

  private final JoinContext context;
  private final MemberApi api;
  private boolean warned;

  Admission(JoinContext context, MemberApi api) {
    this.context = context;
    this.api = api;
  }

  void decide(Request request, Proof proof, Consumer<Reply.Builder> reply) {
    Peer applicant = request.getFrom().getSelf();
    String refusal = refusal(request, proof);
    if (!refusal.isEmpty()) {
      LOG.warn("refused a new member: " + refusal, "member", Reports.describe(applicant));
      reply.accept(Reply.newBuilder().setVerdict(Verdict.REFUSED).setReason(refusal));
    } else if (!api.cluster().autopilot().enabled()) {
      reply.accept(tryAgain(EtcdError.NOT_CAPABLE));
    } else {
      // This member's state may be old, and authentication may have been enabled since.
      api.reads()
          .linearize(
              ReadReply.of(
                  view -> context.driver().post(() -> propose(request, proof, reply)),
                  error -> context.driver().post(() -> reply.accept(tryAgain(error)))));
    }
  }

  /** Tells a member that has stopped with damage whether the cluster works without it. */
  void confirmRebuild(Request request, Proof proof, Consumer<Reply.Builder> reply) {
    String refusal = refusal(request, proof);
    if (!refusal.isEmpty()) {
      reply.accept(Reply.newBuilder().setVerdict(Verdict.REFUSED).setReason(refusal));
    } else if (!api.cluster().autopilot().enabled()) {
      reply.accept(tryAgain(EtcdError.NOT_CAPABLE));
    } else if (!api.cluster().status().hasLeader()) {
      reply.accept(Reply.newBuilder()); // at once, because the caller needs the report
    } else {
      Consumer<Verdict> answer =
          verdict ->
              context.driver().post(() -> reply.accept(Reply.newBuilder().setVerdict(verdict)));
      api.reads()
          .linearize(
              ReadReply.of(
                  view -> answer.accept(Verdict.MAY_REBUILD),
                  error -> answer.accept(Verdict.NONE)));
    }
  }

  private void propose(Request request, Proof proof, Consumer<Reply.Builder> reply) {
    if (!refusal(request, proof).isEmpty()) {
      decide(request, proof, reply);
      return;
    }
    Peer applicant = request.getFrom().getSelf();
    api.membership()
        .changeMembers(
            new MemberChange.Admit(
                request.getAdmit(),
                applicant.getName(),
                applicant.getUrlsList(),
                applicant.getZone(),
                applicant.getEphemeral()),
            outcome -> context.driver().post(() -> reply.accept(verdict(outcome))));
  }

  private String refusal(Request request, Proof proof) {
    if (proof == Proof.WRONG) {
      return WRONG_SECRET;
    } else if (proof == Proof.MISSING) {
      return "the cluster has a join secret; set --balsa-join-secret-file on the new member";
    } else if (admitsNoOne()) {
      return "authentication is enabled, so a new member needs a peer certificate or the join"
          + " secret; set --balsa-join-secret-file or --peer-trusted-ca-file on all members";
    }
    // After an operator has changed the stored number, all members still have the old setting.
    AutopilotState state = api.cluster().autopilot();
    int voters = request.getFrom().getVoters();
    // A cluster that grows may get its new members before the old ones have the new setting.
    boolean followsSettings = api.cluster().votersFollowSettings();
    if (state.enabled()
        && request.getVotersGiven()
        && voters != state.voters()
        && voters != context.config().voters()
        && !(voters > state.voters() && followsSettings)) {
      return "--balsa-voters is %d, but the cluster has %d; correct the flag, or run balsactl cluster set-voters %d (in Java: ClusterAdmin.setVoters(%d))"
          .formatted(voters, state.voters(), voters, voters);
    }
    return "";
  }

  private boolean admitsNoOne() {
    JoinConfig config = context.config();
    return api.authority().isEnabled() && !config.secret().isSet() && !config.peerCertificates();
  }

  /** Warns, once after each {@code auth enable}, that lost members cannot be replaced. */
  void warnIfClosed() {
    boolean closed = admitsNoOne();
    if (closed && !warned) {
      LOG.warn(UNPROTECTED);
    }
    warned = closed;
  }

  private static Reply.Builder verdict(CommandOutcome outcome) {
    if (!(outcome instanceof CommandOutcome.Failed failed)) {
      return Reply.newBuilder().setVerdict(Verdict.ADMITTED);
    }
    return failed.error() == EtcdError.MEMBER_NOT_FOUND
        ? Reply.newBuilder().setVerdict(Verdict.REMOVED_AUTOMATICALLY)
        : tryAgain(failed.error());
  }

  private static Reply.Builder tryAgain(EtcdError error) {
    return Reply.newBuilder()
        .setVerdict(Verdict.TRY_AGAIN)
        .setReason(
            error == EtcdError.NOT_CAPABLE
                ? "the cluster does not manage its membership until all voters run with --balsa-join"
                : error.text());
  }
}
