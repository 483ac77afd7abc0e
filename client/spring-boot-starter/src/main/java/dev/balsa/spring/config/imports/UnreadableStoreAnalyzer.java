package dev.balsa.spring.config.imports;

import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains a start that failed because the store's configuration could not be read. */
@Order(Ordered.HIGHEST_PRECEDENCE) // Spring Boot's would say that the location does not exist
final class UnreadableStoreAnalyzer
    extends AbstractFailureAnalyzer<ConfigDataLocationNotFoundException> {

  @Override
  protected FailureAnalysis analyze(Throwable root, ConfigDataLocationNotFoundException cause) {
    return cause.getLocation().hasPrefix(StorePropertySource.SCHEME)
        ? new FailureAnalysis(
            cause.getMessage(), "Check balsa.endpoints and that the cluster is reachable", cause)
        : null;
  }
}
