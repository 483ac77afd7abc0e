package dev.balsa.tools.balsautl;

import dev.balsa.tools.grammar.CommandGrammar;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code balsautl help}. */
@Command(name = "help", description = "Prints the help of a command.")
final class UtlHelpCommand implements Runnable {

  @Spec private CommandSpec own;

  @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "The command.")
  private List<String> path = List.of();

  @Override
  public void run() {
    CommandLine command = own.root().commandLine();
    for (String word : path) {
      command = CommandGrammar.PLAIN.subcommand(command, word);
      if (command == null) {
        throw new ParameterException(own.commandLine(), "unknown command \"" + word + "\"");
      }
    }
    command.usage(own.commandLine().getOut());
  }
}
