package dev.balsa.tools.balsactl;

import dev.balsa.tools.grammar.CommandGrammar;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code balsactl help}. */
@Command(name = "help", description = "Prints the help of a command.")
final class HelpCommand extends CtlCommand {

  @Spec private CommandSpec own;

  @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "The command.")
  private List<String> path;

  @Override
  public Integer call() {
    CommandLine command = own.root().commandLine();
    for (String word : orEmpty(path)) {
      command = CommandGrammar.PLAIN.subcommand(command, word);
      if (command == null) {
        throw new UserError(UserError.BAD_ARGS, "unknown command \"" + word + "\"");
      }
    }
    command.usage(own.root().commandLine().getOut());
    return 0;
  }
}
