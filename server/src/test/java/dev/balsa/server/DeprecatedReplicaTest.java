package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.MemberSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that call {@code BalsaServer.replica()} keep working. */
class DeprecatedReplicaTest {

  @Test
  @SuppressWarnings("deprecation")
  void showsTheStateOfTheRunningMember(@TempDir Path directory) throws Exception {
    BalsaConfig config =
        BalsaConfig.builder()
            .set(MemberSettings.DATA_DIR, directory.toString())
            .set(MemberSettings.LISTEN_CLIENT_URLS, List.of(URI.create("http://127.0.0.1:0")))
            .set(
                ClusterSettings.ADVERTISE_CLIENT_URLS, List.of(URI.create("http://127.0.0.1:2379")))
            .build();
    try (BalsaServer server = BalsaServer.start(config);
        BalsaClient client = BalsaClient.connect(server.endpoint())) {
      var replica = server.replica();
      long before = replica.view().revision();
      client.kv().put("greeting", "hello").await();
      assertEquals(before + 1, replica.view().revision());
      assertTrue(replica.status().leader());
      assertEquals(replica.memberId(), replica.status().leaderId());
      assertEquals(1, replica.members().size());
    }
  }
}
