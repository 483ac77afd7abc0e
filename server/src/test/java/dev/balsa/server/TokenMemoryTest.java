package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Ports;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.LimitSettings;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Simple tokens count towards a member's memory budget. */
class TokenMemoryTest {

  @Test
  void manyTokensLeaveLessMemoryForRequests(@TempDir Path directory) throws IOException {
    BalsaConfig config =
        SingleServer.in(directory.resolve("data"))
            .peerUrl(Ports.url(Ports.free()))
            .set(LimitSettings.MEMORY_BUDGET_BYTES, 64L << 20)
            .build();
    try (BalsaServer server = BalsaServer.start(config)) {
      long before = server.memory().requests().maxBytes();
      for (int i = 0; i < 30_000; i++) {
        server.memberApi().authority().assignToken("alice", "token" + i);
      }
      long taken = before - server.memory().requests().maxBytes();
      assertTrue(taken > 1 << 20, taken + " bytes");
    }
  }
}
