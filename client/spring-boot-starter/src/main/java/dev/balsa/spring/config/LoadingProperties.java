package dev.balsa.spring.config;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.PropertySource;

/** The properties that Spring Boot and other imports read while the configuration is loaded. */
final class LoadingProperties {

  private LoadingProperties() {}

  /** Whether one of these properties names a profile or an import, or is part of such a name. */
  static boolean selectFiles(Set<String> names, List<PropertySource<?>> sources) {
    return reach(names, sources, "spring.profiles.", "spring.config.");
  }

  /** Whether one of these properties decides what Spring Cloud's config server is asked for. */
  static boolean configureConfigClient(Set<String> names, List<PropertySource<?>> sources) {
    return reach(names, sources, "spring.cloud.config.", "spring.application.name");
  }

  /** Whether one of these properties is for Vault's client, which keeps its first settings. */
  static boolean configureVault(Set<String> names, List<PropertySource<?>> sources) {
    return reach(names, sources, "spring.cloud.vault.");
  }

  /** Returns those of the names that were looked up, alone or as part of an object. */
  static List<String> lookedUp(List<String> names, Set<String> asked) {
    List<ConfigurationPropertyName> parents = asked.stream().map(LoadingProperties::parse).toList();
    return names.stream()
        .filter(
            name ->
                parents.stream()
                    .anyMatch(at -> at.equals(parse(name)) || at.isAncestorOf(parse(name))))
        .toList();
  }

  /** Whether a property that was looked up is for another import, not for Spring Boot or Balsa. */
  static boolean configuresClient(String name, List<PropertySource<?>> sources) {
    Set<String> one = Set.of(name);
    return configureVault(one, sources)
        || configureConfigClient(one, sources)
        || !(name.startsWith("balsa.") || selectFiles(one, sources));
  }

  private static ConfigurationPropertyName parse(String name) {
    return ConfigurationPropertyName.adapt(name, '.');
  }

  private static boolean reach(
      Set<String> names, List<PropertySource<?>> sources, String... prefixes) {
    return !names.isEmpty()
        && new PlaceholderReferences(new EnvironmentCopy(sources).getPropertySources())
            .withReferring(names).stream()
                .anyMatch(name -> Stream.of(prefixes).anyMatch(name::startsWith));
  }
}
