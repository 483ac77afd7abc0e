package dev.balsa.client.host;

import java.util.regex.Pattern;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;

/**
 * Keeps the gRPC server and channels of a Spring Boot application on {@code grpc-netty}, if it has
 * that library. Spring prefers {@code grpc-netty-shaded}, which Balsa brings, and would then skip
 * the application's customizers. An application that wants the shaded one excludes the other.
 */
public final class ShadedNettyFilter implements AutoConfigurationImportFilter {

  /** Spring Boot's configurations, and those of Spring gRPC before Spring Boot took them over. */
  private static final Pattern SHADED =
      Pattern.compile("org\\.springframework\\.(boot\\.)?grpc\\..*[.$]ShadedNetty\\w*");

  private static final String UNSHADED = "/io/grpc/netty/NettyServerBuilder.class";

  /** Called by Spring Boot. */
  public ShadedNettyFilter() {}

  @Override
  public boolean[] match(String[] configurations, AutoConfigurationMetadata metadata) {
    boolean[] matches = new boolean[configurations.length];
    for (int i = 0; i < matches.length; i++) {
      String name = configurations[i]; // null if another filter has dropped it
      matches[i] =
          name == null
              || !SHADED.matcher(name).matches()
              || ShadedNettyFilter.class.getResource(UNSHADED) == null;
    }
    return matches;
  }
}
