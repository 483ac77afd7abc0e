package dev.balsa.spring.config;

import dev.balsa.spring.embedded.DefaultProperties;
import dev.balsa.spring.embedded.MemberHolder;
import java.util.List;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Closes the property sources of an application that fails to start. The bean that closes them
 * otherwise may not exist yet. Before that, its member may have to {@linkplain CorrectionWait
 * wait}.
 */
final class FailedStartListener implements ApplicationListener<SpringApplicationEvent>, Ordered {

  private final OpenSources open = new OpenSources();

  /** Null before the start, and if this refreshes an application. */
  private ConfigurableEnvironment environment;

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent begun) {
      if (OpenSources.in(begun.getEnvironment()).isEmpty()) { // else this refreshes an application
        environment = begun.getEnvironment();
        DefaultProperties.put(environment, OpenSources.PROPERTY, open);
      }
    } else if (event instanceof ApplicationFailedEvent failed) {
      List<StorePropertySource> sources = open.all();
      open.close();
      if (environment != null && !hasBeans(failed.getApplicationContext())) {
        MemberHolder.ofImports(environment)
            .ifPresent(member -> new CorrectionWait(member, sources).await(failed.getException()));
      }
    }
  }

  /** An application whose runner has failed still serves requests, so it must not wait. */
  private static boolean hasBeans(ConfigurableApplicationContext context) {
    return context != null && context.isActive();
  }

  /** Before Spring Boot's listener that reads the configuration. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
