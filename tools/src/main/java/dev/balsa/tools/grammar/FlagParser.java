package dev.balsa.tools.grammar;

import dev.balsa.server.config.GoInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Separates the flags of one command from its arguments, as pflag does. Used once. */
final class FlagParser {

  /** No flag looks like this, so it is an argument, although pflag refuses it. */
  private static final Pattern NEGATIVE_NUMBER =
      Pattern.compile(
          "-((\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?[dDfF]?|(0[xX]|#)\\p{XDigit}+|Infinity|NaN)");

  private static final Pattern DECIMAL = Pattern.compile("[-+]?[0-9]+");
  private static final Set<Class<?>> INTEGERS =
      Set.of(int.class, long.class, Integer.class, Long.class);

  private final CommandLine command;
  private final Deque<String> words;

  /** By long name. Only a list has several values; otherwise the last one counts. */
  private final Map<String, List<String>> values = new LinkedHashMap<>();

  private final List<String> arguments = new ArrayList<>();
  private List<String> trailing;

  FlagParser(CommandLine command, List<String> words) {
    this.command = command;
    this.words = new ArrayDeque<>(words);
  }

  /**
   * Whether the word after a flag is its value. In pflag that never holds for a boolean, but
   * scripts for balsactl may say {@code --insecure-transport false}.
   *
   * @param next null at the end of the line
   */
  static boolean takes(OptionSpec flag, String next) {
    return !flag.typeInfo().isBoolean()
        || (flag.arity().max() > 0
            && ("true".equalsIgnoreCase(next) || "false".equalsIgnoreCase(next)));
  }

  void readWords() {
    while (!words.isEmpty() && trailing == null) {
      String word = words.remove();
      if (word.equals("--")) {
        trailing = List.copyOf(words);
      } else if (word.startsWith("--")) {
        readLong(word);
      } else if (word.length() > 1
          && word.startsWith("-")
          && !NEGATIVE_NUMBER.matcher(word).matches()) {
        readShort(word);
      } else {
        arguments.add(word);
      }
    }
  }

  private void readLong(String word) {
    if (word.startsWith("---") || word.startsWith("--=")) {
      throw new ParameterException(command, "bad flag syntax: " + word);
    }
    int equals = word.indexOf('=');
    String name = equals < 0 ? word : word.substring(0, equals);
    OptionSpec flag = find(name, "unknown flag: " + name);
    set(flag, equals < 0 ? nextValue(flag, name) : word.substring(equals + 1));
  }

  /** Reads {@code -w json}, {@code -wjson}, {@code -w=json} or {@code -iw json}. */
  private void readShort(String word) {
    for (int at = 1; at < word.length(); at++) {
      String where = "'" + word.charAt(at) + "' in -" + word.substring(at);
      OptionSpec flag = find("-" + word.charAt(at), "unknown shorthand flag: " + where);
      String rest = word.substring(at + 1);
      if (rest.length() > 1 && rest.startsWith("=")) {
        set(flag, rest.substring(1));
        return;
      } else if (flag.typeInfo().isBoolean()) {
        set(flag, "true");
      } else {
        set(flag, rest.isEmpty() ? nextValue(flag, where) : rest);
        return;
      }
    }
  }

  private OptionSpec find(String name, String complaint) {
    OptionSpec flag = command.getCommandSpec().optionsMap().get(name);
    if (flag == null) {
      throw new UnknownWordException(command, name, complaint);
    }
    return flag;
  }

  private String nextValue(OptionSpec flag, String typed) {
    if (!takes(flag, words.peek())) {
      return "true";
    } else if (words.isEmpty()) {
      throw new ParameterException(command, "flag needs an argument: " + typed);
    }
    return words.remove();
  }

  /** Sets a flag unless the line has set it. */
  void setDefault(String name, String value) {
    try {
      if (!values.containsKey(name)) {
        set(command.getCommandSpec().optionsMap().get(name), value);
      }
    } catch (ParameterException e) {
      throw new ParameterException(
          command, e.getMessage() + " (set by an environment variable)", e);
    }
  }

  private void set(OptionSpec flag, String text) {
    List<String> given = values.computeIfAbsent(flag.longestName(), name -> new ArrayList<>());
    if (!flag.isMultiValue()) {
      given.clear();
    }
    if (flag.typeInfo().isBoolean()) {
      given.add(bool(flag, text));
    } else {
      given.add(INTEGERS.contains(flag.type()) ? integer(flag, text) : text);
    }
  }

  private String bool(OptionSpec flag, String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "1", "t", "true" -> "true";
      case "0", "f", "false", "" -> "false";
      default -> throw invalid(flag, text, "is neither true nor false");
    };
  }

  /** A leading zero does not make a number octal, because it never did in balsactl. */
  private String integer(OptionSpec flag, String text) {
    try {
      return Long.toString(
          DECIMAL.matcher(text).matches()
              ? Long.parseLong(text)
              : GoInteger.parse(text, Long.MIN_VALUE, Long.MAX_VALUE));
    } catch (IllegalArgumentException e) {
      throw invalid(flag, text, "is not a number");
    }
  }

  private ParameterException invalid(OptionSpec flag, String text, String reason) {
    return new ParameterException(
        command,
        "invalid argument \"%1$s\" for \"%2$s\" flag: '%1$s' %3$s"
            .formatted(text, flag.longestName(), reason));
  }

  ParsedLine line(List<String> path) {
    List<String> flags = new ArrayList<>();
    for (Map.Entry<String, List<String>> flag : values.entrySet()) {
      // picocli prints the help even for --help=false.
      if (!flag.getKey().equals("--help") || flag.getValue().contains("true")) {
        for (String value : flag.getValue()) {
          flags.add(flag.getKey() + "=" + value);
        }
      }
    }
    return new ParsedLine(List.copyOf(path), List.copyOf(flags), List.copyOf(arguments), trailing);
  }
}
