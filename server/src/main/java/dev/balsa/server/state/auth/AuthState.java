package dev.balsa.server.state.auth;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.Permission;
import dev.balsa.api.Role;
import dev.balsa.api.User;
import dev.balsa.api.UserAddOptions;
import dev.balsa.mvcc.Store;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.command.TokenUsesProto.TokenUse;
import dev.balsa.server.state.command.TokenUsesProto.TokenUses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The replicated users, roles and permissions.
 *
 * <p>Belongs to the apply thread; {@link #snapshot()} may be read from any thread. Every change is
 * written in the store's open batch, and so becomes durable together with the applied index it
 * belongs to. Changes return null, or etcd's error if they had no effect. The {@link TokenProvider}
 * and the {@link TokenTable} are notified of changes that affect tokens.
 */
public final class AuthState {

  /** The name of the superuser and of their role. */
  static final String ROOT = "root";

  private final AuthTables tables;
  private final TokenProvider tokens;
  private final TokenTable storedTokens;
  private final Revocations revocations = new Revocations();
  private final UserLifetimes lifetimes = new UserLifetimes();
  private volatile AuthSnapshot snapshot;

  private AuthState(Store store, TokenProvider tokens) {
    this.tables = new AuthTables(store);
    this.tokens = tokens;
    this.storedTokens = new TokenTable(store);
  }

  /**
   * Reads users and roles from a store.
   *
   * @throws IllegalStateException if a record cannot be read
   */
  public static AuthState load(Store store, TokenProvider tokens) {
    AuthState state = new AuthState(store, tokens);
    state.reload();
    return state;
  }

  /** Reloads users and roles after the store was replaced by a snapshot of another member. */
  public synchronized void reload() {
    tables.load();
    storedTokens.load();
    AuthSnapshot loaded = tables.snapshot();
    if (snapshot == null || loaded.revision() != snapshot.revision() || !loaded.isEnabled()) {
      tokens.clear(); // the skipped entries may have revoked any of them
      revocations.revokeAll(tables.users().keySet(), loaded.revision());
    }
    lifetimes.skipped(snapshot, loaded);
    snapshot = loaded;
  }

  /** Users and roles as of the last applied command. Any thread. */
  public AuthSnapshot snapshot() {
    return snapshot;
  }

  /** Whether authentication is enabled, or has been disabled. Any thread. */
  boolean wasEverEnabled() {
    return tables.wasEverEnabled();
  }

  private void publish() {
    snapshot = tables.snapshot();
  }

  private EtcdError changed() {
    tables.raiseRevision();
    publish();
    return null;
  }

  /** Enables authentication. Has no effect if it is enabled already. */
  public EtcdError enable() {
    User root = tables.user(ROOT);
    if (tables.isEnabled()) {
      return null;
    } else if (root == null) {
      return EtcdError.ROOT_USER_NOT_EXIST;
    } else if (!root.getRolesList().contains(ROOT)) {
      return EtcdError.ROOT_ROLE_NOT_EXIST;
    }
    tables.setEnabled(true);
    publish();
    return null;
  }

  /** Disables authentication and revokes all tokens. */
  public synchronized EtcdError disable() {
    if (!tables.isEnabled()) {
      return null;
    }
    tables.setEnabled(false);
    tokens.clear();
    storedTokens.clear();
    revocations.revokeAll(tables.users().keySet(), nextRevision());
    tables.users().keySet().forEach(user -> lifetimes.began(user, nextRevision()));
    return changed();
  }

  /**
   * Applies a log-in whose password has been verified: the token is valid on this member from now
   * on.
   *
   * @param token the complete token; empty if tokens are not kept in memory
   * @param uses what the log-in's entry has for the {@link TokenTable}; empty before format 3
   * @return null if the log-in succeeds
   */
  public EtcdError logIn(String userName, String token, List<TokenUse> uses) {
    User user = tables.user(userName);
    if (!tables.isEnabled()) {
      return EtcdError.AUTH_NOT_ENABLED;
    } else if (user == null || user.getOptions().getNoPassword()) {
      return EtcdError.AUTH_FAILED;
    }
    if (!token.isEmpty() && uses.isEmpty()) {
      tokens.assign(userName, token);
    } else if (!token.isEmpty()) {
      tokens.assign(userName, token, uses.get(0).getExpiresMillis());
    }
    return null;
  }

  /**
   * Assigns a token outside the log. A change that revokes tokens is atomic for this call: either
   * it revokes this one, too, or {@link #snapshot} shows it afterwards. Any thread.
   */
  synchronized void assignToken(String userName, String token) {
    tokens.assign(userName, token);
  }

  /** Stores the uses of tokens, unless a change since their report may have revoked them. */
  public void recordUses(TokenUses report) {
    if (tables.isEnabled() && report.getAuthRevision() == snapshot.revision()) {
      report.getUsesList().forEach(storedTokens::record);
    }
  }

  /** See {@link TokenProvider#takeUses}. Any thread. */
  List<TokenUse> takeUses() {
    return tokens.takeUses(storedTokens::lastUse);
  }

  /** Passes a stored token to the provider; returns whether there is one. Any thread. */
  boolean restoreToken(String token) {
    ByteString digest = SimpleTokens.digestOf(token);
    if (storedTokens.lastUse(digest) == null) {
      return false; // strangers do not get to hold up the apply thread
    }
    synchronized (this) {
      TokenUse unrevoked = storedTokens.lastUse(digest);
      if (unrevoked != null) {
        tokens.restore(token, unrevoked);
      }
      return unrevoked != null;
    }
  }

  private void revokeTokens(String user) {
    tokens.revoke(user);
    storedTokens.revoke(user);
    revocations.revoke(user, nextRevision());
    lifetimes.began(user, nextRevision());
  }

  /** The auth revision of the change that is being applied. */
  private long nextRevision() {
    return snapshot.revision() + 1;
  }

  /** See {@link Revocations#isUnrevoked}. Any thread. */
  boolean isUnrevoked(Caller caller) {
    return revocations.isUnrevoked(caller);
  }

  /** See {@link UserLifetimes#hasSameCredential}. Any thread. */
  boolean hasSameCredential(Caller caller) {
    return lifetimes.hasSameCredential(caller);
  }

  /**
   * Adds a user.
   *
   * @param requestId salt for a plain-text password, which only old etcd logs contain
   */
  public EtcdError addUser(AuthUserAddRequest r, long requestId) {
    if (r.getName().isEmpty()) {
      return EtcdError.USER_EMPTY;
    } else if (tables.user(r.getName()) != null) {
      return EtcdError.USER_ALREADY_EXIST;
    }
    ByteString hash = ByteString.EMPTY;
    if (!r.getOptions().getNoPassword()) {
      hash = Passwords.stored(r.getPassword(), r.getHashedPassword(), requestId);
      if (hash == null) {
        return EtcdError.NO_PASSWORD_USER;
      }
    }
    UserAddOptions options = r.hasOptions() ? r.getOptions() : UserAddOptions.getDefaultInstance();
    tables.put(
        User.newBuilder()
            .setName(ByteString.copyFromUtf8(r.getName()))
            .setPassword(hash)
            .setOptions(options)
            .build());
    revocations.revoke(r.getName(), nextRevision()); // those of an earlier user with this name
    lifetimes.began(r.getName(), nextRevision());
    return changed();
  }

  /** Removes a user and revokes their tokens. */
  public synchronized EtcdError deleteUser(String name) {
    if (tables.isEnabled() && name.equals(ROOT)) {
      return EtcdError.INVALID_AUTH_MGMT;
    } else if (tables.user(name) == null) {
      return EtcdError.USER_NOT_FOUND;
    }
    tables.deleteUser(name);
    revokeTokens(name);
    revocations.remove(name);
    lifetimes.deleted(name);
    return changed();
  }

  /**
   * Changes a user's password and revokes their tokens.
   *
   * @param requestId as for {@link #addUser}
   */
  public synchronized EtcdError changePassword(AuthUserChangePasswordRequest r, long requestId) {
    User user = tables.user(r.getName());
    if (user == null) {
      return EtcdError.USER_NOT_FOUND;
    }
    ByteString hash = ByteString.EMPTY;
    if (!user.getOptions().getNoPassword()) {
      hash = Passwords.stored(r.getPassword(), r.getHashedPassword(), requestId);
      if (hash == null) {
        return EtcdError.NO_PASSWORD_USER;
      }
    }
    tables.put(user.toBuilder().setPassword(hash).build());
    revokeTokens(r.getName());
    return changed();
  }

  /** Grants a role to a user. Has no effect if they have it already. */
  public EtcdError grantRole(String userName, String roleName) {
    User user = tables.user(userName);
    if (user == null) {
      return EtcdError.USER_NOT_FOUND;
    } else if (!roleName.equals(ROOT) && tables.role(roleName) == null) {
      return EtcdError.ROLE_NOT_FOUND;
    } else if (user.getRolesList().contains(roleName)) {
      return null;
    }
    List<String> roles = new ArrayList<>(user.getRolesList());
    roles.add(roleName);
    roles.sort(AuthSnapshot.BYTE_ORDER); // etcd uses a binary search on them
    tables.put(user.toBuilder().clearRoles().addAllRoles(roles).build());
    return changed();
  }

  /** Revokes a role from a user. */
  public EtcdError revokeRole(String userName, String roleName) {
    User user = tables.user(userName);
    if (tables.isEnabled() && userName.equals(ROOT) && roleName.equals(ROOT)) {
      return EtcdError.INVALID_AUTH_MGMT;
    } else if (user == null) {
      return EtcdError.USER_NOT_FOUND;
    } else if (!user.getRolesList().contains(roleName)) {
      return EtcdError.ROLE_NOT_GRANTED;
    }
    tables.put(without(user, roleName));
    return changed();
  }

  private static User without(User user, String roleName) {
    List<String> left = new ArrayList<>(user.getRolesList());
    left.removeIf(roleName::equals);
    return user.toBuilder().clearRoles().addAllRoles(left).build();
  }

  /** Adds a role without permissions. */
  public EtcdError addRole(String name) {
    if (name.isEmpty()) {
      return EtcdError.ROLE_EMPTY;
    } else if (tables.role(name) != null) {
      return EtcdError.ROLE_ALREADY_EXIST;
    }
    tables.put(Role.newBuilder().setName(ByteString.copyFromUtf8(name)).build());
    return changed();
  }

  /**
   * Removes a role, also from all users who have it. Their tokens stay valid, as in etcd. They do
   * leave the {@link TokenTable}, because every release must store the same for this entry; the
   * next report of their use stores them again.
   */
  public synchronized EtcdError deleteRole(String name) {
    if (tables.isEnabled() && name.equals(ROOT)) {
      return EtcdError.INVALID_AUTH_MGMT;
    } else if (tables.role(name) == null) {
      return EtcdError.ROLE_NOT_FOUND;
    }
    tables.deleteRole(name);
    for (User user : List.copyOf(tables.users().values())) {
      if (user.getRolesList().contains(name)) {
        tables.put(without(user, name));
        storedTokens.revoke(user.getName().toStringUtf8());
      }
    }
    return changed();
  }

  /**
   * Grants a permission to a role. It replaces an existing one for the same range.
   *
   * @param permission null if the request has none
   */
  public EtcdError grantPermission(String roleName, Permission permission) {
    if (permission == null) {
      return EtcdError.PERMISSION_NOT_GIVEN;
    } else if (!isRange(permission)) {
      return EtcdError.INVALID_AUTH_MGMT;
    }
    Role role = tables.role(roleName);
    if (role == null) {
      return EtcdError.ROLE_NOT_FOUND;
    }
    List<Permission> permissions = new ArrayList<>(role.getKeyPermissionList());
    permissions.removeIf(sameRange(permission.getKey(), permission.getRangeEnd()));
    permissions.add(permission);
    permissions.sort(PermissionOrder.BY_RANGE);
    tables.put(role.toBuilder().clearKeyPermission().addAllKeyPermission(permissions).build());
    return changed();
  }

  /** Whether the range of a permission can contain keys. */
  private static boolean isRange(Permission permission) {
    ByteString key = permission.getKey();
    ByteString end = permission.getRangeEnd();
    return !key.isEmpty()
        && (end.isEmpty()
            || KeyIntervals.isOpen(end)
            || PermissionOrder.KEYS.compare(key, end) < 0);
  }

  /** Revokes a role's permission for exactly this range. */
  public EtcdError revokePermission(String roleName, ByteString key, ByteString rangeEnd) {
    Role role = tables.role(roleName);
    if (role == null) {
      return EtcdError.ROLE_NOT_FOUND;
    }
    List<Permission> left = new ArrayList<>(role.getKeyPermissionList());
    if (!left.removeIf(sameRange(key, rangeEnd))) {
      return EtcdError.PERMISSION_NOT_GRANTED;
    }
    tables.put(role.toBuilder().clearKeyPermission().addAllKeyPermission(left).build());
    return changed();
  }

  private static Predicate<Permission> sameRange(ByteString key, ByteString rangeEnd) {
    return other -> other.getKey().equals(key) && other.getRangeEnd().equals(rangeEnd);
  }

  /** The order in which a role's permissions are kept and shown. */
  static final class PermissionOrder {

    static final Comparator<ByteString> KEYS = ByteString.unsignedLexicographicalComparator();

    static final Comparator<Permission> BY_RANGE =
        Comparator.comparing(Permission::getKey, KEYS).thenComparing(Permission::getRangeEnd, KEYS);

    private PermissionOrder() {}
  }
}
