package dev.balsa.comparison.users;

import java.util.OptionalInt;

/** The one option of the comparisons that store users. */
public final class RecordCount {

  private RecordCount() {}

  /** Returns the value of {@code --records}; empty if the arguments are anything else. */
  public static OptionalInt parse(String[] args, int usual) {
    if (args.length == 0) {
      return OptionalInt.of(usual);
    }
    return args.length == 2 && args[0].equals("--records") && args[1].matches("[1-9][0-9]{3,7}")
        ? OptionalInt.of(Integer.parseInt(args[1]))
        : OptionalInt.empty();
  }
}
