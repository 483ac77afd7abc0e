package dev.balsa.server.state.apply;

/**
 * Whether a downgrade of the cluster to an older version is under way.
 *
 * @param targetVersion such as {@code 3.6.0}; empty if there is none
 */
public record Downgrade(boolean enabled, String targetVersion) {

  /** No downgrade. */
  public static final Downgrade NONE = new Downgrade(false, "");
}
