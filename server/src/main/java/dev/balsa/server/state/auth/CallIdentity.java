package dev.balsa.server.state.auth;

import dev.balsa.server.platform.errors.EtcdError;

/**
 * The user behind a call that may last longer than its token. Thread-safe.
 *
 * <p>The token must be valid when the call starts. If it expires while the call waits, the user
 * remains authenticated, with their current permissions. If the token has been revoked, as by a new
 * password, the call has no user any more.
 */
public final class CallIdentity {

  private final Authority authority;
  private final Credentials credentials;

  /** As of the last time the credentials were found valid; null until then. */
  private volatile Caller recognized;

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
      recognized = caller;
      return caller;
    }
    // The token has expired or been revoked, or this member cannot tell whether it was.
    Caller before = recognized;
    return before != null && authority.hasSameCredential(before)
        ? new Caller(before.user(), now.revision())
        : caller;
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
   * The caller to whom the call's work in progress belongs, even if their token has expired. If it
   * began before authentication was enabled, only a certificate names one.
   *
   * @return null if the token may have been revoked, although there is a user of that name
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
    boolean revoked = now.user(owner.user()) != null && !authority.hasSameCredential(owner);
    return revoked ? null : new Caller(owner.user(), now.revision());
  }
}
