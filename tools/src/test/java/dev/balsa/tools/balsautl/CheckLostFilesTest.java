package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Scratch;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code balsautl check} on the data of a killed member that lack one file or directory. */
class CheckLostFilesTest extends OwnDirectory {

  @Test
  @Tag("extended")
  void theCheckReportsDamageExactlyIfAStartIsRefusedAndAStartLosesNothing() throws Exception {
    Path image = directory.resolve("image");
    long revision;
    try (BalsaServer balsa = SingleServer.onFreePort(directory.resolve("data")).start();
        HeldState state = new HeldState(balsa.clientPort())) {
      for (int i = 0; i < 18; i++) { // more than one segment
        state.put("large", "x".repeat(1_000_000), 0);
      }
      revision = balsa.memberApi().reads().view().revision();
      copy(directory.resolve("data"), image);
    }
    int refusals = 0;
    for (Path lost : below(image.resolve("member"))) {
      Path data = directory.resolve("data");
      Scratch.delete(data);
      copy(image, data);
      Scratch.delete(data.resolve(image.relativize(lost)));
      UtlRun check = UtlRun.of("check", data);
      String what = image.relativize(lost) + ": " + check;
      try (BalsaServer balsa = SingleServer.onFreePort(data).start()) {
        assertEquals(revision, balsa.memberApi().reads().view().revision(), what);
        assertEquals(0, check.exit(), what);
      } catch (IOException refused) {
        refusals++;
        assertEquals(BalsaUtl.FAILED, check.exit(), what + refused);
        assertTrue(
            check.out().contains("damaged") || check.err().contains("there is no log"), what);
      }
    }
    assertTrue(refusals >= 4, "the log, each of its two segments, and the manifest");
  }

  private static List<Path> below(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.skip(1).toList();
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectory(to);
    for (Path file : below(from)) {
      Files.copy(file, to.resolve(from.relativize(file)));
    }
  }
}
