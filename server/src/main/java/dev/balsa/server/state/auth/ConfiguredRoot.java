package dev.balsa.server.state.auth;

import static dev.balsa.server.state.auth.AuthState.ROOT;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.User;
import dev.balsa.mvcc.Store;
import dev.balsa.server.state.command.InternalRaftRequest;

/**
 * Recognizes the user root that a member creates from its configured password. The member would
 * create it again in an empty store, so it is no write of a client. Any other password is one.
 */
public final class ConfiguredRoot {

  /** Empty if none is configured. */
  private final String password;

  public ConfiguredRoot(String password) {
    this.password = password;
  }

  /** Each of these raises the auth revision once; any other change shows an operator at work. */
  public static int stepsDone(AuthSnapshot auth) {
    if (auth.role(ROOT) == null) {
      return 0;
    } else if (auth.user(ROOT) == null) {
      return 1;
    }
    return auth.user(ROOT).getRolesList().contains(ROOT) ? 3 : 2;
  }

  /** Whether a store has never had another user or role. */
  public boolean isAllIn(Store store) {
    AuthTables tables = new AuthTables(store);
    tables.load();
    AuthSnapshot auth = tables.snapshot();
    User root = auth.user(ROOT);
    return auth.revision() <= AuthTables.FIRST_REVISION + (password.isEmpty() ? 0 : stepsDone(auth))
        && (root == null || hasPassword(root.getPassword()));
  }

  /** Whether an entry of the log is a step of its creation. */
  public boolean isStep(InternalRaftRequest entry) {
    if (password.isEmpty()) {
      return false;
    } else if (entry.hasAuthUserAdd()) {
      AuthUserAddRequest user = entry.getAuthUserAdd();
      return user.getName().equals(ROOT)
          && hasPassword(Passwords.stored(user.getPassword(), user.getHashedPassword(), 0));
    }
    return entry.hasAuthEnable()
        || entry.getAuthRoleAdd().getName().equals(ROOT)
        || (entry.getAuthUserGrantRole().getUser().equals(ROOT)
            && entry.getAuthUserGrantRole().getRole().equals(ROOT));
  }

  private boolean hasPassword(ByteString hash) {
    return hash != null && Passwords.matches(password, hash);
  }
}
