package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.balsa.raft.EntryType;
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
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clients that write as fast as they can, next to one that writes occasionally. */
class FairWritesTest {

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
    int batch = (int) (ProposalPacer.PORTION / VALUE.length());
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
    int batch = (int) (ProposalPacer.PORTION / VALUE.length());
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
  void aClientThatWritesLittleIsAnsweredBeforeTheNextBatchOfTheOthersIsWritten() throws Exception {
    SimulatedMember machine = new SimulatedMember(3).start();
    IntStream.range(0, 3_000).forEach(i -> put(machine, "busy", i));
    put(machine, "calm", 0);
    for (int i = 1; i <= 10; i++) {
      int before = answered.size();
      machine.turnUntil(() -> answered.size() > before + 1, "another batch");
      int queued = answered.size();
      String own = "calm" + i;
      put(machine, "calm", i);
      machine.turnUntil(() -> answered.contains(own), "an answer beside a queue");
      int more = answered.size() - queued;
      assertEquals(1, more, () -> more + " were answered with " + own);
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
  void theSlowerTheDiskTheLargerTheBatches() {
    ProposalPacer pacer = new ProposalPacer();
    long before = 0;
    for (int millis : new int[] {1, 2, 5, 100}) {
      IntStream.range(0, 100).forEach(i -> pacer.written(millis * 1_000_000L));
      assertTrue(pacer.portionAlone() > before, () -> "with writes of " + millis + " ms");
      before = pacer.portionAlone();
    }
    assertEquals(ProposalPacer.MAX_PORTION_ALONE, before);
  }

  private static NodeInbox.Proposal proposal(long id, int size) {
    return new NodeInbox.Proposal(id, EntryType.NORMAL, new byte[size]);
  }

  @Test
  void aClientGainsNothingByOpeningMoreConnections() {
    FairQueue queue = new FairQueue();
    for (long id = 0; id < 2_000; id++) {
      queue.add(new RequestSource("one", "one"), proposal(id, 1_000), false);
      queue.add(new RequestSource(id % 10, "ten"), proposal(10_000 + id, 1_000), false);
    }
    long ofTen = IntStream.range(0, 1_000).filter(i -> queue.poll().requestId() >= 10_000).count();
    assertTrue(ofTen > 450 && ofTen < 550, () -> ofTen + " of 1,000");
  }

  @Test
  void aClientThatUsesUpTheLimitIsRefusedAndOthersAreNot() {
    PendingRequests pending = new PendingRequests(16_384, 1 << 28);
    Map<String, Integer> taken = new HashMap<>();
    for (int i = 0; i < 40_000; i++) {
      String name = i < 20_000 ? "busy" : "busy" + i % 100;
      if (pending.register(i, reply(name, i), 0, 100)) {
        taken.merge(name, 1, Integer::sum);
      }
    }
    assertTrue(taken.get("busy") > 14_000, taken::toString);
    assertTrue(pending.register(-1, reply("calm", 0), 0, 100_000));
    assertTrue(pending.register(-2, outcome -> {}, 0, 100), "the member's own command");
  }

  @Test
  void aClientOfAFollowerDelaysThoseOfTheLeaderByItsShareAlone() throws Exception {
    SimulatedCluster cluster = SimulatedCluster.formed(4, 3);
    int batch = (int) (ProposalPacer.PORTION / VALUE.length());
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
  void aClientOfAFollowerWaitsForASmallPartOfAQueueOnThatFollower() throws Exception {
    SimulatedCluster cluster = SimulatedCluster.formed(5, 3);
    int batch = (int) (ProposalPacer.PORTION / VALUE.length());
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

  @Test
  void removedProposalsLeaveTheOthersInOrder() {
    FairQueue queue = new FairQueue();
    for (long id = 0; id < 6; id++) {
      String client = id % 2 == 0 ? "a" : "b";
      queue.add(new RequestSource(client, client), proposal(id, 10), false);
    }
    queue.removeIf(each -> each.requestId() < 3);
    assertEquals(4, queue.poll().requestId());
    assertEquals(3, queue.poll().requestId());
    assertEquals(5, queue.poll().requestId());
    assertNull(queue.poll());
  }

  /**
   * Costs from one to sixty times the lowest: shares are measured by cost, not by the number of
   * writes.
   */
  @Test
  void clientsWithBacklogsGetEqualSharesOfTheWork() {
    SplittableRandom random = new SplittableRandom(3);
    FairQueue queue = new FairQueue();
    List<String> clients = List.of("a", "b", "c");
    Map<Long, String> owners = new HashMap<>();
    Map<String, Long> last = new HashMap<>();
    long id = 0;
    for (int i = 0; i < 3_000; i++) {
      for (String client : clients) {
        int size = client.equals("a") ? 100 : random.nextInt(client.equals("b") ? 8_000 : 120_000);
        queue.add(new RequestSource(client, client), proposal(id, size), false);
        owners.put(id++, client);
      }
    }
    Map<String, Long> served = new HashMap<>();
    for (int i = 0; i < 3_000; i++) {
      NodeInbox.Proposal next = queue.poll();
      String client = owners.get(next.requestId());
      assertTrue(last.getOrDefault(client, -1L) < next.requestId(), "those of a client in order");
      last.put(client, next.requestId());
      served.merge(client, FairQueue.costOf(next), Long::sum);
    }
    long least = served.values().stream().mapToLong(each -> each).min().orElseThrow();
    long most = served.values().stream().mapToLong(each -> each).max().orElseThrow();
    assertTrue(most - least < 300_000, () -> "unequal: " + served);
  }
}
