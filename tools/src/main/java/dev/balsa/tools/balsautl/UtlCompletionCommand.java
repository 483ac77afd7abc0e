package dev.balsa.tools.balsautl;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code balsautl completion}. */
@Command(
    name = "completion",
    description =
        "Prints a script that completes commands and flags: source <(balsautl completion bash)")
final class UtlCompletionCommand implements Runnable {

  /** The names are what users type. */
  enum Shell {
    bash,
    zsh
  }

  @Spec private CommandSpec own;

  @Parameters(paramLabel = "SHELL", description = "bash or zsh; the script is the same.")
  @SuppressWarnings("UnusedVariable")
  private Shell shell;

  @Override
  public void run() {
    own.commandLine().getOut().print(AutoComplete.bash("balsautl", own.root().commandLine()));
    own.commandLine().getOut().flush();
  }
}
