package dev.balsa.tools.balsactl;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The command {@code balsactl options}. */
@Command(name = "options", description = "Prints the global flags.")
final class OptionsCommand extends CtlCommand {

  @Spec private CommandSpec own;

  @Override
  public Integer call() {
    terminal()
        .println(RawBytes.of(own.root().commandLine().getHelp().optionList().stripTrailing()));
    return 0;
  }
}
