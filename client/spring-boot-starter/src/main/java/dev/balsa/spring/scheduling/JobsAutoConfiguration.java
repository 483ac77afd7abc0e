package dev.balsa.spring.scheduling;

import java.time.Duration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Auto-configuration of the methods with {@link BalsaScheduled}. */
@AutoConfiguration
public class JobsAutoConfiguration {

  private static final Duration SPRING_SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);

  @Bean
  JobLifecycle balsaJobLifecycle(ConfigurableApplicationContext context) {
    Duration stopTimeout =
        Binder.get(context.getEnvironment())
            .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
            .orElse(SPRING_SHUTDOWN_TIMEOUT);
    return new JobLifecycle(context.getBeanFactory(), stopTimeout);
  }
}
