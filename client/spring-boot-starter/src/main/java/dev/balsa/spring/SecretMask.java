package dev.balsa.spring;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Hides the join secret from Actuator's pages, even if they show values. It goes by the value,
 * because a placeholder may take that from a variable of any name, and {@code configtree:} turns
 * the secret's file into a property.
 */
final class SecretMask implements SanitizingFunction {

  private final List<String> values;
  private final List<String> files;

  SecretMask(Environment environment) {
    values =
        given(
            environment,
            "secret",
            "embedded.join-secret-value",
            "embedded.flags.balsa-join-secret");
    files =
        given(
            environment,
            "secret-file",
            "embedded.join-secret",
            "embedded.flags.balsa-join-secret-file");
  }

  private static List<String> given(Environment environment, String... names) {
    Binder properties = Binder.get(environment);
    return Stream.of(names)
        .map(name -> properties.bind("balsa." + name, String.class).orElse(""))
        .filter(text -> !text.isBlank())
        .toList();
  }

  /** Reads the files each time, because the secret may have been replaced. */
  @Override
  public SanitizableData apply(SanitizableData data) {
    String shown = String.valueOf(data.getValue());
    boolean hasSecret =
        Stream.concat(values.stream(), files.stream().map(SecretMask::content))
            .flatMap(String::lines)
            .map(String::strip)
            .anyMatch(line -> !line.isEmpty() && shown.contains(line));
    return hasSecret ? data.withValue(SanitizableData.SANITIZED_VALUE) : data;
  }

  private static String content(String file) {
    try {
      return new String(Files.readAllBytes(Path.of(file)), StandardCharsets.UTF_8);
    } catch (IOException | InvalidPathException unreadable) {
      return ""; // the member or the client reports that
    }
  }
}
