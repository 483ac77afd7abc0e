package dev.balsa.tools.balsactl;

import dev.balsa.server.config.RawArguments;
import dev.balsa.tools.grammar.ParsedLine;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the encoding of arguments: keys and values may be any bytes; names, passwords and files
 * must be UTF-8, as the API requires.
 */
final class ArgumentEncoding {

  private static final Set<String> COMMANDS_ON_KEYS =
      Set.of("put", "get", "del", "watch", "tree", "history", "diff", "undo");
  private static final char NOT_UTF8 = '\ufffd';

  private ArgumentEncoding() {}

  static void check(Map<String, String> environment) {
    for (Map.Entry<String, String> variable : environment.entrySet()) {
      if (variable.getValue().indexOf(NOT_UTF8) >= 0 && variable.getKey().startsWith("ETCDCTL_")) {
        throw new UserError(
            UserError.BAD_ARGS, "the value of " + variable.getKey() + " is not UTF-8");
      }
    }
  }

  static void check(ParsedLine line) {
    if (line.path().stream().limit(1).noneMatch(COMMANDS_ON_KEYS::contains)) {
      require(
          List.of(line.words()), "the arguments are not UTF-8; only keys and values may be binary");
    }
  }

  static void checkCommand(List<String> toRun) {
    require(toRun, "the command to run is not UTF-8");
  }

  private static void require(List<String> words, String complaint) {
    if (!words.stream().allMatch(RawArguments::isText)) {
      throw new UserError(UserError.BAD_ARGS, complaint);
    }
  }
}
