package dev.balsa.spring.embedded;

import dev.balsa.client.UnavailableException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.env.Environment;

/** Explains a start that failed because a bean did not wait for a member with {@code async}. */
final class EarlyRequestAnalyzer extends AbstractFailureAnalyzer<UnavailableException> {

  /** Null if the start failed before there was a context. */
  private final Environment environment;

  EarlyRequestAnalyzer(Environment environment) {
    this.environment = environment;
  }

  @Override
  protected FailureAnalysis analyze(Throwable root, UnavailableException cause) {
    if (environment == null || !EmbeddedProperties.from(Binder.get(environment)).async()) {
      return null;
    }
    return new FailureAnalysis(
        "A request to Balsa failed during the start: %s%n%n%s"
            .formatted(cause.getMessage(), root.getMessage()),
        "With balsa.embedded.async=true, the member may still wait for other instances. Send the"
            + " request from a method with @EventListener(BalsaReady.class), or first call"
            + " ready().join() on the EmbeddedBalsa bean, which delays the application's ports.",
        cause);
  }
}
