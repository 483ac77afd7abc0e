package dev.balsa.spring.config.imports;

import java.util.List;
import java.util.function.Predicate;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** An environment with the profiles and the property sources of another one. */
final class EnvironmentCopy extends AbstractEnvironment {

  EnvironmentCopy(ConfigurableEnvironment original) {
    this(sourcesOf(original));
    setConversionService(original.getConversionService());
    setActiveProfiles(original.getActiveProfiles());
    setDefaultProfiles(original.getDefaultProfiles());
  }

  /** Without profiles, to bind properties from. */
  EnvironmentCopy(List<PropertySource<?>> sources) {
    sources.forEach(getPropertySources()::addLast);
    ConfigurationPropertySources.attach(this);
  }

  /** Leaves out the source that Spring Boot attaches as a view of all others. */
  static List<PropertySource<?>> sourcesOf(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .filter(Predicate.not(ConfigurationPropertySources::isAttachedConfigurationPropertySource))
        .toList();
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
