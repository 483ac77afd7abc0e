package dev.balsa.server.state.auth;

/**
 * The user on whose behalf a request runs; part of the header of a log entry.
 *
 * @param user empty for an unauthenticated caller
 * @param revision the auth revision at which the user was authenticated, unsigned; requests with an
 *     outdated revision are rejected; 0 for an unauthenticated caller
 */
public record Caller(String user, long revision) {

  /** An unauthenticated caller. */
  public static final Caller ANONYMOUS = new Caller("", 0);

  /**
   * The server itself, as root at every revision: it revokes expired leases and compacts old
   * revisions regardless of permissions. No client ever gets this revision.
   */
  public static final Caller SERVER = new Caller(AuthState.ROOT, -1);

  /** Whether the caller is authenticated. */
  public boolean isKnown() {
    return !user.isEmpty();
  }
}
