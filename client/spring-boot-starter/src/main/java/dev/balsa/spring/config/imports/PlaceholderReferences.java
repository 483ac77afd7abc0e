package dev.balsa.spring.config.imports;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Finds the properties whose values refer to others by placeholders such as {@code ${limit}}. */
public record PlaceholderReferences(MutablePropertySources sources) {

  /** Returns the given properties and all that refer to them, directly or indirectly. */
  public Set<String> withReferring(Set<String> changed) {
    Set<ConfigurationPropertyName> names = new HashSet<>();
    changed.forEach(each -> names.add(name(each)));
    Set<String> all = new HashSet<>(changed);
    for (PropertySource<?> source : sources) {
      if (source instanceof EnumerablePropertySource<?> properties) {
        for (String each : properties.getPropertyNames()) {
          String name = source instanceof SystemEnvironmentPropertySource ? ofVariable(each) : each;
          if (!all.contains(name)
              && properties.getProperty(each) instanceof CharSequence value
              && refersToAny(value.toString(), names)) {
            all.add(name);
          }
        }
      }
    }
    return all;
  }

  /** Returns the property that an environment variable sets: {@code SHOP_URL} is shop.url. */
  private static String ofVariable(String variable) {
    return variable.toLowerCase(Locale.ROOT).replace('_', '.');
  }

  private boolean refersToAny(String value, Set<ConfigurationPropertyName> names) {
    if (!value.contains("${")) {
      return false;
    }
    Set<String> asked = new HashSet<>();
    var recording =
        new PropertySourcesPlaceholdersResolver(sources) {
          @Override
          protected String resolvePlaceholder(String placeholder) {
            asked.add(placeholder);
            return super.resolvePlaceholder(placeholder);
          }
        };
    try {
      Object unused = recording.resolvePlaceholders(value);
    } catch (IllegalArgumentException circular) {
      return false; // no property can have such a value
    }
    return asked.stream().anyMatch(each -> names.contains(name(each)));
  }

  static ConfigurationPropertyName name(String written) {
    return ConfigurationPropertyName.adapt(written, '.');
  }
}
