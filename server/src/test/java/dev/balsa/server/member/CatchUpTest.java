package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member that lags is served from the leader's log on disk while that is cheaper than a snapshot,
 * and never needs two snapshots. Segments have 16 KiB here, and values 1 KiB.
 */
class CatchUpTest {

  private static final int STORE_VALUES = 100;

  private SimulatedCluster cluster;
  private int leader;
  private int lagging;
  private int written;

  /** Otherwise puts name a lease that does not exist, and only take space in the log. */
  private boolean growsStore = true;

  private void form(long seed, int size) throws Exception {
    cluster = new SimulatedCluster(seed, size);
    for (int i = 0; i < size; i++) {
      cluster.machine(i).nodeConfig = NodeConfig.of(100, 1_000, 5, 2, 1 << 20, 0);
    }
    cluster.start().agree();
    leader = cluster.leader();
    lagging = (leader + 1) % size;
    write(STORE_VALUES);
    cluster.agree();
    cluster.network.snapshots.clear();
  }

  private void propose(int at, List<CommandOutcome> outcomes) {
    byte[] put =
        SimulatedMember.put("key-" + written++, "v".repeat(1_024)).toBuilder()
            .setLease(growsStore ? 0 : 1)
            .build()
            .toByteArray();
    cluster.replica(at).writes().propose(CommandKind.PUT, put, outcomes::add);
  }

  private void write(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      List<CommandOutcome> outcomes = new ArrayList<>();
      propose(cluster.leader(), outcomes);
      cluster.turnUntil(() -> !outcomes.isEmpty(), "a put is answered");
    }
  }

  private void isolate(int member) {
    for (long other : cluster.ids) {
      cluster.network.cut(cluster.ids.get(member), other);
      cluster.network.cut(other, cluster.ids.get(member));
    }
  }

  private int snapshots() {
    return cluster.network.snapshots.values().stream().mapToInt(count -> count).sum();
  }

  private List<String> segments() {
    try {
      List<String> names = cluster.machine(leader).disk.list(SimulatedMember.WAL);
      return names.stream().filter(name -> name.endsWith(".wal")).toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aMemberThatMissedLessThanTheStoreHoldsNeedsNoSnapshot(long seed) throws Exception {
    form(seed, 3);
    cluster.crash(lagging);
    write(70);
    assertTrue(segments().size() > 4, "the log is kept: " + segments());
    cluster.start().agree();
    assertEquals(0, snapshots());
    cluster.turnUntil(() -> segments().size() <= 2, "the log shrinks again, without writes");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @Tag("extended")
  void aMemberWhoseSnapshotIsOvertakenByWritesNeedsNoSecondOne(long seed) throws Exception {
    form(seed, 3);
    cluster.crash(lagging);
    growsStore = false;
    write(2 * STORE_VALUES);
    cluster.turnUntil(() -> segments().size() <= 2, "a log larger than the store is dropped");
    cluster.start();
    cluster.turnUntil(() -> snapshots() == 1, "a snapshot is sent");
    cluster.pause(lagging);
    write(400);
    cluster.goOn(lagging);
    cluster.agree();
    assertEquals(1, snapshots());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void entriesThatWereOverwrittenInTheLeadersLogAreNotSent(long seed) throws Exception {
    form(seed, 5);
    cluster.crash(lagging);
    isolate(leader);
    List<CommandOutcome> lost = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      propose(leader, lost);
    }
    cluster.turnUntil(() -> cluster.leader() >= 0 && cluster.leader() != leader, "a new leader");
    write(3);
    cluster.network.heal();
    while (cluster.leader() != leader) {
      cluster.turnUntil(() -> cluster.leader() >= 0, "a leader");
      cluster.replica(cluster.leader()).membership().moveLeader(cluster.ids.get(leader), e -> {});
      cluster.turns(2_000);
    }
    write(40);
    cluster.start().agree(); // which compares the states at every index
    assertEquals(0, snapshots());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aLogThatCannotBeReadIsReplacedByASnapshot(long seed) throws Exception {
    form(seed, 3);
    cluster.crash(lagging);
    write(70);
    String segment = segments().get(segments().size() - 3);
    cluster.machine(leader).disk.flipBit(SimulatedMember.WAL.resolve(segment), 8 * 5_000);
    try (LogTap log = new LogTap(MemberListener.class.getName())) {
      cluster.start().agree();
      assertTrue(log.lines.stream().anyMatch(line -> line.startsWith("failed to read the log")));
    }
    assertEquals(1, snapshots());
  }
}
