package dev.balsa.server.bootstrap;

import dev.balsa.client.pem.FileErrors;
import dev.balsa.server.api.audit.AuditFilter;
import dev.balsa.server.api.audit.AuditLog;
import dev.balsa.server.config.AuditSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.LogRotation;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.LogTargets;
import dev.balsa.server.platform.logging.Rotation;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Opens the audit log, and sets up the rotation of log files, according to the settings. */
public final class AuditLogFactory {

  private static final long BYTES_PER_MEGABYTE = 1 << 20;

  private AuditLogFactory() {}

  /**
   * Opens the audit log.
   *
   * @throws IOException if the file cannot be written
   */
  static AuditLog open(BalsaConfig config, Environment environment) throws IOException {
    AuditFilter filter =
        new AuditFilter(
            config.words(AuditSettings.AUDIT_METHODS),
            config.words(AuditSettings.AUDIT_PREFIXES),
            config.words(AuditSettings.AUDIT_USERS));
    return new AuditLog(
        filter,
        config.get(AuditSettings.AUDIT_STRICT),
        environment.clock(),
        new AuditOutput(config.get(AuditSettings.AUDIT_LOG), output(config, environment)));
  }

  private static LogTargets output(BalsaConfig config, Environment environment) throws IOException {
    String name = config.get(AuditSettings.AUDIT_LOG);
    try {
      return LogTargets.openConfidential(
          List.of(name),
          rotation(AuditSettings.rotation(config)),
          () -> Instant.ofEpochMilli(environment.clock().wallMillis()),
          task -> environment.maintain(BackgroundTask.SYNCING, task));
    } catch (IOException e) {
      String fix =
          e instanceof NoSuchFileException
              ? "; create %s and make it writable for this user"
                  .formatted(Path.of(name).toAbsolutePath().getParent())
              : "";
      throw new IOException("cannot write --balsa-audit-log " + FileErrors.say(e) + fix, e);
    }
  }

  /** Converts the rotation settings, which are the same as for the server's log files. */
  public static Rotation rotation(LogRotation settings) {
    return new Rotation(
        settings.maxSizeMegabytes() * BYTES_PER_MEGABYTE,
        settings.maxAgeDays(),
        settings.maxBackups(),
        settings.localTime(),
        settings.compress());
  }
}
