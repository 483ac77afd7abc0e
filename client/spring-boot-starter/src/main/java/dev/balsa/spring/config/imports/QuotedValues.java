package dev.balsa.spring.config.imports;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.BeansException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The stored values, and the parts of them, that the messages of a failure quote. The value need
 * not be the cause, so the report keeps the rest of the messages.
 *
 * @param quotes the names of properties, each with a text that is quoted
 */
record QuotedValues(Throwable failure, List<Map.Entry<String, String>> quotes) {

  /** Shorter texts, such as a port or {@code true}, are in many messages by chance. */
  private static final int MIN_LENGTH = 6;

  /**
   * What a parser may quote of its input: the text between blanks or quotation marks, or a word.
   */
  private static final List<Pattern> PARTS =
      List.of(Pattern.compile("[^\\s'\"]+"), Pattern.compile("(?U)\\w+"));

  private static final Pattern IN_QUOTES = Pattern.compile("(?<=['\"])[^'\"]+(?=['\"])");

  static QuotedValues in(Throwable failure, ConfigurableEnvironment environment) {
    return new QuotedValues(
        failure,
        Redaction.stored(environment)
            .flatMap(
                stored ->
                    Redaction.causes(failure)
                        .flatMap(cause -> quotedBy(cause, stored.getValue().toString().strip()))
                        .filter(text -> text.length() >= MIN_LENGTH)
                        .map(text -> Map.entry(stored.getKey(), text)))
            .toList());
  }

  private static Stream<String> quotedBy(Throwable cause, String value) {
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof BeansException) { // it quotes the names of beans, and its cause
      return Stream.empty();
    } else if (Redaction.hasWord(message, value)) {
      return Stream.concat(Stream.of(value), parts(PARTS, message, value));
    } else if (cause instanceof IllegalArgumentException) { // most of these are not about a text
      return parts(List.of(IN_QUOTES), message, value);
    }
    return Redaction.isOfParser(cause) ? parts(PARTS, message, value) : Stream.empty();
  }

  private static Stream<String> parts(List<Pattern> kinds, String message, String value) {
    String withoutNames = value.replaceAll("\\$\\{[^:}]*", " "); // a missing one must be shown
    return kinds.stream()
        .flatMap(part -> part.matcher(message).results())
        .map(MatchResult::group)
        .filter(withoutNames::contains);
  }

  /** Returns the stack trace without the values; null if it has none. */
  FailureAnalysis analysis() {
    if (quotes.isEmpty()) {
      return null;
    }
    String texts =
        quotes.stream()
            .map(Map.Entry::getValue)
            .distinct()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .map(Pattern::quote)
            .collect(Collectors.joining("|"));
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    String masked =
        Pattern.compile("(?m)(^\\t+at .*)|" + texts)
            .matcher(trace.toString())
            .replaceAll(found -> found.group(1) == null ? "******" : "$1");
    var names = new TreeSet<>(quotes.stream().map(Map.Entry::getKey).toList());
    return StoredValueAnalyzer.analysis(masked, String.join(", ", names), failure);
  }
}
