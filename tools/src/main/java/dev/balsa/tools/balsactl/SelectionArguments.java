package dev.balsa.tools.balsactl;

import dev.balsa.tools.history.KeyPattern;
import dev.balsa.tools.output.ShellWords;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of history, diff and undo: a key, a range, several prefixes, or patterns. */
final class SelectionArguments {

  @Parameters(
      paramLabel = "KEY [RANGE_END]",
      hideParamSyntax = true,
      description =
          "The key, or the start and end of a range; with --prefix or --pattern, any number"
              + " of prefixes or patterns.")
  private List<String> arguments;

  @Option(names = "--prefix", description = "All keys with one of these prefixes.")
  private boolean prefix;

  @Option(names = "--from-key", description = "All keys from this key on.")
  private boolean fromKey;

  @Option(
      names = "--pattern",
      description =
          "All keys that match one of these patterns. * matches any text; a pattern that"
              + " contains * and ends in / matches all keys below it, as in '/registry/*/shop/'.")
  private boolean pattern;

  private List<String> words() {
    return CtlCommand.orEmpty(arguments);
  }

  /** The selected keys; all keys if there is no argument. */
  KeySelection selectionOrAll(String command) {
    return words().isEmpty()
        ? KeySelection.of(List.of(Ranges.of(command, List.of(""), prefix || !fromKey, fromKey)))
        : selection(command);
  }

  /** The selected keys; fails with a message that starts with the command's name if invalid. */
  KeySelection selection(String command) {
    if (pattern && fromKey) {
      throw new UserError(
          UserError.BAD_ARGS,
          "`--pattern` and `--from-key` cannot be set at the same time, choose one");
    }
    if (words().isEmpty() || !(pattern || prefix)) {
      return KeySelection.of(List.of(Ranges.of(command, words(), prefix, fromKey)));
    }
    if (words().contains("") && (pattern || words().size() > 1)) {
      // Most likely an unset shell variable, which must not select all keys.
      throw new UserError(UserError.BAD_ARGS, "one of the prefixes or patterns is empty");
    }
    if (pattern) {
      return KeySelection.matching(
          words().stream().map(word -> KeyPattern.parse(CtlCommand.bytes(word), prefix)).toList());
    }
    return KeySelection.of(
        words().stream().map(word -> Ranges.of(command, List.of(word), true, fromKey)).toList());
  }

  /** Names the flag that the user may have forgotten, when nothing was found. */
  void hintAtFlags(CtlCommand command, KeySelection selection) {
    if (!pattern && words().stream().anyMatch(word -> word.contains("*"))) {
      command
          .terminal()
          .printError("* was taken as part of the key; add --pattern to let it match any text");
    } else if (selection.ranges().size() == 1) {
      command.hintAtPrefix(selection.first());
    }
  }

  /** The arguments as a user would type them in a shell. */
  String typed() {
    return (pattern ? "--pattern " : "")
        + (prefix ? "--prefix " : fromKey ? "--from-key " : "")
        + ShellWords.join(words());
  }
}
