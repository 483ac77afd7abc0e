package dev.balsa.server.state.auth;

import dev.balsa.api.User;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * For each name, the auth revision since which it certainly means the same user. It tells a deleted
 * user from a new one with that name.
 *
 * <p>Like {@link Revocations}, this is not stored, and applying an entry must never depend on it.
 * The apply thread records a change before it publishes the {@link AuthSnapshot}; any thread may
 * read.
 */
final class UserLifetimes {

  /** Deleting a user and adding it again raise the auth revision once each. */
  private static final int CHANGES_TO_REPLACE = 2;

  private final Map<String, Long> since = new ConcurrentHashMap<>();

  void added(String user, long revision) {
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
      if (before == null || mayBeNew(name, before, after)) {
        added(name, after.revision());
      }
    }
  }

  /**
   * A hash has a random salt, so a new user does not get the old one's. A new password looks like a
   * new user, unless there were too few changes to replace the user and grant each of its roles.
   */
  private static boolean mayBeNew(String name, AuthSnapshot before, AuthSnapshot after) {
    User earlier = before.user(name);
    User user = after.user(name);
    if (earlier == null) {
      return true;
    }
    boolean sameHash =
        !user.getPassword().isEmpty() && user.getPassword().equals(earlier.getPassword());
    return !sameHash
        && after.revision() - before.revision() >= CHANGES_TO_REPLACE + user.getRolesCount();
  }

  /** Whether the user is known to have existed ever since they were authenticated. */
  boolean stillExists(Caller caller) {
    Long first = since.get(caller.user());
    return first != null && first <= caller.revision();
  }
}
