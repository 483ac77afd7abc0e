package dev.balsa.tools.output;

import java.util.List;
import java.util.stream.Collectors;

/** Formats arguments for commands that users copy into a shell. */
public final class ShellWords {

  private ShellWords() {}

  /** Joins the words with spaces, and quotes those that a shell would change. */
  public static String join(List<String> words) {
    return words.stream()
        .map(
            word -> word.matches("[\\w./:@%+=,-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }
}
