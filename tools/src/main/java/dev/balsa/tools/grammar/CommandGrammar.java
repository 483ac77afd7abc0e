package dev.balsa.tools.grammar;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Reads a command line as cobra does: it first finds the command, whose name may be abbreviated,
 * and then reads all other words with that command's flags, wherever they stand.
 *
 * @param spelledOut the commands that etcd's tools lack. They cannot be abbreviated, so that they
 *     make no abbreviation in a script ambiguous.
 * @param variables gives the value of a global flag that the line lacks, by its long name; or null
 */
public record CommandGrammar(Set<String> spelledOut, UnaryOperator<String> variables) {

  /** For lines that are read from the input, to which no variables apply. */
  public static final CommandGrammar PLAIN = new CommandGrammar(Set.of(), flag -> null);

  private static final Set<String> HELP = Set.of("-h", "--help");

  /** Makes a program read its arguments by this grammar. */
  public CommandLine install(CommandLine root) {
    root.getCommandSpec()
        .preprocessor(
            (stack, command, argument, info) -> {
              List<String> typed = new ArrayList<>();
              while (!stack.isEmpty()) {
                typed.add(stack.pop());
              }
              for (String word : parse(root, typed).words()) {
                stack.add(0, word);
              }
              return false;
            });
    return ParsedLine.prepare(root);
  }

  /**
   * Classifies the words of a line.
   *
   * @throws CommandLine.ParameterException if a command or flag is unknown, or a value is missing
   */
  public ParsedLine parse(CommandLine root, List<String> typed) {
    List<String> words = new ArrayList<>(typed);
    List<String> path = new ArrayList<>();
    CommandLine command = root;
    while (!command.getSubcommands().isEmpty()) {
      int at = indexOfCommand(command.getCommandSpec(), words);
      if (at < 0) {
        break;
      }
      String word = words.remove(at);
      CommandLine next = subcommand(command, word);
      if (next == null && words.stream().noneMatch(HELP::contains)) {
        String parent = command.getCommandSpec().qualifiedName();
        throw new UnknownWordException(
            command, word, "unknown command \"" + word + "\" for \"" + parent + "\"");
      } else if (next == null) {
        break;
      }
      path.add(next.getCommandName());
      command = next;
    }
    FlagParser flags = new FlagParser(command, words);
    flags.readWords();
    for (OptionSpec global : root.getCommandSpec().options()) {
      String value = global.usageHelp() ? null : variables.apply(global.longestName());
      if (value != null) {
        flags.setDefault(global.longestName(), value);
      }
    }
    return flags.line(path);
  }

  /**
   * The position of the word that names a subcommand; -1 if there is none. A flag that this command
   * does not know belongs to the subcommand, and is assumed to have a value.
   */
  public static int indexOfCommand(CommandSpec command, List<String> words) {
    for (int i = 0; i < words.size() && !words.get(i).equals("--"); i++) {
      String word = words.get(i);
      if (!word.isEmpty() && !word.startsWith("-")) {
        return i;
      }
      if (!word.contains("=") && (word.startsWith("--") || word.length() == 2)) {
        OptionSpec flag = command.optionsMap().get(word);
        String next = i + 1 < words.size() ? words.get(i + 1) : null;
        boolean hasValue = flag == null ? !HELP.contains(word) : FlagParser.takes(flag, next);
        i += hasValue ? 1 : 0;
      }
    }
    return -1;
  }

  /**
   * The subcommand of this name, or else the only one that begins with it; null if there is none.
   */
  public CommandLine subcommand(CommandLine command, String word) {
    Map<String, CommandLine> all = command.getSubcommands();
    if (all.containsKey(word)) {
      return all.get(word);
    }
    List<CommandLine> matches =
        all.entrySet().stream()
            .filter(each -> each.getKey().startsWith(word) && !spelledOut.contains(each.getKey()))
            .map(Map.Entry::getValue)
            .distinct()
            .toList();
    return matches.size() == 1 && !spelledOut.contains(command.getCommandName())
        ? matches.get(0)
        : null;
  }
}
