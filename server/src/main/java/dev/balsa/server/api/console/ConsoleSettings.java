package dev.balsa.server.api.console;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.config.MemorySettings;
import java.util.Map;

/**
 * The settings of the console.
 *
 * @param readOnly whether its pages are not allowed to make changes
 * @param apiVersion the version of etcd's API that is reported to clients
 * @param balsaVersion the version of Balsa
 * @param revisionBytes the room for the changes of one revision
 * @param sharedFlags the flags that a new member needs, with their values
 */
public record ConsoleSettings(
    boolean readOnly,
    String apiVersion,
    String balsaVersion,
    long revisionBytes,
    Map<String, String> sharedFlags) {

  /** Allows changes. */
  public static final ConsoleSettings DEFAULT =
      new ConsoleSettings(false, "3.7.0", "test", ChangeHistory.REVISION_BYTES, Map.of());

  /** Returns the settings that follow from those of the server. */
  public static ConsoleSettings of(BalsaConfig config, String balsaVersion) {
    boolean readOnly = config.get(HttpSettings.CONSOLE).equals("read-only");
    return new ConsoleSettings(
        readOnly,
        config.apiVersion(),
        balsaVersion,
        Math.max(ChangeHistory.REVISION_BYTES, MemorySettings.plan(config).readBufferBytes()),
        SharedFlags.of(config));
  }
}
