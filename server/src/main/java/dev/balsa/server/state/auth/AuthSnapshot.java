package dev.balsa.server.state.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.balsa.api.Role;
import dev.balsa.api.User;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.PermissionCache.UserPermissions;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Users, roles and whether authentication is enabled, at one auth revision. Immutable; any thread.
 *
 * <p>Permission checks return null if the request is allowed, else etcd's error.
 */
public final class AuthSnapshot {

  /** The order in which etcd sorts names. */
  static final Comparator<String> BYTE_ORDER =
      (a, b) ->
          Arrays.compareUnsigned(
              a.getBytes(StandardCharsets.UTF_8), b.getBytes(StandardCharsets.UTF_8));

  /** The objects of a user, a role, a granted role or a permission. */
  private static final long RECORD_BYTES = 200;

  private final long heapBytes;
  private final boolean enabled;
  private final long revision;
  private final Map<String, User> users;
  private final Map<String, Role> roles;
  private final PermissionCache permissions;

  AuthSnapshot(
      boolean enabled,
      long revision,
      SortedMap<String, User> users,
      SortedMap<String, Role> roles) {
    this.enabled = enabled;
    this.revision = revision;
    this.users = new TreeMap<>(users);
    this.roles = new TreeMap<>(roles);
    this.permissions = new PermissionCache(this.users, this.roles);
    this.heapBytes =
        users.values().stream().mapToLong(user -> heapBytes(user, user.getRolesCount())).sum()
            + roles.values().stream()
                .mapToLong(role -> heapBytes(role, role.getKeyPermissionCount()))
                .sum();
  }

  /** A name is kept twice: in its record, and as its key. */
  private static long heapBytes(MessageLite record, int parts) {
    return RECORD_BYTES * (1 + parts) + 2L * record.getSerializedSize();
  }

  /** An estimate of the heap that the users and roles take. */
  public long heapBytes() {
    return heapBytes;
  }

  /** Whether authentication is enabled. */
  public boolean isEnabled() {
    return enabled;
  }

  /** The auth revision, which rises by one with every change of users and roles. */
  public long revision() {
    return revision;
  }

  /** The user with that name, including the password hash; null if there is none. */
  public User user(String name) {
    return users.get(name);
  }

  /** The role with that name; null if there is none. */
  public Role role(String name) {
    return roles.get(name);
  }

  /** The names of all users, in byte order. */
  public List<String> userNames() {
    return users.keySet().stream().sorted(BYTE_ORDER).toList();
  }

  /** The names of all roles, in byte order. */
  public List<String> roleNames() {
    return roles.keySet().stream().sorted(BYTE_ORDER).toList();
  }

  /** Checks whether the caller may read all keys of a range. */
  public EtcdError mayRead(Caller caller, ByteString key, ByteString rangeEnd) {
    return may(caller, false, keys -> keys.covers(key, rangeEnd));
  }

  /** Checks whether the caller may write all keys of a range. */
  public EtcdError mayWrite(Caller caller, ByteString key, ByteString rangeEnd) {
    return may(caller, true, keys -> keys.covers(key, rangeEnd));
  }

  /** {@link #mayRead} by the rule of Balsa's own logs. */
  EtcdError mayReadBounds(Caller caller, ByteString key, ByteString rangeEnd) {
    return may(caller, false, keys -> keys.coversBounds(key, rangeEnd));
  }

  /** {@link #mayWrite} by the rule of Balsa's own logs. */
  EtcdError mayWriteBounds(Caller caller, ByteString key, ByteString rangeEnd) {
    return may(caller, true, keys -> keys.coversBounds(key, rangeEnd));
  }

  /** Checks whether the caller may write some keys, which a test looks up in the writable ones. */
  EtcdError mayWriteAll(Caller caller, Predicate<KeyUnion> covered) {
    return may(caller, true, covered);
  }

  private EtcdError may(Caller caller, boolean write, Predicate<KeyUnion> covered) {
    if (!enabled) {
      return null;
    } else if (caller.revision() == 0) {
      return EtcdError.USER_EMPTY;
    } else if (isOutdated(caller)) {
      return EtcdError.AUTH_OLD_REVISION;
    }
    UserPermissions theirs = permissions.of(caller.user());
    if (theirs == null) {
      return EtcdError.PERMISSION_DENIED;
    }
    KeyUnion keys = write ? theirs.writable() : theirs.readable();
    return theirs.root() || covered.test(keys) ? null : EtcdError.PERMISSION_DENIED;
  }

  /** Whether users or roles have changed since the caller was authenticated. */
  boolean isOutdated(Caller caller) {
    return Long.compareUnsigned(caller.revision(), revision) < 0;
  }

  /** Checks whether the caller has the role root. */
  public EtcdError mayAdminister(Caller caller) {
    EtcdError unauthenticated = mustBeKnown(caller);
    if (unauthenticated != null || !enabled) {
      return unauthenticated;
    }
    UserPermissions theirs = permissions.of(caller.user());
    return theirs != null && theirs.root() ? null : EtcdError.PERMISSION_DENIED;
  }

  /** Checks whether the caller is authenticated, if authentication is enabled. */
  public EtcdError mustBeKnown(Caller caller) {
    return enabled && !caller.isKnown() ? EtcdError.USER_EMPTY : null;
  }

  /** Checks whether the caller may read a user: root may read all, other users only themselves. */
  public EtcdError maySeeUser(Caller caller, String name) {
    EtcdError refused = mayAdminister(caller);
    return refused != null && caller.isKnown() && caller.user().equals(name) ? null : refused;
  }

  /** Checks whether the caller may read a role: root may read all, other users only their own. */
  public EtcdError maySeeRole(Caller caller, String name) {
    EtcdError refused = mayAdminister(caller);
    User user = refused == null ? null : users.get(caller.user());
    return user != null && user.getRolesList().contains(name) ? null : refused;
  }

  /** Whether a user's permissions are certainly those of an earlier snapshot. */
  @SuppressWarnings("ReferenceEquality") // unchanged records are shared, and roles may be large
  public boolean permitsAsBefore(String name, AuthSnapshot before) {
    User user = users.get(name);
    return enabled == before.enabled
        && user == before.user(name)
        && (user == null
            || user.getRolesList().stream().allMatch(each -> role(each) == before.role(each)));
  }

  /** Omits secrets. */
  @Override
  public String toString() {
    return "AuthSnapshot[enabled=" + enabled + ", revision=" + revision + "]";
  }
}
