package dev.balsa.jepsen.requests;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.balsa.jepsen.requests.Setup.Feature;
import dev.balsa.programs.Depth;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Samples of {@code bin/requests}. */
@Timeout(3_600) // a round reports a step that hangs
class RequestsTest {
  private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

  @TempDir Path directory;

  @Test
  @Tag("extended")
  void noRequestStopsAMemberWhoseStoreIsLargerThanItsHeap() {
    String kinds =
        "range,write,txn,heavy,stall,compact,lease,watch,large-watch,recipe,auth,admin,console";
    Setup setup = new Setup(CHECKOUT, 1, 64, 1.1, Set.of(Feature.USERS));
    run(setup, 1, List.of(kinds.split(",")), 100);
  }

  @Test
  @Tag("extended")
  void noRequestOrToolStopsAMemberOfACluster() {
    long seed = Long.getLong("requests.seed", Depth.seed(System.currentTimeMillis()));
    Setup setup = new Setup(CHECKOUT, 3, 96, Depth.isShort() ? 1.25 : 2.5, Setup.featuresOf(seed));
    run(setup, seed, List.of(), Depth.budget(150, 1_000)); // begins with one step of each kind
  }

  @Test
  @Tag("extended")
  void archivingTheLogFitsTheSmallestHeap() {
    Setup setup = new Setup(CHECKOUT, 1, 64, 1.25, Set.of(Feature.EMBEDDED, Feature.BACKUPS));
    run(setup, 1, List.of("write"), 0);
  }

  @Test
  @Tag("extended")
  void hundredsOfUnreadSnapshotsAndJsonResponsesStopNoEmbeddedMember() {
    Set<Feature> features = Set.of(Feature.EMBEDDED, Feature.USERS, Feature.BACKUPS);
    run(new Setup(CHECKOUT, 1, 96, 1.25, features), 3, List.of("burst"), 6);
  }

  @Test
  @Tag("extended")
  void hugeUnprintableKeysInTheAuditLogStopNoMember() {
    run(new Setup(CHECKOUT, 1, 96, 0.2, Set.of(Feature.AUDIT)), 1, List.of("burst"), 6);
  }

  @Test
  @Tag("extended")
  void unreadResponsesAndLongNamesStopNoMember() {
    Setup setup = new Setup(CHECKOUT, 1, 96, 0.2, Set.of(Feature.TLS));
    run(setup, 3, List.of("burst", "long-names"), 40);
  }

  private void run(Setup setup, long seed, List<String> kinds, int steps) {
    System.out.println("requests --seed " + seed + " " + setup);
    Round round = new Round(setup, seed, kinds, line -> {});
    System.out.println(assertDoesNotThrow(() -> round.run(directory, Duration.ofHours(1), steps)));
  }
}
