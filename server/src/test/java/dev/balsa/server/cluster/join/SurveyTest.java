package dev.balsa.server.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.wal.disk.MemoryDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** How long a member with the election timeout of an embedded one waits for a dead address. */
class SurveyTest {

  private static final long SECOND = 1_000_000_000L;
  private static final JoinConfig CONFIG =
      new JoinConfig(
          "cluster",
          "m1",
          List.of("http://m1:2380"),
          "",
          3,
          false,
          0,
          true,
          false,
          10 * SECOND,
          3 * SECOND,
          JoinSecret.NONE,
          false,
          false,
          Path.of("/data"),
          Path.of("/data/member/wal"));

  @Test
  void aLongElectionTimeoutLengthensEverySurveyButTheFirst() throws Exception {
    ManualEnvironment environment = new ManualEnvironment(new MemoryDisk(), 1);
    List<Long> timeouts = new ArrayList<>();
    try (Joiner joiner =
        Joiner.start(CONFIG, environment, new SilentPeer(timeouts), Backups.NONE, JoinRules.SAFE)) {
      for (int step = 0; step < 100 && !joiner.outcome().isDone(); step++) {
        environment.advance(SECOND / 20);
        environment.step();
      }
    }
    assertEquals(List.of(2_000L, 6_000L), timeouts);
  }

  private record SilentPeer(List<Long> timeouts) implements JoinNetwork {

    @Override
    public void resolve(Consumer<Resolution> whenDone) {
      whenDone.accept(new Resolution(List.of("http://m2:2380"), List.of()));
    }

    @Override
    public void call(
        String url,
        byte[] request,
        long timeoutMillis,
        Consumer<byte[]> onReply,
        Consumer<String> onFailure) {
      timeouts.add(timeoutMillis);
    }
  }
}
