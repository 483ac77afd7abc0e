package dev.balsa.spring.test;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.BalsaConnectionDetails;
import java.util.Map;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * A property source that holds the server of a test in the application's environment, before there
 * are beans. It also replaces {@code balsa.endpoints}, so that no client of the test connects to a
 * real cluster.
 */
final class EarlyServer extends MapPropertySource {

  private static final String NAME = "the server of @WithBalsa";

  /** An invalid endpoint, which clients reject with a message that contains it. */
  private static final String NO_PORTS = "none://open one with @WithBalsa(ports = true)";

  private final EmbeddedBalsa balsa;

  private EarlyServer(EmbeddedBalsa balsa, String endpoints) {
    super(
        NAME,
        Map.of(
            BalsaConnectionDetails.EARLY_PROPERTY,
            (BalsaConnectionDetails) balsa::clientBuilder,
            "balsa.endpoints",
            endpoints));
    this.balsa = balsa;
  }

  /** Returns the server in the environment, or starts one. */
  static EmbeddedBalsa in(ConfigurableEnvironment environment, AskedServer asked) {
    if (environment.getPropertySources().get(NAME) instanceof EarlyServer early) {
      return early.balsa;
    }
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder().members(asked.members()).breakable();
    EmbeddedBalsa balsa = (asked.ports() ? builder.listen() : builder).start();
    String endpoints = asked.ports() ? String.join(",", balsa.endpoints()) : NO_PORTS;
    environment.getPropertySources().addFirst(new EarlyServer(balsa, endpoints));
    return balsa;
  }
}
