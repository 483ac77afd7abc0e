package dev.balsa.client.json;

import dev.balsa.api.UnusableValueException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The way to a value in a record, as a string. All elements of a list have the same path. */
final class FieldPath {

  static final String ROOT = "";

  private static final String SEPARATOR = "\0";
  private static final String ELEMENT = "[]";

  /** JSON does not tell a field from the key of a map, which may be a token or an address. */
  private static final Pattern SHOWN = Pattern.compile("[\\p{L}_$-]{1,40}\\d{0,2}|\\[]");

  /** How Jackson and Gson end their messages. */
  private static final Pattern IN_MESSAGE =
      Pattern.compile(
          "(?s).*(?:chain: |->)(?!java\\.)[\\w.$]+\\[\"([^\"]+)\"]|.* path \\$\\S*\\.([^\\s.\\[]+)");

  private FieldPath() {}

  static String field(String path, String name) {
    return path + SEPARATOR + name;
  }

  static String element(String path) {
    return field(path, ELEMENT);
  }

  /** Whether a path is one of these, or leads through one. */
  static boolean isWithin(String path, Set<String> paths) {
    return paths.contains(path)
        || (!path.isEmpty() && isWithin(path.substring(0, path.lastIndexOf(SEPARATOR)), paths));
  }

  /**
   * Returns what names have in common that differ only in letter case, underscores or dashes. No
   * naming style adds a leading underscore, so {@code _id} is not {@code id}.
   */
  static String stem(String name) {
    return (name.startsWith("_") ? "_" : "")
        + name.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
  }

  /** Returns the path of the field that a library's exception names; null if there is none. */
  static String in(Exception failure) {
    Matcher named = IN_MESSAGE.matcher(String.valueOf(failure.getMessage()));
    return named.lookingAt() ? field(ROOT, named.group(named.group(1) == null ? 2 : 1)) : null;
  }

  static UnusableValueException failure(String path, String reason) {
    String shown =
        Arrays.stream(path.split(SEPARATOR, -1))
            .skip(1)
            .map(name -> SHOWN.matcher(name).matches() ? name : "*")
            .collect(Collectors.joining("."))
            .replace("." + ELEMENT, ELEMENT);
    return new UnusableValueException(
        (shown.isEmpty() ? "the value " : "the field " + shown + " ") + reason);
  }
}
