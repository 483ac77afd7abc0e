package dev.balsa.spring.embedded;

import java.net.InetAddress;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.ClassUtils;

/**
 * Warns if opening Actuator's port, as for Prometheus, has also opened the commands of {@link
 * ClusterEndpoint}.
 */
final class OpenCommands {

  private static final String SECURITY = "org.springframework.security.web.SecurityFilterChain";

  private OpenCommands() {}

  static void warn(EndpointAccessResolver access, Binder binder) {
    String address =
        binder.bind("management.server.port", String.class).isBound()
            ? "management.server.address"
            : "server.address";
    if (access.accessFor(EndpointId.of("balsa"), Access.READ_ONLY) == Access.UNRESTRICTED
        && !binder
            .bind(address, InetAddress.class)
            .map(InetAddress::isLoopbackAddress)
            .orElse(false)
        && !ClassUtils.isPresent(SECURITY, OpenCommands.class.getClassLoader())) {
      System.getLogger(ClusterEndpoint.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "every caller that reaches /actuator/balsa can change the cluster's voters: set"
                  + " management.endpoint.balsa.access=read-only, or "
                  + address
                  + "=127.0.0.1");
    }
  }
}
