package dev.balsa.jepsen.flip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Scratch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a sample of the bytes that {@code bin/flip-every-byte} changes completely; a different
 * sample in every run.
 */
class FlipTest {

  private static final int BYTES = Integer.getInteger("flip.bytes", 20);
  private static final long SEED = Long.getLong("fuzz.seed", new Random().nextLong());

  @Test
  @Tag("extended")
  void aMemberNeverServesCorruptedData() throws IOException, InterruptedException {
    System.out.println("flip test: -Dfuzz.seed=" + SEED + " -Dflip.bytes=" + BYTES);
    Path root = Scratch.directory("flip");
    try {
      DataDirectoryFixture image = DataDirectoryFixture.killed(root.resolve("image"));
      FlipRun run = new FlipRun(image, System.getProperty("java.class.path"), SEED);
      Tally tally = run.run(run.sample(BYTES), done -> {});
      tally.print(System.out);
      assertEquals(List.of(), tally.findings);
    } finally {
      Scratch.delete(root);
    }
  }
}
