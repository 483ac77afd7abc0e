package dev.balsa.spring.config;

import org.springframework.boot.SpringBootExceptionReporter;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;

/**
 * Arranges the {@link CorrectionWait} when a listener of {@code ApplicationReadyEvent} or {@code
 * BalsaReady} fails the start. Spring Boot publishes no event for such a failure, and tells only
 * its exception reporters.
 */
record LateFailureReporter(ConfigurableApplicationContext context)
    implements SpringBootExceptionReporter, Ordered {

  @Override
  public boolean reportException(Throwable failure) {
    if (context != null && context.isActive()) {
      CorrectionWait.arrange(context.getEnvironment(), failure);
    }
    return false; // Spring Boot still has to report it
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
