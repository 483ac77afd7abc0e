package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader whose process runs out of memory for a while stops its task, and campaigns again. */
@Tag("extended")
class FullHeapLeaderTest extends OnEachServer {

  @Test
  void aLeaderThatLostItsLeaseOnAFullHeapEndsItsTermAndWinsAnother() throws Exception {
    Path errors = Files.createTempFile("full-heap", ".log");
    Process leader =
        ChildJvm.quick("-Xmx32m", "-XX:+UseSerialGC")
            .process(FullHeapLeader.class, server.endpoints()[0])
            .redirectError(errors.toFile())
            .start();
    try {
      assertTrue(leader.waitFor(1, TimeUnit.MINUTES), "the first term has not ended");
      String output = new String(leader.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(List.of("leading", "leading again"), output.lines().toList());
    } finally {
      leader.destroyForcibly();
      System.err.print(Files.readString(errors)); // into the test's log
      Files.delete(errors);
    }
  }
}
