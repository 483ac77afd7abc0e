package dev.balsa.server.api.audit;

import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.Credentials;

/**
 * The user of one call. It is noted when the call arrives, because the token may be invalid at the
 * end: it has expired, or the call itself has revoked it. Thread-safe.
 */
public final class AuditedCaller {

  private final Authority authority;
  private final Credentials credentials;
  private volatile String user = "";

  AuditedCaller(Authority authority, Credentials credentials) {
    this.authority = authority;
    this.credentials = credentials;
    identify();
  }

  /** Notes the user unless that is done; a member that lags knows a token only later. */
  public void identify() {
    if (user.isEmpty()) {
      Caller caller = authority.identify(credentials, authority.snapshot());
      if (caller != null && !caller.user().isEmpty()) {
        user = caller.user();
      }
    }
  }

  /** The authenticated user; empty if there is none. */
  String user() {
    return user;
  }
}
