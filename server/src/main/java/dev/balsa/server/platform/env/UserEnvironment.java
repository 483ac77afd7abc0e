package dev.balsa.server.platform.env;

import java.util.Properties;

/**
 * The environment of the user who started this process. The launchers set a few variables for the
 * JVM alone, such as its locale and its allocator, and describe each in a system property.
 */
public final class UserEnvironment {

  /**
   * Precedes a variable's name. The value is empty if the user had none, or else {@code =VALUE}.
   */
  private static final String PREFIX = "balsa.caller.";

  private static final String JOIN_SECRET =
      "ETCD_BALSA_JOIN_SECRET|BALSA_EMBEDDED_JOIN_?SECRET_?VALUE";

  private UserEnvironment() {}

  /** Makes a command that the user configured run in the user's own environment. */
  public static ProcessBuilder restore(ProcessBuilder command) {
    return restore(command, System.getProperties());
  }

  /** Like {@link #restore}, for a member's command, which has no use for the join secret. */
  public static ProcessBuilder withoutJoinSecret(ProcessBuilder command) {
    command.environment().keySet().removeIf(name -> name.matches(JOIN_SECRET));
    return restore(command);
  }

  static ProcessBuilder restore(ProcessBuilder command, Properties properties) {
    for (String property : properties.stringPropertyNames()) {
      if (property.startsWith(PREFIX)) {
        String variable = property.substring(PREFIX.length());
        String own = properties.getProperty(property);
        if (own.isEmpty()) {
          command.environment().remove(variable);
        } else {
          command.environment().put(variable, own.substring(1));
        }
      }
    }
    return command;
  }
}
