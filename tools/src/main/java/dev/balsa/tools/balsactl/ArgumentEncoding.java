package dev.balsa.tools.balsactl;

import dev.balsa.server.config.RawArguments;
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

  /** The reason why an argument or variable cannot be used; null if all can. */
  static String problem(Map<String, String> environment, List<String> own, List<String> toRun) {
    for (Map.Entry<String, String> variable : environment.entrySet()) {
      if (variable.getValue().indexOf(NOT_UTF8) >= 0 && variable.getKey().startsWith("ETCDCTL_")) {
        return "the value of " + variable.getKey() + " is not UTF-8";
      }
    }
    if (own.stream().noneMatch(COMMANDS_ON_KEYS::contains) && !isValidUtf8(own)) {
      return "the arguments are not UTF-8; only keys and values may be binary";
    }
    return isValidUtf8(toRun) ? null : "the command to run is not UTF-8";
  }

  private static boolean isValidUtf8(List<String> words) {
    return words.stream().allMatch(RawArguments::isText);
  }
}
