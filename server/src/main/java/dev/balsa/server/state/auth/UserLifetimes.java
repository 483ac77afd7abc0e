package dev.balsa.server.state.auth;

import dev.balsa.api.User;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * For each user, the auth revision since which they certainly have the same credential. It tells a
 * deleted user from a new one with that name, and an old password from the present one.
 *
 * <p>Unlike {@link Revocations}, it outlasts a snapshot that shows the same password. It is not
 * stored either, and applying an entry must never depend on it. The apply thread records a change
 * before it publishes the {@link AuthSnapshot}; any thread may read.
 */
final class UserLifetimes {

  /** Deleting a user and adding it again raise the auth revision once each. */
  private static final int CHANGES_TO_REPLACE = 2;

  private final Map<String, Long> since = new ConcurrentHashMap<>();

  /** Records that a user was added, or that their tokens were revoked. */
  void began(String user, long revision) {
    since.put(user, revision);
  }

  void deleted(String user) {
    since.remove(user);
  }

  /**
   * Accounts for the changes that a snapshot has skipped.
   *
   * @param before null when the member starts
   */
  void skipped(AuthSnapshot before, AuthSnapshot after) {
    // The order of removal has no visible effect.
    since.keySet().removeIf(name -> after.user(name) == null);
    for (String name : after.userNames()) {
      if (before == null || !after.isEnabled() || mayBeNew(name, before, after)) {
        began(name, after.revision());
      }
    }
  }

  /**
   * A hash has a random salt, so a new user does not get the old one's. A user without a password
   * may be new, unless there were too few changes to replace the user and grant each of its roles.
   */
  private static boolean mayBeNew(String name, AuthSnapshot before, AuthSnapshot after) {
    User earlier = before.user(name);
    User user = after.user(name);
    if (earlier == null || !user.getPassword().equals(earlier.getPassword())) {
      return true;
    }
    return user.getPassword().isEmpty()
        && after.revision() - before.revision() >= CHANGES_TO_REPLACE + user.getRolesCount();
  }

  /** Whether the user is known to have kept their credential ever since they were authenticated. */
  boolean hasSameCredential(Caller caller) {
    Long first = since.get(caller.user());
    return first != null && first <= caller.revision();
  }
}
