package dev.balsa.spring.config;

import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;

/** Explains a start that failed because the store's configuration could not be read. */
final class UnreadableStoreAnalyzer
    extends AbstractFailureAnalyzer<ConfigDataLocationNotFoundException> implements Ordered {

  @Override
  protected FailureAnalysis analyze(Throwable root, ConfigDataLocationNotFoundException cause) {
    return cause.getLocation().hasPrefix(StoreResolver.SCHEME)
        ? new FailureAnalysis(
            cause.getMessage(),
            "Check balsa.endpoints and that the cluster is reachable, or import 'optional:"
                + cause.getLocation()
                + "' to start without this configuration",
            cause)
        : null;
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE; // before Spring Boot's, which says that the location does not exist
  }
}
