package dev.balsa.server.interop;

import static org.junit.jupiter.api.Assertions.fail;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/**
 * Sends the same random requests to a real etcd 3.4 and to Balsa: all responses and watch events
 * are equal, except for {@link KnownDifferences}. A failure prints its seed; {@code
 * -Dinterop.seed=} repeats it, and {@code -Dinterop.requests=} sets the number of requests.
 */
@Needs(Program.ETCD)
class DifferentialTest {
  private static final int REQUESTS = Integer.getInteger("interop.requests", 4_000);
  private static final int REQUESTS_PER_SEQUENCE = 2_000;

  @Test
  void everyResponseMatchesEtcd() {
    long seed = Long.getLong("interop.seed", ThreadLocalRandom.current().nextLong());
    System.out.println("differential: -Dinterop.seed=" + seed + " -Dinterop.requests=" + REQUESTS);
    RandomComparison comparison = new RandomComparison(Subjects::balsa);
    for (int sequence = 0; comparison.requests() < REQUESTS; sequence++) {
      RandomComparison.Finding found =
          comparison.play(RandomComparison.steps(seed + sequence, REQUESTS_PER_SEQUENCE));
      if (found != null) {
        System.out.println("differential: a difference, now being cut down: " + found.difference());
        fail("-Dinterop.seed=" + (seed + sequence) + "\n" + comparison.shrink(found).text());
      }
    }
    System.out.println(
        "differential: "
            + comparison.requests()
            + " requests, "
            + comparison.events()
            + " watch events compared");
  }
}
