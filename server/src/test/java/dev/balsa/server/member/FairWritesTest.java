package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.watch.WatchMessage;
import dev.balsa.watch.WatchRequest;
import dev.balsa.watch.WatchSink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that write as fast as they can, next to one that writes occasionally. */
class FairWritesTest {

  /** The bytes that enter the log at a time while clients compete. */
  private static final long PORTION = 384 << 10;

  private static final String VALUE = "v".repeat(4_000);

  private final List<String> answered = new ArrayList<>();
  private Runnable whenAnswered = () -> {};
  private final Map<String, RequestSource> sources = new HashMap<>();

  private CommandReply reply(String client, int number) {
    return new CommandReply() {
      @Override
      public void done(CommandOutcome outcome) {
        answered.add(client + number);
        if (client.equals("busy")) {
          whenAnswered.run();
        }
      }

      @Override
      public RequestSource source() {
        return sources.computeIfAbsent(client, name -> new RequestSource(name, name));
      }
    };
  }

  private void put(SimulatedMember machine, String client, int number) {
    put(machine.member.api(), client, number);
  }

  private void put(MemberApi replica, String client, int number) {
    byte[] body = SimulatedMember.put(client + number, VALUE).toByteArray();
    replica.writes().propose(CommandKind.PUT, body, reply(client, number));
  }

  @Test
  void aReplyFindsItsRequestInTheLogEntryAndNeedsNoCopyWhileItWaits() throws Exception {
    SimulatedMember machine = new SimulatedMember(1).start();
    byte[] body = SimulatedMember.put("key", VALUE).toByteArray();
    List<byte[]> found = new ArrayList<>();
    CommandReply reply =
        new CommandReply() {
          @Override
          public void done(CommandOutcome outcome) {
            answered.add("done");
          }

          @Override
          public void encoded(byte[] entry) {
            found.add(CommandCodec.bodyOf(entry));
          }
        };
    machine.member.api().writes().propose(CommandKind.PUT, body, reply);
    assertEquals(List.of(), answered);
    assertArrayEquals(body, found.get(0));
  }

  @Test
  void aQueueOfAThousandRequestsDelaysAnotherClientByOneBatch() throws Exception {
    SimulatedMember machine = new SimulatedMember(1).start();
    int batch = (int) (PORTION / VALUE.length());
    IntStream.range(0, 1_000).forEach(i -> put(machine, "busy", i));
    put(machine, "calm", 0);
    machine.turnUntil(() -> answered.contains("calm0"), "an answer beside a queue");
    assertTrue(answered.size() <= batch + 1, () -> answered.size() + " were served before");
    machine.turnUntil(() -> answered.size() == 1_001, "all answers");
    answered.remove("calm0");
    List<String> inOrder = IntStream.range(0, 1_000).mapToObj(i -> "busy" + i).toList();
    assertEquals(inOrder, answered);
  }

  @Test
  void aClientThatComesWhileABatchIsWrittenWaitsForItAndItsOwn() throws Exception {
    SimulatedMember machine = new SimulatedMember(2).start();
    int batch = (int) (PORTION / VALUE.length());
    IntStream.range(0, 3_000).forEach(i -> put(machine, "busy", i));
    put(machine, "calm", 0);
    for (int i = 1; i <= 10; i++) {
      int before = answered.size();
      machine.turnUntil(() -> answered.size() > before, "another batch");
      int queued = answered.size();
      String own = "calm" + i;
      put(machine, "calm", i);
      machine.turnUntil(() -> answered.contains(own), "an answer beside a queue");
      int served = answered.indexOf(own) - queued;
      assertTrue(served <= 2 * batch, () -> served + " were served before " + own);
    }
  }

  @Test
  void aNewWatchIsConfirmedBeforeTheNextBatchIsWritten() throws Exception {
    SimulatedMember machine = new SimulatedMember(3).start();
    List<Long> writesAtFlush = new ArrayList<>();
    WatchSink sink =
        new WatchSink() {
          @Override
          public boolean isReady() {
            return true;
          }

          @Override
          public void send(WatchMessage message) {
            assertTrue(message.created());
          }

          @Override
          public void flush() {
            writesAtFlush.add(machine.disk.writes());
          }
        };
    IntStream.range(0, 100).forEach(i -> put(machine, "busy", i));
    long writes = machine.disk.writes();
    WatchSession session = machine.member.api().watches().openWatch(sink, () -> fail("overloaded"));
    assertTrue(session.create(WatchRequest.of(new byte[] {'w'}, new byte[0])));
    machine.turnUntil(() -> answered.size() == 100, "the writes");
    assertEquals(List.of(writes), writesAtFlush);
  }

  @Test
  void writesThatFitIntoOneBatchAreWrittenTogether() throws Exception {
    SimulatedMember machine = new SimulatedMember(6).start();
    IntStream.range(0, 3_000).forEach(i -> put(machine, "busy", i));
    put(machine, "calm", 0);
    machine.turnUntil(() -> answered.size() == 3_001, "all answers");
    for (int i = 1; i <= 4; i++) {
      answered.clear();
      IntStream.range(0, 20).forEach(number -> put(machine, "busy", number));
      put(machine, "calm", i);
      machine.turnUntil(() -> !answered.isEmpty(), "an answer");
      assertEquals(21, answered.size());
    }
  }

  @Test
  @Tag("extended")
  void aClientOfAFollowerDelaysThoseOfTheLeaderByItsShareAlone() throws Exception {
    SimulatedCluster cluster = SimulatedCluster.formed(4, 3);
    int batch = (int) (PORTION / VALUE.length());
    MemberApi leader = cluster.replica(cluster.leader());
    MemberApi follower = cluster.replica((cluster.leader() + 1) % 3);
    whenAnswered = () -> put(follower, "busy", 1_000 + answered.size());
    IntStream.range(0, 1_000).forEach(i -> put(follower, "busy", i));
    for (int i = 0; i < 6; i++) {
      int before = answered.size();
      cluster.turnUntil(() -> answered.size() > before + 1_000, "more answers");
      int queued = answered.size();
      String own = "calm" + i;
      put(leader, "calm", i);
      cluster.turnUntil(() -> answered.contains(own), "an answer beside a queue");
      int served = answered.indexOf(own) - queued;
      assertTrue(i == 0 || served <= 4 * batch, () -> served + " were served before " + own);
    }
  }

  @Test
  @Tag("extended")
  void aClientOfAFollowerWaitsForASmallPartOfAQueueOnThatFollower() throws Exception {
    SimulatedCluster cluster = SimulatedCluster.formed(5, 3);
    int batch = (int) (PORTION / VALUE.length());
    MemberApi follower = cluster.replica((cluster.leader() + 1) % 3);
    whenAnswered = () -> put(follower, "busy", 3_000 + answered.size());
    IntStream.range(0, 3_000).forEach(i -> put(follower, "busy", i));
    for (int i = 0; i < 6; i++) {
      int before = answered.size();
      cluster.turnUntil(() -> answered.size() > before + 1_000, "more answers");
      int queued = answered.size();
      String own = "calm" + i;
      put(follower, "calm", i);
      cluster.turnUntil(() -> answered.contains(own), "an answer beside a queue");
      int served = answered.indexOf(own) - queued;
      assertTrue(i == 0 || served <= 4 * batch, () -> served + " were served before " + own);
    }
  }
}
