package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ServerMainTest {

  @Test
  void aBudgetThatIsTooSmallIsReportedLikeAnyInvalidFlag(@TempDir Path directory) throws Exception {
    ChildJvm.Result server =
        ChildJvm.quick()
            .run(ServerMain.class, "--data-dir=" + directory, "--balsa-memory-budget-bytes=128");
    assertTrue(server.output().contains("which is too little"), server.output());
    assertFalse(server.output().contains("Exception"), server.output());
    assertEquals(2, server.exitCode());
  }
}
