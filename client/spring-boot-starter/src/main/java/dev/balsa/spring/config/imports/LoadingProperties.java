package dev.balsa.spring.config.imports;

import static dev.balsa.spring.config.imports.PlaceholderReferences.name;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.PropertySource;

/** The properties that Spring Boot and other imports read while the configuration is loaded. */
final class LoadingProperties {

  static final String VALIDATE_PROFILES = "spring.profiles.validate";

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
  static List<String> lookedUp(Set<String> names, Set<String> asked) {
    List<ConfigurationPropertyName> parents = asked.stream().map(each -> name(each)).toList();
    return names.stream()
        .filter(each -> parents.stream().anyMatch(at -> covers(at, name(each))))
        .toList();
  }

  static boolean covers(ConfigurationPropertyName parent, ConfigurationPropertyName name) {
    return parent.equals(name) || parent.isAncestorOf(name);
  }

  /** Whether a property that was looked up is for another import, not for Spring Boot or Balsa. */
  static boolean configuresClient(String name, List<PropertySource<?>> sources) {
    Set<String> one = Set.of(name);
    return configureVault(one, sources)
        || configureConfigClient(one, sources)
        || !(name.startsWith("balsa.") || selectFiles(one, sources));
  }

  private static boolean reach(
      Set<String> names, List<PropertySource<?>> sources, String... prefixes) {
    // Bypasses the imports, which would take this search for a use of their values.
    List<PropertySource<?>> direct = new ArrayList<>(sources);
    direct.replaceAll(each -> each.getSource() instanceof StorePropertySource store ? store : each);
    return !names.isEmpty()
        && new PlaceholderReferences(new EnvironmentCopy(direct).getPropertySources())
            .withReferring(names).stream()
                .anyMatch(name -> Stream.of(prefixes).anyMatch(name::startsWith));
  }
}
