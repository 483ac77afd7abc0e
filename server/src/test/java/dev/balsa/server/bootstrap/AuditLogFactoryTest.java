package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.server.api.audit.AuditLog;
import dev.balsa.server.config.AuditSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.env.SystemEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The audit log contains keys and the names of users. */
class AuditLogFactoryTest {

  @TempDir private Path directory;

  private String permissionsAfterStart(Path file) throws IOException {
    BalsaConfig config =
        BalsaConfig.builder().set(AuditSettings.AUDIT_LOG, file.toString()).build();
    try (SystemEnvironment environment = new SystemEnvironment("test");
        AuditLog log = AuditLogFactory.open(config, environment)) {
      log.flush();
    }
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX file permissions")
  void onlyTheOwnerCanReadANewLog() throws IOException {
    assertEquals("rw-------", permissionsAfterStart(directory.resolve("audit.log")));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX file permissions")
  void aLogThatTheOperatorHasCreatedKeepsItsPermissions() throws IOException {
    Path file = Files.createFile(directory.resolve("audit.log"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertEquals("rw-r-----", permissionsAfterStart(file));
  }

  @Test
  void aMissingDirectoryIsReportedWithTheFlagAndTheFix() {
    Path file = directory.resolve("none/audit.log");
    assertEquals(
        "cannot write --balsa-audit-log %s: no such file or directory; create %s and make it writable for this user"
            .formatted(file, file.getParent()),
        assertThrows(IOException.class, () -> permissionsAfterStart(file)).getMessage());
  }
}
