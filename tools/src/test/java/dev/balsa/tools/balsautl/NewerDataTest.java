package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.state.apply.ClusterFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a later release has written. */
@Timeout(120)
class NewerDataTest extends OwnDirectory {

  @Test
  @SuppressWarnings("try") // the server only has to run meanwhile
  void aDirectoryOfANewerFormatIsRefusedUnchanged() throws IOException {
    Path data = directory.resolve("data");
    Path mark = data.resolve("member/wal/cluster-format-" + ClusterFormat.LATEST);
    try (BalsaServer server = SingleServer.onFreePort(data).start()) {
      Eventually.until("the format is marked", () -> Files.exists(mark));
    }
    Files.move(mark, mark.resolveSibling("cluster-format-" + (ClusterFormat.LATEST + 1)));
    List<String> before = describe(data);

    String refusal =
        assertThrows(IOException.class, () -> SingleServer.onFreePort(data).start()).getMessage();
    assertTrue(refusal.contains("too new for this release"), refusal);
    assertEquals(before, describe(data));
  }

  private static List<String> describe(Path data) throws IOException {
    List<String> files = new ArrayList<>();
    try (Stream<Path> all = Files.walk(data)) {
      for (Path file : all.sorted().toList()) {
        files.add(file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return files;
  }
}
