package dev.balsa.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.EntryType;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftCore;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages and disks take no time here: only what the leader holds back arrives late. */
class LeaderScheduleTest {

  private static final long INTERVAL_NANOS = LeaderSchedule.BATCH_INTERVAL_NANOS;

  private final CoreGroup cores = new CoreGroup();
  private final RaftCore leader = cores.leader;
  private final RaftCore observer = cores.observer;
  private final LeaderSchedule schedule = new LeaderSchedule(leader, 0);
  private long nowNanos = 10 * INTERVAL_NANOS;

  LeaderScheduleTest() {
    cores.watch(() -> schedule.decide(nowNanos));
    cores.settle();
  }

  private void put(RaftCore member, long afterNanos) {
    nowNanos += afterNanos;
    member.propose(EntryType.NORMAL, new byte[] {1});
    cores.settle();
  }

  private boolean observerIsCurrent() {
    return observer.appliedIndex() == leader.commitIndex();
  }

  @Test
  void anObserverGetsARareWriteAtOnce() {
    for (int i = 0; i < 3; i++) {
      put(leader, INTERVAL_NANOS);
      assertTrue(observerIsCurrent());
    }
  }

  @Test
  void anObserverGetsFrequentWritesTogetherAfterTheInterval() {
    put(leader, INTERVAL_NANOS);
    long known = observer.lastIndex();
    for (int i = 0; i < 3; i++) {
      put(leader, INTERVAL_NANOS / 5);
      assertEquals(known, observer.lastIndex());
    }
    nowNanos = schedule.deadlineNanos();
    cores.settle();
    assertTrue(observerIsCurrent());
  }

  @Test
  void anObserverGetsAtOnceWhatItsOwnClientsWaitFor() {
    put(leader, INTERVAL_NANOS);
    put(leader, 1);
    assertFalse(observerIsCurrent());
    put(observer, 1);
    assertTrue(observerIsCurrent());
    put(leader, 1);
    assertFalse(observerIsCurrent());
    observer.readIndex(7);
    cores.settle();
    assertTrue(observerIsCurrent());
  }

  @Test
  void aLeaderDoesNotWakeForAnObserverThatNoLongerAnswers() {
    cores.hold(message -> message.from() == observer.memberId());
    int inFlightMax = RaftConfig.of(1).maxInflightMessages();
    for (int i = 0; i <= inFlightMax; i++) {
      put(leader, INTERVAL_NANOS);
    }
    assertEquals(Long.MAX_VALUE, schedule.deadlineNanos());
    cores.release();
    assertTrue(observerIsCurrent());
  }

  @Test
  void readsThatArriveDuringARoundShareTheNextOne() {
    cores.hold(message -> message.type() == MessageType.HEARTBEAT_REPLY);
    for (long read = 1; read <= 3; read++) {
      leader.readIndex(read);
      cores.settle();
    }
    assertEquals(1, rounds());
    cores.release();
    assertEquals(2, rounds());
  }

  @Test
  void readsDoNotWaitForARoundToDistantMembers() {
    cores.hold(message -> message.type() == MessageType.HEARTBEAT_REPLY);
    leader.readIndex(1);
    cores.settle();
    leader.readIndex(2);
    cores.settle();
    assertEquals(1, rounds());
    nowNanos = schedule.deadlineNanos();
    cores.settle();
    assertEquals(2, rounds());
  }

  @Test
  void aRoundGoesToAQuorumAndToTheOtherVotersOnlyIfThatDoesNotAnswer() {
    assertEquals(List.of(2L), askedFor(1));
    cores.hold(message -> message.type() == MessageType.HEARTBEAT_REPLY);
    assertEquals(List.of(2L), askedFor(2));
    cores.sent.clear();
    nowNanos = schedule.deadlineNanos();
    cores.settle();
    assertTrue(asked().contains(3L));
  }

  private List<Long> askedFor(long read) {
    cores.sent.clear();
    leader.readIndex(read);
    cores.settle();
    return asked();
  }

  private List<Long> asked() {
    return cores.sent.stream()
        .filter(message -> message.type() == MessageType.HEARTBEAT)
        .map(Message::to)
        .toList();
  }

  private long rounds() {
    return cores.sent.stream()
        .filter(message -> message.type() == MessageType.HEARTBEAT)
        .mapToLong(Message::context)
        .max()
        .orElse(0);
  }
}
