package dev.balsa.jepsen.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads or writes the words, numbers and quoted strings of one line in a history file. {@link
 * HistoryRecordCodec} visits the same fields in the same order for both: when writing, the record
 * is known; when reading, it is null and is built from the values that the fields return.
 *
 * <p>An invalid line causes an IllegalArgumentException with the reason.
 */
final class HistoryTokenCodec {

  /** A token that is a lone double quote comes from an unterminated string or an invalid escape. */
  private static final Pattern TOKEN =
      Pattern.compile("\"(?:[^\"\\\\]++|\\\\x[0-9a-fA-F]{2})*+\"|[(){}\"]|[^ \t(){}\"]++");

  private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9_.:/-]+");
  private static final int DECIMAL = 10;
  private static final int HEX = 16;

  /** The words, quoted strings and brackets that remain to be read; null when writing. */
  private final Queue<String> tokens;

  private final StringBuilder written = new StringBuilder();

  /** Creates a line for writing. */
  HistoryTokenCodec() {
    tokens = null;
  }

  /** Creates a line for reading. */
  HistoryTokenCodec(String text) {
    tokens = new ArrayDeque<>();
    Matcher token = TOKEN.matcher(text);
    while (token.find()) {
      tokens.add(token.group());
    }
  }

  @Override
  public String toString() {
    return written.toString();
  }

  private void write(String token) {
    boolean inside = written.isEmpty() || "({".indexOf(written.charAt(written.length() - 1)) >= 0;
    written.append(inside || ")}".contains(token) ? "" : " ").append(token);
  }

  private String take() {
    if (tokens.isEmpty()) {
      throw new IllegalArgumentException("unexpected end of line");
    }
    return tokens.remove();
  }

  boolean nextIs(String beginning) {
    return !tokens.isEmpty() && tokens.peek().startsWith(beginning);
  }

  boolean atEnd() {
    return tokens.isEmpty();
  }

  /** A fixed word or bracket. */
  void expect(String token) {
    String found = tokens == null ? token : take();
    if (!found.equals(token)) {
      throw new IllegalArgumentException("expected " + token + " instead of " + found);
    }
    if (tokens == null) {
      write(token);
    }
  }

  void expectEnd() {
    if (!atEnd()) {
      throw new IllegalArgumentException("expected the end of the line, found " + tokens.peek());
    }
  }

  /**
   * A list of items.
   *
   * @param more whether another item follows when reading
   */
  <T> List<T> list(List<T> known, BooleanSupplier more, UnaryOperator<T> each) {
    if (tokens == null) {
      return known.stream().map(each).toList();
    }
    List<T> read = new ArrayList<>();
    while (more.getAsBoolean()) {
      read.add(each.apply(null));
    }
    return List.copyOf(read);
  }

  /** The fields of a record; null when reading. */
  <R> Fields<R> of(R known) {
    return new Fields<>(known);
  }

  /** The fields of a record, in the order of the calls. */
  final class Fields<R> {

    private final R known;

    private Fields(R known) {
      this.known = known;
    }

    /** A part with its own fields; null when reading. */
    <T> T part(Function<R, T> part) {
      return known == null ? null : part.apply(known);
    }

    /** An optional word. */
    boolean flag(String word, Predicate<R> isSet) {
      if (tokens != null) {
        return word.equals(tokens.peek()) && tokens.remove() != null;
      }
      if (isSet.test(known)) {
        write(word);
        return true;
      }
      return false;
    }

    String word(Function<R, String> field) {
      if (tokens != null) {
        return take();
      }
      String word = field.apply(known);
      write(word);
      return word;
    }

    /** One of several words. */
    <E> E choice(E[] all, Function<E, String> word, Function<R, E> field) {
      String found = word(field.andThen(word));
      return Arrays.stream(all)
          .filter(each -> word.apply(each).equals(found))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("unknown keyword " + found));
    }

    /** Quoted octets. */
    String string(Function<R, String> field) {
      if (tokens == null) {
        String octets = field.apply(known);
        write(ByteText.quote(octets));
        return octets;
      }
      String quoted = take();
      if (quoted.length() < 2 || !quoted.startsWith("\"")) {
        throw new IllegalArgumentException("expected a string in quotes instead of " + quoted);
      }
      return ByteText.unquote(quoted);
    }

    /** Quoted octets; missing if there are none. */
    String optional(Function<R, String> field) {
      boolean there = tokens != null ? nextIs("\"") : !field.apply(known).isEmpty();
      return there ? string(field) : "";
    }

    /** Quoted text. */
    String text(Function<R, String> field) {
      return ByteText.text(string(field.andThen(ByteText::ofText)));
    }

    /** A name, quoted only if necessary. */
    String name(Function<R, String> field) {
      boolean plain =
          tokens != null ? !nextIs("\"") : PLAIN_NAME.matcher(field.apply(known)).matches();
      return plain ? word(field) : text(field);
    }

    /** A number after its name, such as {@code rev=7}, {@code c1} or {@code 7}. */
    long number(String name, ToLongFunction<R> field) {
      return inRadix(DECIMAL, name, field);
    }

    /** A number that is left out if it has the default value. */
    long number(String name, ToLongFunction<R> field, long usual) {
      return isUsual(name, field, usual) ? usual : number(name, field);
    }

    long hex(String name, ToLongFunction<R> field) {
      return inRadix(HEX, name, field);
    }

    /** A hexadecimal number that is left out if it has the default value. */
    long hex(String name, ToLongFunction<R> field, long usual) {
      return isUsual(name, field, usual) ? usual : hex(name, field);
    }

    private boolean isUsual(String name, ToLongFunction<R> field, long usual) {
      return tokens != null ? !nextIs(name) : field.applyAsLong(known) == usual;
    }

    private long inRadix(int radix, String name, ToLongFunction<R> field) {
      if (tokens == null) {
        long number = field.applyAsLong(known);
        write(name + (radix == HEX ? Long.toHexString(number) : Long.toString(number)));
        return number;
      }
      String token = take();
      try {
        String digits = token.startsWith(name) ? token.substring(name.length()) : "";
        return radix == HEX ? Long.parseUnsignedLong(digits, HEX) : Long.parseLong(digits);
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException(
            "expected " + name + " and a number instead of " + token, e);
      }
    }
  }
}
