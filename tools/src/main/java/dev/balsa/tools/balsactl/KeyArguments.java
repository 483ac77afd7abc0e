package dev.balsa.tools.balsactl;

import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments and flags that select keys. */
final class KeyArguments {

  @Parameters(
      paramLabel = "KEY [RANGE_END]",
      hideParamSyntax = true,
      description = "The key, or the start and end of a range.")
  private List<String> arguments;

  @Option(names = "--prefix", description = "All keys with this prefix.")
  private boolean prefix;

  @Option(names = "--from-key", description = "All keys from this key on.")
  private boolean fromKey;

  /** Builds them in code, as if a user had given them. */
  static KeyArguments of(List<String> arguments, boolean prefix) {
    KeyArguments keys = new KeyArguments();
    keys.arguments = arguments;
    keys.prefix = prefix;
    return keys;
  }

  /** Whether the user has selected any keys. */
  boolean isGiven() {
    return !CtlCommand.orEmpty(arguments).isEmpty() || prefix || fromKey;
  }

  /**
   * The selected range; fails with a message that starts with the command's name if it is invalid.
   */
  Ranges range(String command) {
    return Ranges.of(command, CtlCommand.orEmpty(arguments), prefix, fromKey);
  }
}
