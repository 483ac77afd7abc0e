package dev.balsa.spring.config;

import dev.balsa.spring.embedded.DefaultProperties;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Provides what the imports of an application share, and closes their property sources if it fails
 * to start. The bean that closes them otherwise may not exist yet. Its member may then have to
 * {@linkplain CorrectionWait wait}.
 */
final class FailedStartListener implements ApplicationListener<SpringApplicationEvent>, Ordered {

  /** Null before the start, and if this refreshes an application. */
  private ConfigurableEnvironment environment;

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent begun) {
      if (OpenSources.in(begun.getEnvironment()).isEmpty()) { // else this refreshes an application
        environment = begun.getEnvironment();
        OpenSources open = new OpenSources();
        ConfigPreview preview = new ConfigPreview(begun);
        DefaultProperties.put(environment, OpenSources.PROPERTY, open);
        DefaultProperties.put(environment, ConfigPreview.PROPERTY, preview);
        DefaultProperties.put(
            environment, ConfigTakeover.PROPERTY, new ConfigTakeover(environment, preview, open));
      }
    } else if (event instanceof ApplicationFailedEvent failed && environment != null) {
      OpenSources.in(environment).ifPresent(open -> close(open, failed.getException()));
      ConfigurableApplicationContext context = failed.getApplicationContext();
      // With an active context, a runner has failed. That is the result of a batch job.
      if (context == null || !context.isActive()) {
        CorrectionWait.arrange(environment, context, failed.getException());
      }
    }
  }

  /** Another import may have failed only because it lacked the values of a postponed one. */
  private static void close(OpenSources open, Throwable failure) {
    open.close();
    open.imports().forEach(each -> each.postponedFailure().ifPresent(failure::addSuppressed));
  }

  /** Before Spring Boot's listener that reads the configuration. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
