package dev.balsa.spring.config.imports;

import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Holds back Spring's warning "cancelling refresh attempt" if it would quote a stored value. Spring
 * logs it before any listener or analyzer gets the failure, so the context's logger is limited to
 * errors during the start.
 */
@Order(Ordered.HIGHEST_PRECEDENCE) // before the member waits for a correction
final class RefreshWarning implements ApplicationListener<SpringApplicationEvent> {

  // Null unless an application with stored values is starting.
  private ConfigurableApplicationContext context;
  private Runnable restoreLevel;

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationPreparedEvent prepared && context == null) {
      holdBack(prepared.getApplicationContext());
    } else if (event instanceof ApplicationStartedEvent started
        && started.getApplicationContext().equals(context)) { // not a child
      release();
    } else if (event instanceof ApplicationFailedEvent failed
        && context != null
        && context.equals(failed.getApplicationContext())) {
      var log = System.getLogger(context.getClass().getName());
      var analyzer = new StoredValueAnalyzer(context.getEnvironment());
      release();
      if (analyzer.analyze(failed.getException()) == null) {
        log.log(System.Logger.Level.WARNING, "the start has failed: " + failed.getException());
      }
    }
  }

  private void holdBack(ConfigurableApplicationContext starting) {
    if (Redaction.stored(starting.getEnvironment()).findAny().isEmpty()) {
      return;
    }
    String name = starting.getClass().getName();
    LoggingSystem logging = LoggingSystem.get(starting.getClassLoader());
    LoggerConfiguration before = logging.getLoggerConfiguration(name);
    if (before == null || before.getEffectiveLevel().compareTo(LogLevel.ERROR) < 0) {
      LogLevel level = before == null ? null : before.getConfiguredLevel();
      logging.setLogLevel(name, LogLevel.ERROR);
      context = starting;
      restoreLevel = () -> logging.setLogLevel(name, level);
    }
  }

  private void release() {
    restoreLevel.run();
    context = null;
    restoreLevel = null;
  }
}
