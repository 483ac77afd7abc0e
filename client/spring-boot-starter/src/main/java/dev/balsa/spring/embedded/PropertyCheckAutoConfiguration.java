package dev.balsa.spring.embedded;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Stops the start of an application with an unknown {@code balsa} property. It has no condition,
 * because the misspelt property may be the one that asks for a member.
 */
@AutoConfiguration
public class PropertyCheckAutoConfiguration {

  /** Runs when all property sources are known, and before any bean uses them. */
  @Bean
  static BeanFactoryPostProcessor balsaPropertyCheck(Environment environment) {
    return beans -> UnknownProperties.refuse(Binder.get(environment));
  }
}
