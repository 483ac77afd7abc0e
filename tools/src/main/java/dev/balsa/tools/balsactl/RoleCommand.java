package dev.balsa.tools.balsactl;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthRoleDeleteRequest;
import dev.balsa.api.AuthRoleGetRequest;
import dev.balsa.api.AuthRoleGetResponse;
import dev.balsa.api.AuthRoleGrantPermissionRequest;
import dev.balsa.api.AuthRoleListRequest;
import dev.balsa.api.AuthRoleListResponse;
import dev.balsa.api.AuthRoleRevokePermissionRequest;
import dev.balsa.api.AuthRoleRevokePermissionResponse;
import dev.balsa.api.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code balsactl role …}. */
@Command(name = "role", description = "Manages roles and their permissions.")
final class RoleCommand extends CtlCommand {

  @Command(name = "add", description = "Adds a role.")
  int add(@Parameters(paramLabel = "NAME", arity = "0..*") List<String> arguments) {
    String name = only(arguments, "role add command requires role name as its argument");
    return change(
        AuthGrpc.getRoleAddMethod(),
        AuthRoleAddRequest.newBuilder().setName(name).build(),
        "Role " + name + " created");
  }

  @Command(name = "delete", description = "Removes a role.")
  int delete(@Parameters(paramLabel = "NAME", arity = "0..*") List<String> arguments) {
    String name = only(arguments, "role delete command requires role name as its argument");
    return change(
        AuthGrpc.getRoleDeleteMethod(),
        AuthRoleDeleteRequest.newBuilder().setRole(name).build(),
        "Role " + name + " deleted");
  }

  @Command(name = "list", description = "Lists all roles.")
  int list() {
    AuthRoleListResponse response =
        read(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance());
    FieldsOutput fields = FieldsOutput.of(response.getHeader());
    return print(
        CommandOutput.of(response)
            .simple(() -> response.getRolesList().stream().map(RawBytes::of).toList())
            .fields(fields.names("Roles", response.getRolesList())));
  }

  @Command(name = "get", description = "Prints the permissions of a role.")
  int get(@Parameters(paramLabel = "NAME", arity = "0..*") List<String> arguments) {
    String name = only(arguments, "role get command requires role name as its argument");
    AuthRoleGetResponse response =
        read(AuthGrpc.getRoleGetMethod(), AuthRoleGetRequest.newBuilder().setRole(name).build());
    return print(output(name, response));
  }

  static CommandOutput output(String name, AuthRoleGetResponse response) {
    FieldsOutput fields = FieldsOutput.of(response.getHeader());
    for (Permission each : response.getPermList()) {
      fields
          .add("PermType", " " + each.getPermType())
          .quoted("Key", each.getKey())
          .quoted("RangeEnd", each.getRangeEnd());
    }
    return CommandOutput.of(response).simple(() -> lines(name, response)).fields(fields);
  }

  /** A role for people: its read permissions, then its write permissions. */
  private static List<String> lines(String role, AuthRoleGetResponse response) {
    if (role.equals("root") && response.getPermCount() == 0) {
      String all = "\t[, <open ended>";
      return List.of("Role root", "KV Read:", all, "KV Write:", all);
    }
    List<String> lines = new ArrayList<>(List.of(RawBytes.of("Role " + role), "KV Read:"));
    for (Permission each : response.getPermList()) {
      if (each.getPermType() != Permission.Type.WRITE) {
        lines.add("\t" + keys(each));
      }
    }
    lines.add("KV Write:");
    for (Permission each : response.getPermList()) {
      if (each.getPermType() != Permission.Type.READ) {
        lines.add("\t" + keys(each));
      }
    }
    return lines;
  }

  private static String keys(Permission permission) {
    ByteString end = permission.getRangeEnd();
    if (end.isEmpty()) {
      return RawBytes.of(permission.getKey());
    }
    Ranges range = new Ranges(permission.getKey(), end);
    boolean prefix = Ranges.prefix(permission.getKey()).equals(range) && !range.isOpen();
    return range(range) + (prefix ? " (prefix " + RawBytes.of(permission.getKey()) + ")" : "");
  }

