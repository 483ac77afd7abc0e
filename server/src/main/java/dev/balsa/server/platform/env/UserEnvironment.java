package dev.balsa.server.platform.env;

/**
 * The environment of the user who started this process. The launchers change it for the JVM: they
 * set another locale, and may preload an allocator.
 */
public final class UserEnvironment {

  private static final String VARIABLE = "LC_ALL";

  /** Names the variables that a launcher has added, separated by spaces. */
  private static final String ADDED = "BALSA_ADDED_VARIABLES";

  private UserEnvironment() {}

  /** Makes a command that the user configured run in the user's own environment. */
  public static ProcessBuilder restore(ProcessBuilder command) {
    return restore(command, System.getProperty("balsa.locale"));
  }

  /**
   * @param own the user's value of {@code LC_ALL}; null if no launcher has changed it
   */
  static ProcessBuilder restore(ProcessBuilder command, String own) {
    String added = command.environment().remove(ADDED);
    if (added != null) {
      for (String name : added.split(" ", -1)) {
        command.environment().remove(name);
      }
    }
    if (own != null && own.isEmpty()) {
      command.environment().remove(VARIABLE);
    } else if (own != null) {
      command.environment().put(VARIABLE, own);
    }
    return command;
  }
}
