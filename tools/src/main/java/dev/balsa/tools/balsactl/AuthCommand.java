package dev.balsa.tools.balsactl;

import dev.balsa.api.AuthDisableRequest;
import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.AuthEnableResponse;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthStatusRequest;
import dev.balsa.api.AuthStatusResponse;
import dev.balsa.api.ServerError;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.server.api.wire.AuthWarning;
import java.util.List;
import picocli.CommandLine.Command;

/** The commands {@code balsactl auth …}. */
@Command(name = "auth", description = "Enables and disables authentication.")
final class AuthCommand extends CtlCommand {

  @Command(
      name = "enable",
      description = "Enables authentication: every request then needs a user.")
  int enable() {
    try {
      return enableOnce();
    } catch (InvalidRequestException e) {
      if (!ServerError.ROOT_ROLE_NOT_EXIST.is(e)) {
        throw e;
      }
    }
    // Like etcdctl, so that a user root is all that an operator has to add.
    addRootRole();
    client().auth().grantRole("root", "root").await();
    return enableOnce();
  }

  private void addRootRole() {
    try {
      client().auth().addRole("root").await();
    } catch (InvalidRequestException e) {
      if (!ServerError.ROLE_ALREADY_EXIST.is(e)) {
        throw e;
      }
    }
  }

  private int enableOnce() {
    AuthEnableResponse response =
        write(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    if (!AuthWarning.of(response).isEmpty()) {
      terminal().printError("Warning: " + AuthWarning.of(response));
    }
    return printDone("Authentication Enabled");
  }

  /** etcdctl prints the sentence in every format. */
  private int printDone(String sentence) {
    terminal().println(sentence);
    return 0;
  }

  @Command(
      name = "disable",
      description = "Disables authentication: every client may do everything.")
  int disable() {
    var unused = write(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
    return printDone("Authentication Disabled");
  }

  @Command(name = "status", description = "Prints whether authentication is enabled.")
  int status() {
    AuthStatusResponse response =
        read(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
    return print(
        CommandOutput.of(response)
            .simple(
                () ->
                    List.of(
                        "Authentication Status: " + response.getEnabled(),
                        "AuthRevision: " + Long.toUnsignedString(response.getAuthRevision())))
            .fields(
                FieldsOutput.of(response.getHeader())
                    .add("Enabled", response.getEnabled())
                    .unsigned("AuthRevision", response.getAuthRevision())));
  }
}
