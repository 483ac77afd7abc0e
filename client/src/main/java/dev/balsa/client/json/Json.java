package dev.balsa.client.json;

import com.google.gson.JsonParser;
import dev.balsa.api.UnusableValueException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/**
 * A value in a JSON text, with its name if it is a member of an object. It points into the text, so
 * that an update keeps a stored form exactly, and a comparison copies nothing. Gson's own tree does
 * neither, and takes longer to build than a mapper takes for the whole read.
 */
final class Json {

  private static final int MAX_DEPTH = 1_000;
  private static final Set<String> WORDS = Set.of("true", "false", "null", "NaN", "Infinity");
  private static final Set<String> UNSET = Set.of("null", "false", "0", "0.0");

  /** The members of an object, or the elements of an array. */
  final List<Json> children;

  private final String source;
  private final int labelStart;
  private final int labelEnd;
  private final int start;
  private final int end;
  private final char first;
  private String name;
  private Map<String, Integer> indexes;

  /** Takes what a lenient Gson takes, which rewrites the text if it is not plain JSON. */
  static Json parse(String text) {
    try {
      return parsePlain(text);
    } catch (UnusableValueException otherSyntax) {
      return parsePlain(JsonParser.parseString(text).toString());
    }
  }

  /** An update takes only this, because Gson's rewrite drops comments, and may quote a number. */
  static Json parsePlain(String text) {
    try {
      return new Json(text, 0, false, 0);
    } catch (UnfitException | IndexOutOfBoundsException otherSyntax) {
      throw UnfitException.at("", "is not plain JSON. Replace the record with put");
    }
  }

  private Json(String source, int from, boolean named, int depth) {
    this.source = source;
    labelStart = skipSpace(from);
    labelEnd = named ? afterString(labelStart) : labelStart;
    start = named ? skipSpace(after(':', skipSpace(labelEnd))) : labelStart;
    first = source.charAt(start);
    if (isContainer()) {
      children = new ArrayList<>();
      char closing = isObject() ? '}' : ']';
      int at = skipSpace(start + 1);
      while (source.charAt(at) != closing && depth < MAX_DEPTH) {
        children.add(
            new Json(source, children.isEmpty() ? at : after(',', at), isObject(), depth + 1));
        at = skipSpace(children.getLast().end);
      }
      end = after(closing, at);
    } else {
      children = List.of();
      end = isString() ? afterString(start) : afterLiteral();
    }
    require(depth > 0 || skipSpace(end) == source.length());
  }

  private static void require(boolean wellFormed) {
    if (!wellFormed) {
      throw new UnfitException("is not JSON");
    }
  }

  private int skipSpace(int at) {
    while (at < source.length()
        && source.charAt(at) <= ' '
        && " \n\r\t".indexOf(source.charAt(at)) >= 0) {
      at++;
    }
    return at;
  }

  private int after(char expected, int at) {
    require(source.charAt(at) == expected);
    return at + 1;
  }

  private int afterString(int from) {
    int at = after('"', from);
    for (char each; (each = source.charAt(at)) != '"'; ) {
      at += each == '\\' ? 2 : 1;
    }
    return at + 1;
  }

  private int afterLiteral() {
    int at = start;
    while (at < source.length() && isInLiteral(source.charAt(at))) {
      at++;
    }
    require(isNumber() || WORDS.contains(source.substring(start, at)));
    return at;
  }

  private static boolean isInLiteral(char each) {
    return Character.isLetterOrDigit(each) || each == '.' || each == '-' || each == '+';
  }

  boolean isObject() {
    return first == '{';
  }

  boolean isArray() {
    return first == '[';
  }

  boolean isContainer() {
    return isObject() || isArray();
  }

  boolean isString() {
    return first == '"';
  }

  boolean isNumber() {
    return first == '-' || (first >= '0' && first <= '9');
  }

  boolean isNull() {
    return first == 'n';
  }

  /**
   * Whether it is more than the null, zero, false or empty container of a field without a value.
   */
  boolean isSet() {
    return isContainer() ? !children.isEmpty() : isString() || !UNSET.contains(text());
  }

  /** Counts the numbers in it that may be too long for a {@code long}. */
  int longNumbers() {
    return isNumber() && end - start > 19 ? 1 : children.stream().mapToInt(Json::longNumbers).sum();
  }

  /** Returns the last member of this name; null if there is none. */
  Json get(String wanted) {
    int index = indexOf(wanted);
    return index < 0 ? null : children.get(index);
  }

  int indexOf(String wanted) {
    if (indexes == null) {
      indexes = HashMap.newHashMap(children.size());
      for (int i = 0; isObject() && i < children.size(); i++) {
        indexes.put(children.get(i).name(), i);
      }
    }
    return indexes.getOrDefault(wanted, -1);
  }

  /** Returns the value as it is written. */
  String text() {
    return source.substring(start, end);
  }

  boolean hasSameText(Json other) {
    return end - start == other.end - other.start
        && source.regionMatches(start, other.source, other.start, end - start);
  }

  /** Returns the content of a string, or the text of a number or boolean. */
  String string() {
    return isString() ? JsonText.unescaped(source.substring(start + 1, end - 1)) : text();
  }

  /** Returns the name as it is written, with its colon; empty for an element. */
  String label() {
    return labelStart == labelEnd ? "" : source.substring(labelStart, labelEnd) + ":";
  }

  boolean hasSameLabel(Json other) {
    return source.regionMatches(labelStart, other.source, other.labelStart, labelEnd - labelStart);
  }

  boolean hasLabel(String label) {
    return source.startsWith(label, labelStart);
  }

  String name() {
    if (name == null) {
      name = JsonText.unescaped(source.substring(labelStart + 1, labelEnd - 1));
    }
    return name;
  }

  /** Returns the text with other texts for some members or elements, including their labels. */
  String with(Map<Json, String> edits) {
    StringJoiner all = joiner();
    children.forEach(it -> all.add(edits.getOrDefault(it, it.label() + it.with(edits))));
    return isContainer() ? all.toString() : text();
  }

  /** Returns a joiner for the children of a container of this kind. */
  StringJoiner joiner() {
    return isObject() ? new StringJoiner(",", "{", "}") : new StringJoiner(",", "[", "]");
  }
}
