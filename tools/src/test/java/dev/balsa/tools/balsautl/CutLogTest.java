package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.BalsaServer;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;

/** A log file that was cut short, as by a copy that did not finish. */
class CutLogTest extends OwnDirectory {

  @Test
  void theCheckReportsTheDamageForWhichAStartIsRefused() throws Exception {
    try (BalsaServer balsa = Balsa.start(directory);
        HeldState state = new HeldState(balsa.clientPort())) {
      state.put("large", "x".repeat(100_000), 0);
    }
    UtlRun.ok("check", directory);
    Path segment = directory.resolve("member/wal/0000000000000000-0000000000000000.wal");
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.truncate(50_000);
    }

    UtlRun check = UtlRun.of("check", directory);
    assertEquals(BalsaUtl.FAILED, check.exit(), check.toString());
    assertTrue(check.out().contains("was cut below its preallocated"), check.toString());
    assertThrows(IOException.class, () -> Balsa.start(directory).close());
  }
}
