package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.store.StoreLocation;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PausedMemberTest {

  private static final long MILLI = 1_000_000L;

  /** Counts the ticks by which connections measure the silence of other members. */
  private static final class TickCounter implements PeerLink {
    private int ticks;

    @Override
    public void tick() {
      ticks++;
    }

    @Override
    public void send(List<Message> messages) {
      assertEquals(List.of(), messages);
    }

    @Override
    public void sendSnapshot(Message message, StoreLocation.Outgoing snapshot) {
      throw new AssertionError("there is no other member");
    }

    @Override
    public void setMembers(Members members) {
      // only itself
    }

    @Override
    public boolean isConnected(long memberId) {
      return false;
    }

    @Override
    public long connectedTicks(long memberId) {
      return 0;
    }

    @Override
    public void close() {
      // nothing is open
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {300, 600, 900, 1_000, 5_000})
  void timeInWhichAMemberDidNotRunDoesNotCountAsSilenceOfTheOthers(int pausedMillis)
      throws Exception {
    TickCounter peers = new TickCounter();
    MemberInfo self = SimulatedMember.info(7, "one");
    SimulatedMember member = new SimulatedMember(1, self, List.of(self), any -> peers).start();
    member.timeStandsStill = true;
    int before = peers.ticks;
    member.environment.advance(pausedMillis * MILLI);
    for (int i = 0; i < 100; i++) {
      member.turn();
    }
    int counted = peers.ticks - before;
    int heartbeat = member.nodeConfig.heartbeatTicks();
    assertTrue(counted >= 1 && counted <= heartbeat, () -> counted + " ticks");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aLeaderThatRunsOnlyNowAndThenKeepsItsFollowers(long seed) throws Exception {
    SimulatedCluster cluster = SimulatedCluster.formed(seed, 3);
    int leader = cluster.leader();
    long term = cluster.replica(leader).cluster().status().term();
    for (int i = 0; i < cluster.size(); i++) {
      cluster.machine(i).timeStandsStill = true; // all clocks run at the same speed
    }
    cluster.stepNanos = 25 * MILLI;
    for (int pause = 0; pause < 20; pause++) {
      cluster.pause(leader);
      cluster.pass(150 * MILLI);
      cluster.goOn(leader);
      for (int turn = 0; turn < 50; turn++) {
        cluster.machine(leader).turn();
      }
    }
    assertEquals(leader, cluster.leader());
    assertEquals(term, cluster.replica(leader).cluster().status().term());
  }
}
