package dev.balsa.server.api.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.balsa.api.Permission;
import dev.balsa.api.Role;
import dev.balsa.api.User;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.Credentials;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

/** Tells a page what its user may do, so that it offers nothing that the member would refuse. */
final class CallerJson {

  private CallerJson() {}

  /** A caller without a valid token has no name, and while authentication is on, no permissions. */
  static JsonObject of(Authority authority, Credentials credentials) {
    AuthSnapshot now = authority.snapshot();
    Caller caller = authority.identify(credentials, now);
    boolean valid = authority.check(credentials, now, AuthSnapshot::mustBeKnown) == null;
    User user = valid && caller != null && caller.isKnown() ? now.user(caller.user()) : null;
    JsonArray permissions = new JsonArray();
    List<String> roles = user == null ? List.of() : user.getRolesList();
    roles.stream()
        .map(now::role)
        .filter(Objects::nonNull)
        .map(Role::getKeyPermissionList)
        .flatMap(List::stream)
        .forEach(permission -> permissions.add(of(permission)));
    JsonObject json = new JsonObject();
    json.addProperty("user", user == null ? "" : caller.user());
    json.addProperty(
        "root", authority.check(credentials, now, AuthSnapshot::mayAdminister) == null);
    json.add("permissions", permissions);
    return json;
  }

  private static JsonObject of(Permission permission) {
    Base64.Encoder base64 = Base64.getEncoder();
    JsonObject json = new JsonObject();
    json.addProperty("permType", permission.getPermType().name());
    json.addProperty("key", base64.encodeToString(permission.getKey().toByteArray()));
    json.addProperty("range_end", base64.encodeToString(permission.getRangeEnd().toByteArray()));
    return json;
  }
}
