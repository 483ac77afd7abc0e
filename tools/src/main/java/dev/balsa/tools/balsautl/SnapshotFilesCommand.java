package dev.balsa.tools.balsautl;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "snapshot",
    description = "Inspects, verifies and restores backups.",
    subcommands = {
      RestoreCommand.class,
      ListCommand.class,
      StatusCommand.class,
      VerifyCommand.class
    },
    commandListHeading = "%nCommands:%n")
final class SnapshotFilesCommand implements Runnable {

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    CommandLine commandLine = spec.commandLine();
    throw new ParameterException(commandLine, "specify a command: restore, list, status or verify");
  }
}
