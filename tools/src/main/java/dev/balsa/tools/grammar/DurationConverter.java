package dev.balsa.tools.grammar;

import dev.balsa.server.config.GoDuration;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations in Go's format: {@code 1m30s}, {@code 250ms}, {@code 0}. */
public final class DurationConverter implements ITypeConverter<Duration> {

  /** Creates the converter; picocli calls this. */
  public DurationConverter() {}

  @Override
  public Duration convert(String typed) {
    String text = typed.strip();
    try {
      return GoDuration.parse(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException("expected a duration such as 5s or 250ms: " + text);
    }
  }
}
