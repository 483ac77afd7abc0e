package dev.balsa.spring.embedded;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * The property source that Spring Boot keeps last. For the starter's own packages.
 *
 * <p>A refresh of Spring Cloud loads the configuration again, into a new environment that has only
 * this source and the command line. So the objects that an import must find again are kept here.
 */
public final class DefaultProperties {

  private static final String NAME = "defaultProperties";

  private DefaultProperties() {}

  /** Returns a property of this source; empty if it is missing or has another type. */
  public static <T> Optional<T> get(
      ConfigurableEnvironment environment, String name, Class<T> type) {
    return Optional.ofNullable(environment.getPropertySources().get(NAME))
        .map(source -> source.getProperty(name))
        .filter(type::isInstance)
        .map(type::cast);
  }

  /** Sets a property, without changing the application's own map. */
  public static void put(ConfigurableEnvironment environment, String name, Object value) {
    MutablePropertySources sources = environment.getPropertySources();
    PropertySource<?> existing = sources.get(NAME);
    Map<String, Object> all = new LinkedHashMap<>();
    if (existing instanceof MapPropertySource map) {
      all.putAll(map.getSource());
    }
    all.put(name, value);
    if (existing instanceof MapPropertySource) {
      sources.replace(NAME, new MapPropertySource(NAME, all));
    } else { // a source of another kind cannot be extended
      sources.addLast(new MapPropertySource(existing == null ? NAME : name, all));
    }
  }
}
