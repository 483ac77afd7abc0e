package dev.balsa.spring.integration;

import dev.balsa.client.BalsaClient;
import dev.balsa.spring.BalsaAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.integration.support.locks.LockRegistry;

/** Adds a {@link BalsaLockRegistry}, unless the application or another library has a registry. */
@AutoConfiguration(after = BalsaAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnSingleCandidate(BalsaClient.class)
public class LockRegistryAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean(LockRegistry.class)
  BalsaLockRegistry balsaLockRegistry(BalsaClient client) {
    return new BalsaLockRegistry(client);
  }
}
