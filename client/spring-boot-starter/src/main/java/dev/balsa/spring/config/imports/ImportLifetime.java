package dev.balsa.spring.config.imports;

import dev.balsa.spring.embedded.DefaultProperties;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Provides what the imports of an application share, and closes them if it fails to start. The bean
 * that closes them otherwise may not exist yet.
 */
@Order(Ordered.HIGHEST_PRECEDENCE) // before Spring Boot's listener that reads the configuration
final class ImportLifetime implements ApplicationListener<SpringApplicationEvent> {
  private static final System.Logger LOG = System.getLogger(ImportLifetime.class.getName());

  // Null before the start, and if this refreshes an application.
  private SpringApplication application;
  private OpenSources open;

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent begun
        && OpenSources.in(begun.getEnvironment()).isEmpty()) {
      application = begun.getSpringApplication();
      open = new OpenSources();
      DefaultProperties.put(begun.getEnvironment(), OpenSources.PROPERTY, open);
      try {
        DefaultProperties.put(
            begun.getEnvironment(), ConfigTakeover.PROPERTY, new ConfigTakeover(begun, open));
      } catch (IllegalStateException unsupported) { // only an import fails for that
        LOG.log(System.Logger.Level.DEBUG, unsupported.getMessage());
      }
    } else if (event instanceof ApplicationFailedEvent failed
        && failed.getSpringApplication().equals(application)) { // not a child
      open.close();
      // Another import may have failed only because it lacked the values of a postponed one.
      open.imports()
          .forEach(each -> each.postponedFailure().ifPresent(failed.getException()::addSuppressed));
    }
  }
}
