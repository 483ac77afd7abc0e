package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.EncryptionSettings;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A log file that was cut short, as by a copy that did not finish. */
class CutLogTest extends OwnDirectory {

  @Test
  void theCheckReportsTheDamageForWhichAStartIsRefused() throws Exception {
    assertCutIsFound(SingleServer.onFreePort(directory).build(), "check");
  }

  @Test
  void theCutIsFoundInAnEncryptedLogToo() throws Exception {
    Path key = Files.writeString(directory.resolve("key"), "a0".repeat(32));
    BalsaConfig config =
        SingleServer.onFreePort(directory.resolve("data"))
            .set(EncryptionSettings.KEY_FILE, key.toString())
            .build();
    assertCutIsFound(config, "check", "--balsa-encryption-key-file", key);
  }

  private static void assertCutIsFound(BalsaConfig config, Object... command) throws Exception {
    Object[] words = Stream.concat(Stream.of(command), Stream.of(config.dataDir())).toArray();
    try (BalsaServer balsa = BalsaServer.start(config);
        HeldState state = new HeldState(balsa.clientPort())) {
      state.put("large", "x".repeat(100_000), 0);
    }
    UtlRun.ok(words);
    Path segment = config.memberDir().resolve("wal/0000000000000000-0000000000000000.wal");
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.truncate(50_000);
    }

    UtlRun check = UtlRun.of(words);
    assertEquals(BalsaUtl.FAILED, check.exit(), check.toString());
    assertTrue(check.out().contains("was cut below its preallocated"), check.toString());
    assertThrows(IOException.class, () -> BalsaServer.start(config).close());
  }
}
