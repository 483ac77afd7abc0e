package dev.balsa.server.api.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.api.recipe.LockModel.Phase;
import dev.balsa.server.api.recipe.LockModel.Visible;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the {@link LockModel} with a real etcd, for each request in each settled state. */
@Tag("extended")
@Needs(Program.ETCD)
@Timeout(1_800)
class LockModelOnEtcdTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSequenceThatSucceedsOnEtcdHasTheSameResultHere(boolean campaigns, @TempDir Path data)
      throws Exception {
    try (ServerProcess etcd = ServerProcess.etcd(data)) {
      etcd.awaitClusterVersion();
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress("127.0.0.1", etcd.clientPort()).usePlaintext().build();
      try {
        assertEquals(
            List.of(),
            differences(campaigns, new EtcdLockCalls(channel, etcd.clientPort(), campaigns)));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static List<String> differences(boolean campaigns, EtcdLockCalls etcd)
      throws InterruptedException {
    List<String> differences = new ArrayList<>();
    Set<String> known = new HashSet<>();
    Queue<List<String>> histories = new ArrayDeque<>(List.of(List.of()));
    int equal = 0;
    int saved = 0;
    while (!histories.isEmpty()) {
      List<String> history = histories.remove();
      try (LockModel model = new LockModel(campaigns, true)) {
        history.forEach(model::runAndSettle);
        assertEquals(List.of(), model.faults(), history::toString);
        Visible ours = model.visible();
        Visible theirs = etcd.replay(history);
        if (ours.equals(theirs)) {
          equal++;
          if (known.add(model.fingerprint())) {
            model.events().keySet().stream()
                .filter(event -> !event.endsWith("loses its member"))
                .forEach(
                    event ->
                        histories.add(Stream.concat(history.stream(), Stream.of(event)).toList()));
          }
        } else if (savesTheRetry(history, ours, theirs)) {
          saved++;
        } else {
          differences.add(history + ": " + ours + ", but on etcd " + theirs + "\n");
        }
      }
    }
    System.out.println(equal + " sequences as on etcd, " + saved + " save a retry");
    return differences;
  }

  /** On etcd, the cancelled call takes the key from its retry, which can then only fail. */
  private static boolean savesTheRetry(List<String> history, Visible ours, Visible theirs) {
    return history.get(history.size() - 1).equals("A is cancelled")
        && ours.calls().equals(theirs.calls())
        && ours.calls().get("B") == Phase.OPEN
        && ours.queue().equals(List.of(2L, 1L))
        && theirs.queue().equals(List.of(2L));
  }
}
