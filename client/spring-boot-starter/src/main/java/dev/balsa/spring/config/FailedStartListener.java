package dev.balsa.spring.config;

import dev.balsa.spring.embedded.DefaultProperties;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * Closes the property sources of an application that fails to start. The bean that closes them
 * otherwise may not exist yet.
 */
final class FailedStartListener implements ApplicationListener<SpringApplicationEvent>, Ordered {

  private final OpenSources open = new OpenSources();

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent begun) {
      if (OpenSources.in(begun.getEnvironment()).isEmpty()) { // else this refreshes an application
        DefaultProperties.put(begun.getEnvironment(), OpenSources.PROPERTY, open);
      }
    } else if (event instanceof ApplicationFailedEvent) {
      open.close();
    }
  }

  /** Before Spring Boot's listener that reads the configuration. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
