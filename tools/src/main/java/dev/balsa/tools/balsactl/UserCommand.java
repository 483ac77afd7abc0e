package dev.balsa.tools.balsactl;

import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleGetRequest;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthUserDeleteRequest;
import dev.balsa.api.AuthUserGetRequest;
import dev.balsa.api.AuthUserGetResponse;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.api.AuthUserListRequest;
import dev.balsa.api.AuthUserListResponse;
import dev.balsa.api.AuthUserRevokeRoleRequest;
import dev.balsa.api.UserAddOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code balsactl user …}. */
@Command(name = "user", description = "Manages users and their roles.")
final class UserCommand extends CtlCommand {

  @Command(name = "add", description = "Adds a user, and asks for the password if it is not given.")
  int add(
      @Parameters(paramLabel = "NAME[:PASSWORD]", arity = "0..*") List<String> arguments,
      @Option(names = "--new-user-password", paramLabel = "PASSWORD") String given,
      @Option(
              names = "--no-password",
              description =
                  "Create the user without a password; it authenticates with a certificate.")
          boolean without,
      @Mixin PasswordFlags input) {
    String argument = only(arguments, "user add command requires user name as its argument");
    int colon = without || (given != null && !given.isEmpty()) ? -1 : argument.indexOf(':');
    String name = colon < 0 ? argument : argument.substring(0, colon);
    if (colon == 0) { // etcdctl leaves other empty names to the server
      throw new UserError(UserError.BAD_ARGS, "empty user name is not allowed");
    }
    String password = "";
    if (!without) {
      password =
          colon >= 0
              ? argument.substring(colon + 1)
              : given != null ? given : input.newPassword(terminal(), name);
    }
    return change(
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder()
            .setName(name)
            .setPassword(password)
            .setOptions(UserAddOptions.newBuilder().setNoPassword(without))
            .build(),
        "User " + name + " created");
  }

  @Command(name = "delete", description = "Removes a user.")
  int delete(@Parameters(paramLabel = "NAME", arity = "0..*") List<String> arguments) {
    String name = only(arguments, "user delete command requires user name as its argument");
    return change(
        AuthGrpc.getUserDeleteMethod(),
        AuthUserDeleteRequest.newBuilder().setName(name).build(),
        "User " + name + " deleted");
  }

  @Command(name = "get", description = "Prints the roles of a user.")
  int get(
      @Parameters(paramLabel = "NAME", arity = "0..*") List<String> arguments,
      @Option(names = "--detail", description = "Print the permissions of each role, too.")
          boolean detail) {
    String name = only(arguments, "user get command requires user name as its argument");
    AuthUserGetResponse response =
        read(AuthGrpc.getUserGetMethod(), AuthUserGetRequest.newBuilder().setName(name).build());
    String title = RawBytes.of("User: " + name);
    if (!detail) {
      String roles = RawBytes.of("Roles: " + String.join(" ", response.getRolesList()));
      return print(CommandOutput.of(response).simple(() -> List.of(title, roles.stripTrailing())));
    }
    terminal().println(title);
    for (String role : response.getRolesList()) {
      terminal().println("");
      AuthRoleGetRequest request = AuthRoleGetRequest.newBuilder().setRole(role).build();
      print(RoleCommand.output(role, read(AuthGrpc.getRoleGetMethod(), request)));
    }
    return 0;
  }

  @Command(name = "list", description = "Lists all users.")
  int list() {
    AuthUserListResponse response =
        read(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance());
    return print(
        CommandOutput.of(response)
            .simple(() -> response.getUsersList().stream().map(RawBytes::of).toList()));
  }

  @Command(name = "passwd", description = "Changes a user's password, and asks for the new one.")
  int password(
      @Parameters(paramLabel = "NAME", arity = "0..*") List<String> arguments,
      @Mixin PasswordFlags input) {
    String name = only(arguments, "user passwd command requires user name as its argument");
    return change(
        AuthGrpc.getUserChangePasswordMethod(),
        AuthUserChangePasswordRequest.newBuilder()
            .setName(name)
            .setPassword(input.newPassword(terminal(), name))
            .build(),
        "Password updated");
  }

  @Command(name = "grant-role", description = "Grants a role to a user.")
  int grantRole(
      @Parameters(paramLabel = "NAME ROLE", hideParamSyntax = true, arity = "0..*")
          List<String> arguments) {
    exactly(2, arguments, "user grant command requires user name and role name as its argument");
    return change(
        AuthGrpc.getUserGrantRoleMethod(),
        AuthUserGrantRoleRequest.newBuilder()
            .setUser(arguments.get(0))
            .setRole(arguments.get(1))
            .build(),
        "Role " + arguments.get(1) + " is granted to user " + arguments.get(0));
  }

  @Command(name = "revoke-role", description = "Revokes a role from a user.")
  int revokeRole(
      @Parameters(paramLabel = "NAME ROLE", hideParamSyntax = true, arity = "0..*")
          List<String> arguments) {
    exactly(2, arguments, "user revoke-role requires user name and role name as its argument");
    return change(
        AuthGrpc.getUserRevokeRoleMethod(),
        AuthUserRevokeRoleRequest.newBuilder()
            .setName(arguments.get(0))
            .setRole(arguments.get(1))
            .build(),
        "Role " + arguments.get(1) + " is revoked from user " + arguments.get(0));
  }
}
