package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that call {@code BalsaServer.replica()} keep working. */
class DeprecatedReplicaTest {

  @Test
  @SuppressWarnings("deprecation")
  void showsTheStateOfTheRunningMember(@TempDir Path directory) throws Exception {
    try (BalsaServer server =
            SingleServer.in(directory).advertise("http://127.0.0.1:2379").start();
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
