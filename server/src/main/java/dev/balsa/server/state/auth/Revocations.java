package dev.balsa.server.state.auth;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * For each user, the auth revision since which no change has revoked their tokens.
 *
 * <p>This is not stored, so it reaches back only to the member's start or last snapshot, and
 * applying an entry must never depend on it. The apply thread records a change before it publishes
 * the {@link AuthSnapshot}; any thread may read.
 */
final class Revocations {

  private final Map<String, Long> validFrom = new ConcurrentHashMap<>();

  /** Revokes the tokens that a user has got before this revision. */
  void revoke(String user, long revision) {
    validFrom.put(user, revision);
  }

  /** Does so for all users, and forgets those that no longer exist. */
  void revokeAll(Set<String> users, long revision) {
    // The order of removal has no visible effect.
    validFrom.keySet().retainAll(users);
    users.forEach(user -> revoke(user, revision));
  }

  void remove(String user) {
    validFrom.remove(user);
  }

  /** Whether the user is known to have kept their tokens since they were authenticated. */
  boolean isUnrevoked(Caller caller) {
    Long first = validFrom.get(caller.user());
    return first != null && first <= caller.revision();
  }
}
