package dev.balsa.server.api.services;

import dev.balsa.api.WireExtension;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.state.apply.ClusterFeature;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.command.InternalAuthenticateRequest;
import dev.balsa.server.state.command.TokenUsesProto.TokenUse;
import dev.balsa.server.state.command.TokenUsesProto.TokenUses;
import java.util.List;
import java.util.function.Supplier;

/** Writes the use of simple tokens to the log, so that they stay valid on all members. */
record TokenUseReporter(ApiContext context) {

  /** The body of a log-in's entry, whose password was compared at this auth revision. */
  byte[] logIn(String user, String prefix, long authRevision) {
    return with(
        InternalAuthenticateRequest.newBuilder().setName(user).setSimpleToken(prefix),
        authRevision,
        context.authority().tokens().usesOfLogIn(user, prefix));
  }

  /** Proposes the reports that are due. A lost one is made up for by the token's next report. */
  void tick() {
    // Read first: a revocation that the uses miss then has a later revision.
    long authRevision = context.authority().snapshot().revision();
    Supplier<List<TokenUse>> due = context.authority()::takeTokenUses;
    for (List<TokenUse> uses = due.get(); !uses.isEmpty(); uses = due.get()) {
      if (storesTokens()) {
        byte[] body = with(InternalAuthenticateRequest.newBuilder(), authRevision, uses);
        context.writes().propose(CommandKind.AUTHENTICATE, body, outcome -> {});
      }
    }
  }

  private byte[] with(
      InternalAuthenticateRequest.Builder entry, long authRevision, List<TokenUse> uses) {
    if (!uses.isEmpty() && storesTokens()) {
      WireExtension.TOKEN_USES.set(
          entry,
          TokenUses.newBuilder()
              .setAuthRevision(authRevision)
              .addAllUses(uses)
              .build()
              .toByteString());
    }
    return entry.build().toByteArray();
  }

  private boolean storesTokens() {
    return context.cluster().has(ClusterFeature.STORED_TOKENS);
  }
}
