package dev.balsa.tools.balsactl;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The commands and flags that one of etcd 3.7's tools lists in its help.
 *
 * @param commands those without subcommands, with the flags that their own help lists
 * @param global the flags that only the command {@code options} lists
 */
record HelpFlags(SortedMap<String, List<Flag>> commands, List<Flag> global) {

  private static final Pattern FLAG =
      Pattern.compile("(?m)^ +(?:(-\\w), )?(--[a-z-]+)(?: (\\S+))?  ");
  private static final Pattern COMMAND = Pattern.compile("(?m)^  ([a-z][a-z-]+) +[A-Z]");

  /**
   * @param shorthand null if there is none
   * @param type as the help names it; null for a boolean
   */
  record Flag(String name, String shorthand, String type) {}

  static HelpFlags of(Path program, Path directory) throws IOException, InterruptedException {
    SortedMap<String, List<Flag>> commands = new TreeMap<>();
    List<String> paths = new ArrayList<>(List.of(""));
    while (!paths.isEmpty()) {
      String path = paths.remove(0);
      String help = printed(program, directory, (path + " --help").strip());
      if (help.contains("[command]")) {
        for (Matcher each = COMMAND.matcher(help); each.find(); ) {
          paths.add((path + " " + each.group(1)).strip());
        }
      } else {
        commands.put(path, flags(help));
      }
    }
    return new HelpFlags(
        commands,
        commands.containsKey("options")
            ? flags(printed(program, directory, "options"))
            : List.of());
  }

  static String printed(Path program, Path directory, String words)
      throws IOException, InterruptedException {
    return new GeneratedLine(words, List.of(words.split(" ", -1)), Map.of(), "")
        .run(program, directory, Duration.ofMinutes(1))
        .output()
        .out();
  }

  private static List<Flag> flags(String help) {
    return FLAG.matcher(help)
        .results()
        .map(flag -> new Flag(flag.group(2), flag.group(1), flag.group(3)))
        .filter(flag -> !flag.name().equals("--help"))
        .toList();
  }
}
