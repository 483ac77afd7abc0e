package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.UnavailableException;
import dev.balsa.embedded.ClusterAdmin;
import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.logging.LogTap;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A backup has every acknowledged write, unless its caller asks for a member's last copy. */
class CurrentSnapshotTest extends ServerCluster {

  @Test
  void aMemberWithoutAQuorumGivesItsDataOnlyAsTheLastCopyOrToEtcdsClients() throws Exception {
    form();
    int follower = (leader() + 1) % SIZE;
    put(leader(), "key", "the last order");
    try (BalsaClient client =
            BalsaClient.builder()
                .endpoints(clientUrl(follower))
                .requestTimeout(Duration.ofSeconds(2))
                .build();
        LogTap log = new LogTap("dev.balsa.server.api.services.SnapshotQueue")) {
      ClusterAdmin admin = new ClusterAdmin(client);
      admin.saveSnapshot(directory.resolve("current.db"));
      assertHasTheOrder(directory.resolve("current.db"));
      assertEquals(0, log.lines.size());
      stop((follower + 1) % SIZE);
      stop((follower + 2) % SIZE);
      Eventually.until(
          "no leader", () -> !server(follower).memberApi().cluster().status().hasLeader());

      Path file = directory.resolve("last.db");
      String why =
          assertThrows(UnavailableException.class, () -> admin.saveSnapshot(file)).getMessage();
      assertTrue(why.contains("--last-copy"), why);
      assertFalse(Files.exists(file));

      admin.saveLastCopy(file);
      assertHasTheOrder(file);
      log.lines.clear();
      MaintenanceGrpc.newBlockingStub(channel(follower))
          .snapshot(SnapshotRequest.getDefaultInstance())
          .forEachRemaining(_ -> {});
      assertTrue(log.lines.getFirst().contains("may be old"), log.lines.toString());
    }
  }

  private static void assertHasTheOrder(Path file) throws Exception {
    assertTrue(Files.readString(file, StandardCharsets.ISO_8859_1).contains("the last order"));
  }
}
