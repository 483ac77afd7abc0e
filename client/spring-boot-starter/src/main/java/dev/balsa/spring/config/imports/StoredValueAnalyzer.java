package dev.balsa.spring.config.imports;

import dev.balsa.api.RedactedException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.validation.FieldError;

/** Explains a failed start in place of a report that would quote a stored value. */
@Order(Ordered.HIGHEST_PRECEDENCE) // Spring Boot's would print the value
record StoredValueAnalyzer(Environment environment) implements FailureAnalyzer {

  @Override
  public FailureAnalysis analyze(Throwable failure) {
    if (!(environment instanceof ConfigurableEnvironment sources)) {
      return null;
    }
    List<String> texts =
        Redaction.causes(failure)
            .flatMap(StoredValueAnalyzer::inputs)
            .map(String::valueOf)
            .toList();
    String names =
        Redaction.stored(sources)
            .filter(
                stored ->
                    texts.stream().anyMatch(it -> Redaction.hasWord(it, "" + stored.getValue())))
            .map(Map.Entry::getKey)
            .collect(Collectors.joining(", "));
    if (names.isEmpty()) {
      return QuotedValues.in(failure, sources).analysis();
    }
    String violations =
        Redaction.causes(failure)
            .filter(BindValidationException.class::isInstance)
            .flatMap(
                it -> ((BindValidationException) it).getValidationErrors().getAllErrors().stream())
            .map(
                it ->
                    "\n    "
                        + (it instanceof FieldError field ? field.getField() + ": " : "")
                        + Redaction.reason(it))
            .collect(Collectors.joining());
    return analysis(Redaction.reason(failure) + violations, names, failure);
  }

  static FailureAnalysis analysis(String description, String names, Throwable failure) {
    return new FailureAnalysis(
        description,
        "Check the stored value of " + names + ". It is not shown, because it may be a secret",
        new RedactedException(failure));
  }

  /** The values that Spring's report of an exception would show. */
  private static Stream<Object> inputs(Throwable cause) {
    if (cause instanceof BindException bind) {
      return Stream.ofNullable(bind.getProperty()).map(property -> property.getValue());
    } else if (cause instanceof BindValidationException invalid) {
      var errors = invalid.getValidationErrors();
      return Stream.concat(
          errors.getBoundProperties().stream().map(property -> property.getValue()),
          errors.getAllErrors().stream()
              .map(it -> it instanceof FieldError field ? field.getRejectedValue() : null));
    } else if (cause instanceof TypeMismatchException mismatch) {
      return Stream.ofNullable(mismatch.getValue());
    }
    return cause instanceof ConversionFailedException failed
        ? Stream.ofNullable(failed.getValue())
        : Stream.empty();
  }
}
