package dev.balsa.spring;

import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;

/** Beans that give the property {@code threads} to Spring's scheduler as a rate. */
final class ScheduledBeans {

  private ScheduledBeans() {}

  @EnableScheduling
  static class AsRate {
    @Scheduled(fixedRateString = "${threads}")
    void run() {}
  }

  static class AsInheritedRate extends AsRate {}

  @EnableScheduling
  static class AsOneOfTwoSchedules {
    @Scheduled(cron = "@yearly")
    @Scheduled(fixedRateString = "${threads}")
    void run() {}
  }

  @EnableScheduling
  static class AsRegisteredRate {
    @Bean
    SchedulingConfigurer tasks(@Value("${threads}") long rate) {
      return tasks -> tasks.addFixedRateTask(() -> {}, Duration.ofSeconds(rate));
    }
  }
}