  private static String range(Ranges range) {
    String end = range.isOpen() ? "<open ended>" : RawBytes.of(range.end()) + ")";
    return "[" + RawBytes.of(range.key()) + ", " + end;
  }

  private static Ranges range(List<String> typed, boolean prefix, boolean fromKey) {
    // etcdctl ignores the end of a range whose key is empty.
    List<String> words = typed.get(0).isEmpty() ? List.of("") : typed;
    if (prefix && fromKey) {
      throw new UserError(
          UserError.BAD_ARGS, "--from-key and --prefix flags are mutually exclusive");
    }
    if (words.size() == 2 && (prefix || fromKey)) {
      throw new UserError(
          UserError.BAD_ARGS,
          "unexpected endkey argument with " + (prefix ? "--prefix" : "--from-key") + " flag");
    }
    Ranges range = Ranges.of("role", words, prefix, fromKey);
    // As in etcdctl, the empty key stands for the lowest one.
    return words.equals(List.of("")) ? new Ranges(bytes("\0"), range.end()) : range;
  }

  @Command(
      name = "grant-permission",
      description = "Grants a role the permission read, write or readwrite for a key or a range.")
  int grant(
      @Parameters(paramLabel = "NAME TYPE KEY [END]", hideParamSyntax = true, arity = "0..*")
          List<String> arguments,
      @Option(names = "--prefix", description = "All keys with this prefix.") boolean prefix,
      @Option(names = "--from-key", description = "All keys from this key on.") boolean fromKey) {
    if (orEmpty(arguments).size() < 3 || arguments.size() > 4) {
      throw new UserError(
          UserError.BAD_ARGS,
          "role grant command requires role name, permission type, and key [endkey] as its"
              + " argument");
    }
    Permission.Type type = type(arguments.get(1));
    Ranges range = range(arguments.subList(2, arguments.size()), prefix, fromKey);
    return change(
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(arguments.get(0))
            .setPerm(
                Permission.newBuilder()
                    .setPermType(type)
                    .setKey(range.key())
                    .setRangeEnd(range.end()))
            .build(),
        "Role " + arguments.get(0) + " updated");
  }

  private static Permission.Type type(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "read" -> Permission.Type.READ;
      case "write" -> Permission.Type.WRITE;
      case "readwrite" -> Permission.Type.READWRITE;
      default -> throw new UserError(UserError.BAD_ARGS, "invalid permission type: " + text);
    };
  }

  @Command(
      name = "revoke-permission",
      description = "Revokes a permission, which must be given exactly as it was granted.")
  int revoke(
      @Parameters(paramLabel = "NAME KEY [END]", hideParamSyntax = true, arity = "0..*")
          List<String> arguments,
      @Option(names = "--prefix", description = "All keys with this prefix.") boolean prefix,
      @Option(names = "--from-key", description = "All keys from this key on.") boolean fromKey) {
    if (orEmpty(arguments).size() < 2 || arguments.size() > 3) {
      throw new UserError(
          UserError.BAD_ARGS,
          "role revoke-permission command requires role name and key [endkey] as its argument");
    }
    Ranges range = range(arguments.subList(1, arguments.size()), prefix, fromKey);
    Ranges typed = new Ranges(bytes(arguments.get(1)), range.end());
    String what =
        range.end().isEmpty() ? "key " + RawBytes.of(typed.key()) : "range " + range(typed);
    AuthRoleRevokePermissionResponse response =
        write(
            AuthGrpc.getRoleRevokePermissionMethod(),
            AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(arguments.get(0))
                .setKey(range.key())
                .setRangeEnd(range.end())
                .build());
    String role = RawBytes.of(arguments.get(0));
    return print(
        CommandOutput.of(response)
            .simple("Permission of " + what + " is revoked from role " + role)
            .headerFields());
  }
}
