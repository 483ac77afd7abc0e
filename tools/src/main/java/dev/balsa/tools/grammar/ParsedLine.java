package dev.balsa.tools.grammar;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/**
 * A command line whose words have been classified.
 *
 * @param path the full names of the command and its subcommands
 * @param flags each as {@code --name=value}
 * @param arguments those before {@code --}
 * @param trailing those after {@code --}; null if there is no {@code --}
 */
public record ParsedLine(
    List<String> path, List<String> flags, List<String> arguments, List<String> trailing) {

  /** Ends the flags for picocli. Unlike {@code --}, this lone surrogate cannot be a value. */
  private static final String END_OF_FLAGS = "\ud800";

  /** Makes picocli take {@link #words} as they are. Call it after all commands have been added. */
  public static CommandLine prepare(CommandLine root) {
    return root.setEndOfOptionsDelimiter(END_OF_FLAGS)
        .setExpandAtFiles(false)
        .setAllowOptionsAsOptionParameters(true)
        .setAllowSubcommandsAsOptionParameters(true);
  }

  /** The same line without what follows {@code --}. */
  public ParsedLine withoutTrailing() {
    return new ParsedLine(path, flags, arguments, null);
  }

  /** The line in a form that leaves a {@linkplain #prepare prepared} picocli nothing to guess. */
  public String[] words() {
    List<String> words = new ArrayList<>(path);
    words.addAll(flags);
    words.add(END_OF_FLAGS);
    words.addAll(arguments);
    if (trailing != null) {
      words.addAll(trailing);
    }
    return words.toArray(String[]::new);
  }
}
