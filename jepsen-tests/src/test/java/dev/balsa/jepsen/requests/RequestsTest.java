package dev.balsa.jepsen.requests;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Samples of {@code bin/requests}. */
class RequestsTest {
  private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

  @TempDir Path directory;

  @Test
  @Tag("extended")
  void noRequestOrToolStopsAMemberOfACluster() {
    long seed = System.currentTimeMillis();
    run(new Setup(CHECKOUT, 3, 96, 2.5, Setup.featuresOf(seed)), seed, List.of(), 1_000);
  }

  private void run(Setup setup, long seed, List<String> kinds, int steps) {
    System.out.println("requests --seed " + seed + " " + setup);
    Round round = new Round(setup, seed, kinds, line -> {});
    System.out.println(assertDoesNotThrow(() -> round.run(directory, Duration.ofHours(1), steps)));
  }
}
