package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.bootstrap.Lifecycle;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartPolicy;
import dev.balsa.wal.disk.MemoryDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stop with the election timeout of slow links or disks. */
class SlowStopTest {

  @ParameterizedTest(name = "election timeout {0} ms")
  @CsvSource({"1000, 3000", "10000, 10000"})
  void aStoppingLeaderWaitsForItsSuccessorAsLongAsRaftTries(long electionMillis, long waitMillis)
      throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(1, 1);
    cluster.machine(0).nodeConfig = NodeConfig.of(100, electionMillis, 20, 100, 1 << 20, 0);
    cluster.start().agree();
    MemberFiles files = new MemberFiles(new MemoryDisk(), Path.of("/data"), Path.of("/data/wal"));
    Lifecycle lifecycle = new Lifecycle(files, new StartPolicy.Flags(false, false, false));
    lifecycle.run(cluster.machine(0).member, null);
    List<Long> waits = new ArrayList<>();
    lifecycle.stop(
        new Lifecycle.Driver() {
          @Override
          public void drain(Consumer<Boolean> then) {
            then.accept(true);
          }

          @Override
          public void await(CompletableFuture<?> step, long millis, Runnable then) {
            waits.add(millis);
            then.run();
          }
        },
        () -> {});
    assertEquals(List.of(waitMillis), waits);
  }

  @Test
  void aStoppingLeaderDoesNotWaitForASuccessorThatStopsToo() throws Exception {
    SimulatedCluster cluster = SimulatedCluster.formed(1, 3);
    int leader = cluster.leader();
    List<Integer> others = List.of((leader + 1) % 3, (leader + 2) % 3);
    others.forEach(cluster::pause);
    CompletableFuture<Void> done = cluster.machine(leader).member.transferLeadership();
    cluster.pass(100_000_000L);
    assertFalse(done.isDone(), "a successor that is only slow");

    others.forEach(cluster::crash);
    cluster.pass(200_000_000L);
    assertTrue(done.isDone(), "long before the election timeout");
  }
}
