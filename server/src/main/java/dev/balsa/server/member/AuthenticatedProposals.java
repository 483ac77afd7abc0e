package dev.balsa.server.member;

import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.server.state.auth.Caller;

/**
 * Proposes commands on behalf of an authenticated user.
 *
 * <p>If users or roles change while a command is under way, it is refused when it is applied,
 * because its caller was authorized at an old revision. This member knows the new revision by then,
 * authorizes the caller again and retries; the client does not notice.
 */
public record AuthenticatedProposals(WriteApi writes, Authority authority, CallIdentity identity) {

  /** If users and roles change faster than that, the client gets the error. */
  private static final int MAX_ATTEMPTS = 5;

  /** Proposes a command, and retries it if necessary. */
  public void propose(CommandKind kind, byte[] body, CommandReply reply) {
    propose(kind, body, reply, 1);
  }

  private void propose(CommandKind kind, byte[] body, CommandReply reply, int attempt) {
    Caller caller = currentCaller();
    if (caller == null) {
      reply.done(new CommandOutcome.Failed(EtcdError.INVALID_AUTH_TOKEN));
      return;
    }
    KeptRequest kept = new KeptRequest(kind, body);
    writes.propose(
        kind,
        body,
        caller,
        reply.instead(
            kept::encoded,
            outcome -> {
              if (attempt < MAX_ATTEMPTS && isOutdated(outcome) && isOther(caller)) {
                propose(kind, kept.body(), reply, attempt + 1);
              } else {
                reply.done(outcome);
              }
            }));
  }

  private static boolean isOutdated(CommandOutcome outcome) {
    return outcome instanceof CommandOutcome.Failed failed
        && (failed.error() == EtcdError.AUTH_OLD_REVISION
            || failed.error() == EtcdError.USER_EMPTY);
  }

  /** Whether the caller is authorized differently now. */
  private boolean isOther(Caller before) {
    return !before.equals(currentCaller());
  }

  private Caller currentCaller() {
    return identity.callerAt(authority.snapshot());
  }
}
