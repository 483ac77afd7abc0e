package dev.balsa.jepsen.flip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Scratch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests a sample of the bytes that {@code bin/flip-every-byte} changes completely; with {@code
 * -Pextended}, a different sample in every run.
 */
class FlipTest {

  private static final boolean EXTENDED = Boolean.getBoolean("test.all.variants");
  private static final int BYTES = Integer.getInteger("flip.bytes", EXTENDED ? 20 : 4);
  private static final long SEED =
      Long.getLong("fuzz.seed", EXTENDED ? new Random().nextLong() : 1);

  @Test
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
