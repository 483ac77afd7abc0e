package dev.balsa.server.state.auth;

import dev.balsa.api.Permission;
import dev.balsa.api.Role;
import dev.balsa.api.User;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The effective permissions of users at one auth revision, computed on first use. The intervals of
 * a role exist once, and users with the same roles share one object. Thread-safe.
 */
final class PermissionCache {

  /**
   * What the roles of a user permit together.
   *
   * @param root whether the user may do everything
   */
  record UserPermissions(boolean root, KeyUnion readable, KeyUnion writable) {}

  private record RoleKeys(KeyIntervals readable, KeyIntervals writable) {}

  private final Map<String, User> users;
  private final Map<String, Role> roles;
  private final Map<String, RoleKeys> byRole = new ConcurrentHashMap<>();
  private final Map<List<String>, UserPermissions> byRoleList = new ConcurrentHashMap<>();
  private final Map<String, UserPermissions> byUser = new ConcurrentHashMap<>();

  PermissionCache(Map<String, User> users, Map<String, Role> roles) {
    this.users = users;
    this.roles = roles;
  }

  /** Returns null if there is no such user. */
  UserPermissions of(String name) {
    UserPermissions known = byUser.get(name);
    if (known != null) {
      return known;
    }
    User user = users.get(name);
    if (user == null) {
      return null; // not cached, because the number of unknown names is unbounded
    }
    UserPermissions shared = byRoleList.computeIfAbsent(user.getRolesList(), this::combine);
    byUser.put(name, shared);
    return shared;
  }

  private UserPermissions combine(List<String> roleNames) {
    List<RoleKeys> keys =
        roleNames.stream()
            .filter(roles::containsKey)
            .map(name -> byRole.computeIfAbsent(name, this::keysOf))
            .toList();
    return new UserPermissions(
        roleNames.contains(AuthState.ROOT),
        new KeyUnion(keys.stream().map(RoleKeys::readable).toList()),
        new KeyUnion(keys.stream().map(RoleKeys::writable).toList()));
  }

  private RoleKeys keysOf(String roleName) {
    Role role = roles.get(roleName);
    return new RoleKeys(
        permitted(role, Permission.Type.READ), permitted(role, Permission.Type.WRITE));
  }

  private static KeyIntervals permitted(Role role, Permission.Type access) {
    KeyIntervals.Builder keys = new KeyIntervals.Builder();
    for (Permission permission : role.getKeyPermissionList()) {
      Permission.Type type = permission.getPermType();
      if (type == access || type == Permission.Type.READWRITE) {
        keys.add(permission.getKey(), permission.getRangeEnd());
      }
    }
    return keys.build();
  }
}
