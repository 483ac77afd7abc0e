package dev.balsa.spring;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Hides the join secret from Actuator's pages, even if they show values. It goes by the value,
 * because a placeholder may take that from a variable of any name.
 */
final class SecretMask implements SanitizingFunction {

  private final List<String> secrets;

  SecretMask(Environment environment) {
    Binder properties = Binder.get(environment);
    secrets =
        Stream.of(
                "balsa.secret",
                "balsa.embedded.join-secret-value",
                "balsa.embedded.flags.balsa-join-secret")
            .flatMap(name -> properties.bind(name, String.class).orElse("").lines())
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .toList();
  }

  @Override
  public SanitizableData apply(SanitizableData data) {
    String shown = String.valueOf(data.getValue());
    return secrets.stream().anyMatch(shown::contains)
        ? data.withValue(SanitizableData.SANITIZED_VALUE)
        : data;
  }
}
