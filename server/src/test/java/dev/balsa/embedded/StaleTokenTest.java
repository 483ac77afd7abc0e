package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client that only takes backups outlives its tokens. */
@Timeout(120)
class StaleTokenTest {

  @Test
  void aBackupLogsInAgainIfItsTokenIsNoLongerValid(@TempDir Path directory) throws Exception {
    try (EmbeddedBalsa balsa =
            EmbeddedBalsa.builder()
                .flag("root-password", "secret")
                .flag("bcrypt-cost", "4")
                .user("root", "secret")
                .start();
        BalsaClient other = balsa.clientBuilder().build()) {
      ClusterAdmin admin = new ClusterAdmin(balsa.client());
      assertTrue(admin.saveSnapshot(directory.resolve("monday.db")) > 0);
      other.auth().changePassword("root", "secret").await(); // ends the user's tokens
      assertTrue(admin.saveSnapshot(directory.resolve("tuesday.db")) > 0);
    }
  }
}
