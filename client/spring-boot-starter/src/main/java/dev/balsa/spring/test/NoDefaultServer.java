package dev.balsa.spring.test;

import java.util.HashMap;
import java.util.Map;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * Replaces the default endpoint in tests whose application has no server, so that they do not
 * connect to a server at the default address, such as a developer's own etcd.
 */
final class NoDefaultServer {

  /** An invalid endpoint, which clients reject with a message that contains it. */
  private static final String REASON =
      "none://@BalsaTest starts a server for the test only: add @WithBalsa to give the"
          + " application one";

  /** The property source with the lowest precedence in Spring Boot. */
  private static final String DEFAULTS = "defaultProperties";

  private NoDefaultServer() {}

  /** Adds the replacement. Endpoints set by the test or the application take precedence. */
  static void in(ConfigurableEnvironment environment) {
    MutablePropertySources sources = environment.getPropertySources();
    Map<String, Object> defaults = new HashMap<>(Map.of("balsa.endpoints", REASON));
    if (sources.remove(DEFAULTS) instanceof MapPropertySource others) {
      defaults.putAll(others.getSource());
    }
    sources.addLast(new MapPropertySource(DEFAULTS, defaults));
  }
}
