package dev.balsa.spring.config.imports;

import dev.balsa.api.RedactedException;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Says why a value was rejected without quoting it, because a stored value may be a secret. For the
 * starter's own packages.
 */
public final class Redaction {

  /** A chain of causes may be circular. */
  private static final int MAX_CAUSES = 50;

  /** The parts of known messages that have only names. */
  private static final Pattern NAMING =
      Pattern.compile(
          "Failed to bind properties under '[^']*' to \\S+|Could not resolve placeholder '[^']*'"
              + "|Error creating bean with name '[^']*'|through (field|method) '[^']*'"
              + "|Required key '[^']*' not found|^cannot parse the value of key .*"
              + "|^invalid @Balsa\\w+ on .*: a stored value is not valid");

  private static final Pattern PARSERS =
      Pattern.compile(
          "jackson|gson|yaml|(SAX|text\\.|Time|JSON)(Parse|Exception)|URISyntax|MalformedURL|\\.spel\\.");

  private Redaction() {}

  /** Whether an exception is of a type with which parsers reject their input. */
  public static boolean isOfParser(Throwable cause) {
    return cause instanceof IllegalArgumentException
        || PARSERS.matcher(cause.getClass().getName()).find();
  }

  /** Returns the names in a failure, the type of its root cause, and the code that threw that. */
  public static String reason(Throwable failure) {
    Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
    String thrower =
        Stream.of(root.getStackTrace())
            .limit(1)
            .filter(frame -> !frame.getClassName().matches("(java|org.springframework)\\..*"))
            .map(frame -> " in " + frame)
            .collect(Collectors.joining());
    Stream<String> names =
        messages(failure).flatMap(text -> NAMING.matcher(text).results()).map(MatchResult::group);
    return root instanceof RedactedException // then the failure is the starter's own
        ? names.collect(Collectors.joining(": "))
        : Stream.concat(
                names.distinct(), Stream.of(new RedactedException(root).getMessage() + thrower))
            .collect(Collectors.joining(": "));
  }

  /** Returns the message of a constraint, or its code if the message quotes the value. */
  public static String reason(ObjectError error) {
    String message = String.valueOf(error.getDefaultMessage());
    return error instanceof FieldError field && hasWord(message, "" + field.getRejectedValue())
        ? "violates the constraint " + error.getCode()
        : message;
  }

  /** Returns the stored properties, with their values. */
  public static Stream<Map.Entry<String, Object>> stored(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .map(PropertySource::getSource)
        .filter(StorePropertySource.class::isInstance)
        .flatMap(source -> ((StorePropertySource) source).values().entrySet().stream());
  }

  /** Whether a failure or one of its causes quotes a value. */
  public static boolean quotes(Throwable failure, String value) {
    return messages(failure).anyMatch(message -> hasWord(message, value));
  }

  static boolean hasWord(String text, String word) {
    return !word.isBlank()
        && Pattern.compile("(?<!\\w)" + Pattern.quote(word.strip()) + "(?!\\w)")
            .matcher(text)
            .find();
  }

  /** Returns a failure and its causes. */
  public static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }

  private static Stream<String> messages(Throwable failure) {
    return causes(failure).map(cause -> String.valueOf(cause.getMessage()));
  }
}
