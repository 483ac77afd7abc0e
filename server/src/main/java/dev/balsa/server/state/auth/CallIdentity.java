package dev.balsa.server.state.auth;

import dev.balsa.api.User;
import dev.balsa.server.platform.errors.EtcdError;

/**
 * The user behind a call that may last longer than its token. Thread-safe.
 *
 * <p>The token must be valid when the call starts. If it expires while the call waits, the user
 * remains authenticated, with their current permissions. If the user has been deleted or their
 * password changed, a valid token is required again.
 */
public final class CallIdentity {

  private final Authority authority;
  private final Credentials credentials;

  /** A caller, and their user's record at the caller's revision. */
  private record Recognized(Caller caller, User user) {}

  /** As of the last time the credentials were found valid; null until then. */
  private volatile Recognized recognized;

  /** The caller who last passed a {@link #check}; null until then. */
  private volatile Caller admitted;

  public CallIdentity(Authority authority, Credentials credentials) {
    this.authority = authority;
    this.credentials = credentials;
  }

  /** The caller on whose behalf the call runs; null if its credentials are not valid. */
  public Caller callerAt(AuthSnapshot now) {
    Caller caller = authority.identify(credentials, now);
    if (!now.isEnabled()) {
      return caller;
    } else if (caller != null && caller.revision() == now.revision()) {
      recognized = new Recognized(caller, now.user(caller.user()));
      return caller;
    }
    // The token has expired or been revoked, or this member cannot tell whether it was.
    Recognized before = recognized;
    return before != null && isUnchanged(before, now)
        ? new Caller(before.caller().user(), now.revision())
        : caller;
  }

  private boolean isUnchanged(Recognized before, AuthSnapshot now) {
    User present = now.user(before.caller().user());
    return present != null
        && before.user() != null
        && present.getPassword().equals(before.user().getPassword())
        && authority.stillExists(before.caller());
  }

  /** Runs a permission check for the call: null if it is allowed, else the error. */
  public EtcdError check(Authority.AccessRule rule) {
    AuthSnapshot now = authority.snapshot();
    if (!now.isEnabled()) {
      return null;
    }
    Caller caller = callerAt(now);
    EtcdError error = Authority.refusal(now, caller, rule);
    if (error == null) {
      admitted = caller;
    }
    return error;
  }

  /**
   * The caller to whom the call's work in progress belongs, whatever has become of their token. If
   * it began before authentication was enabled, only a certificate names one.
   *
   * @return null if the user of that name may be a new one, who must not inherit the work
   */
  public Caller ownerAt(AuthSnapshot now) {
    if (credentials.token() == null) {
      String name = credentials.commonName();
      return name == null ? Caller.ANONYMOUS : new Caller(name, now.revision());
    }
    Caller owner = admitted;
    if (owner == null || !now.isEnabled()) {
      return Caller.ANONYMOUS;
    }
    boolean mayBeReplaced = now.user(owner.user()) != null && !authority.stillExists(owner);
    return mayBeReplaced ? null : new Caller(owner.user(), now.revision());
  }
}
