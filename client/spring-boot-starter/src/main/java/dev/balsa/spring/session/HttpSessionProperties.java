package dev.balsa.spring.session;

import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code balsa.session}.
 *
 * @param enabled whether the store keeps the HTTP sessions
 * @param prefix the prefix of the sessions' keys; applications with the same one share their
 *     sessions
 * @param allowedClasses further classes that attributes may have, as patterns of {@code
 *     ObjectInputFilter} such as {@code com.example.**}
 */
@ConfigurationProperties(HttpSessionProperties.PREFIX)
public record HttpSessionProperties(
    @DefaultValue("false") boolean enabled,
    @DefaultValue("sessions/") String prefix,
    @DefaultValue List<String> allowedClasses) {

  public static final String PREFIX = "balsa.session";
}
