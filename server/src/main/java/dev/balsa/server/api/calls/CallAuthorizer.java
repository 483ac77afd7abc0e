package dev.balsa.server.api.calls;

import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.ReadApi;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.server.state.auth.Credentials;
import java.util.function.BooleanSupplier;

/**
 * Checks whether callers have permission for their calls. While authentication is disabled, a check
 * is one volatile read.
 *
 * <p>Writes are checked again when they are applied, and that result counts; the check here keeps
 * writes out of the log that would only be refused there. A member that lags must not refuse what
 * has been permitted meanwhile, so it catches up and checks again before it refuses a call.
 */
public record CallAuthorizer(ClusterView cluster, ReadApi reads, Authority authority) {

  /** Whether authentication is disabled, as far as this member knows. */
  public boolean isAuthDisabled() {
    return !authority.isEnabled();
  }

  /** Checks against this member's state: null if the call is permitted. */
  public EtcdError refusal(Credentials credentials, Authority.AccessRule rule) {
    return authority.check(credentials, rule);
  }

  /** Checks against this member's state and fails the call if it is not permitted. */
  public boolean isPermitted(UnaryCall call, Authority.AccessRule rule) {
    EtcdError refused = isAuthDisabled() ? null : refusal(call.credentials(), rule);
    if (refused != null) {
      call.fail(refused);
    }
    return refused == null;
  }

  /**
   * Returns the same check for a stream, to run at its start and before each of its parts. It ends
   * the stream if that has lost its permission or its credential, but not if its token has expired.
   */
  public BooleanSupplier checkOf(StreamCall call, Authority.AccessRule rule) {
    CallIdentity identity = new CallIdentity(authority, call.credentials());
    return () -> {
      EtcdError refused = identity.check(rule);
      if (refused != null) {
        call.fail(refused);
      }
      return refused == null;
    };
  }

  /**
   * Runs a step if the call is permitted, and fails the call otherwise. This member catches up
   * before it refuses a call.
   */
  public void authorize(UnaryCall call, Authority.AccessRule rule, Runnable go) {
    if (isAuthDisabled() || refusal(call.credentials(), rule) == null) {
      go.run();
    } else {
      afterCatchUp(
          call,
          () -> {
            if (isPermitted(call, rule)) {
              go.run();
            }
          });
    }
  }

  /**
   * Runs a step if the call is permitted by the current users and roles of the cluster. For changes
   * that are not checked again when they are applied: a member that lags may not know yet that a
   * role was revoked, or that authentication was enabled.
   */
  public void authorizeAfterCatchUp(UnaryCall call, Authority.AccessRule rule, Runnable step) {
    Runnable check =
        () -> {
          call.noteUser();
          if (!call.isEnded() && isPermitted(call, rule)) {
            step.run();
          }
        };
    afterCatchUp(call, () -> call.continueOnLoop(check));
  }

  /** Whether the token was issued by a log entry that this member has not applied yet. */
  public boolean isBehind(Credentials credentials) {
    long index = authority.knownFrom(credentials);
    return index != 0 && index > cluster.status().appliedIndex();
  }

  /** Continues once this member has applied everything that any member acknowledged before. */
  public void afterCatchUp(OpenCall call, Runnable go) {
    reads.linearize(WaitingRead.of(call, ReadReply.of(view -> go.run(), call::fail)));
  }

  /** Permitted to every authenticated caller. */
  public static final Authority.AccessRule KNOWN = AuthSnapshot::mustBeKnown;

  /** Permitted to root only. */
  public static final Authority.AccessRule ROOT = AuthSnapshot::mayAdminister;
}
