package dev.balsa.spring.scheduling;

import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.client.recipes.WorkQueue;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/**
 * Auto-configuration of the methods with {@link BalsaScheduled}, {@link BalsaPartitioned} or {@link
 * BalsaWorker}.
 */
@AutoConfiguration
public class JobsAutoConfiguration {

  private static final Duration SPRING_SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);

  @Bean
  JobLifecycle balsaJobLifecycle(
      ConfigurableApplicationContext context, ObjectProvider<JobLifecycle.Meters> meters) {
    Duration stopTimeout =
        Binder.get(context.getEnvironment())
            .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
            .orElse(SPRING_SHUTDOWN_TIMEOUT);
    return new JobLifecycle(context, stopTimeout, meters.getIfAvailable(() -> recipe -> () -> {}));
  }

  /** Takes a provider, because Spring would stop a bean that depends on the jobs before them. */
  @Bean
  JobCleanupPhase balsaJobCleanupPhase(ObjectProvider<JobLifecycle> jobs) {
    return new JobCleanupPhase(jobs.getObject());
  }

  /** Lists the jobs in Actuator. An application that injects this type still gets Spring's bean. */
  @Bean
  @Fallback
  ScheduledTaskHolder balsaScheduledTasks(JobLifecycle jobs) {
    return jobs::scheduledTasks;
  }

  /** The metrics of jobs, groups and queues. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterRegistry.class)
  static class Measured {

    @Bean
    JobLifecycle.Meters balsaJobMeters(ObjectProvider<MeterRegistry> registry) {
      return recipe -> {
        RecipeMetrics metrics =
            switch (recipe) {
              case ScheduledJob job -> RecipeMetrics.of(job);
              case WorkQueue<?> queue -> RecipeMetrics.of(queue);
              default -> RecipeMetrics.of((PartitionGroup) recipe);
            };
        registry.ifUnique(metrics::bindTo);
        return metrics::close;
      };
    }
  }
}
