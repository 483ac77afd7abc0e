package dev.balsa.spring.config;

import java.util.List;
import java.util.function.Predicate;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** An environment with the profiles and some of the property sources of another one. */
final class EnvironmentCopy extends AbstractEnvironment {

  EnvironmentCopy(ConfigurableEnvironment original, Predicate<PropertySource<?>> omitted) {
    original.getPropertySources().stream()
        .filter(
            omitted
                .or(ConfigurationPropertySources::isAttachedConfigurationPropertySource)
                .negate())
        .forEach(getPropertySources()::addLast);
    ConfigurationPropertySources.attach(this);
    setConversionService(original.getConversionService());
    setActiveProfiles(original.getActiveProfiles());
    setDefaultProfiles(original.getDefaultProfiles());
  }

  /** Without profiles, to bind properties from. */
  EnvironmentCopy(List<PropertySource<?>> sources) {
    sources.forEach(getPropertySources()::addLast);
    ConfigurationPropertySources.attach(this);
  }

  /** Spring Boot evaluates the properties for profiles itself, when it has read the files. */
  @Override
  protected String doGetActiveProfilesProperty() {
    return null;
  }

  @Override
  protected String doGetDefaultProfilesProperty() {
    return null;
  }
}
