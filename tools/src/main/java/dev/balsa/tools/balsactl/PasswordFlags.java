package dev.balsa.tools.balsactl;

import picocli.CommandLine.Option;

/** The flags that say where a user's new password comes from. */
final class PasswordFlags {

  @Option(
      names = "--interactive",
      description = "With --interactive=false, read one line of input without a prompt.")
  private Boolean interactive; // null unless it is given

  @Option(names = "--no-interactive", hidden = true)
  private boolean notInteractive;

  /** Prompts twice if the input is not echoed. */
  String newPassword(Terminal terminal, String user) {
    if (notInteractive || Boolean.FALSE.equals(interactive) || !terminal.canHidePasswords()) {
      return terminal.passwordFromInput();
    }
    String password = terminal.password("Password of " + user + ": ");
    String again = terminal.password("Type password of " + user + " again for confirmation: ");
    if (!password.equals(again)) {
      throw new UserError(UserError.BAD_ARGS, "given passwords are different");
    }
    return password;
  }
}
