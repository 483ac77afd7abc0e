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

  /** The user as of the last time the credentials were found valid; null until then. */
  private volatile User recognized;

  /** The user who last passed a {@link #check}; null until then. */
  private volatile String admitted;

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
      recognized = now.user(caller.user());
      return caller;
    }
    // The token has expired or been revoked, or this member cannot tell whether it was.
    User before = recognized;
    return before != null && isUnchanged(before, now)
        ? new Caller(before.getName().toStringUtf8(), now.revision())
        : caller;
  }

  private static boolean isUnchanged(User before, AuthSnapshot now) {
    User present = now.user(before.getName().toStringUtf8());
    return present != null && present.getPassword().equals(before.getPassword());
  }

  /** Runs a permission check for the call: null if it is allowed, else the error. */
  public EtcdError check(Authority.AccessRule rule) {
    AuthSnapshot now = authority.snapshot();
    if (!now.isEnabled()) {
      return null;
    }
    Caller caller = callerAt(now);
    EtcdError error = caller == null ? EtcdError.INVALID_AUTH_TOKEN : rule.refusal(now, caller);
    if (error == null) {
      admitted = caller.user();
    }
    return error;
  }

  /**
   * The caller to whom the call's work in progress belongs, whatever has become of their token. If
   * it began before authentication was enabled, only a certificate names one.
   */
  public Caller ownerAt(AuthSnapshot now) {
    String user = credentials.token() == null ? credentials.commonName() : admitted;
    return user == null ? Caller.ANONYMOUS : new Caller(user, now.revision());
  }
}
