package dev.balsa.raft.node;

import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.Ready;
import dev.balsa.raft.RestoredState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Raft on three voters and an observer, whose messages and disks take no time; the first one leads.
 */
final class CoreGroup {

  final RaftCore leader;
  final RaftCore follower;
  final RaftCore observer;

  /** All messages so far. */
  final List<Message> sent = new ArrayList<>();

  private static final long OBSERVER = 4;

  private final List<RaftCore> members = new ArrayList<>();
  private final Deque<Message> network = new ArrayDeque<>();

  /** These messages arrive only after {@link #release}. */
  private Predicate<Message> held = message -> false;

  private final List<Message> heldBack = new ArrayList<>();

  /** Called before the leader's output is taken. */
  private Runnable beforeTurn = () -> {};

  CoreGroup() {
    Members all = new Members(List.of(1L, 2L, 3L), List.of(OBSERVER), List.of(), List.of(), false);
    for (long id = 1; id <= OBSERVER; id++) {
      RaftConfig config = RaftConfig.builder(id).batchedLearners(any -> any == OBSERVER).build();
      members.add(new RaftCore(config, new SplittableRandom(id), RestoredState.firstStart(all)));
    }
    leader = members.get(0);
    follower = members.get(1);
    observer = members.get(3);
    leader.campaign();
    settle();
    if (!leader.isLeader()) {
      throw new AssertionError("not elected: " + leader.status());
    }
  }

  void watch(Runnable turn) {
    beforeTurn = turn;
  }

  void hold(Predicate<Message> messages) {
    held = messages;
  }

  /** Delivers the messages that were held, and all that follows. */
  void release() {
    held = message -> false;
    network.addAll(heldBack);
    heldBack.clear();
    deliver();
    settle();
  }

  /** Runs until nothing is due any more. */
  void settle() {
    beforeTurn.run();
    while (members.stream().anyMatch(RaftCore::hasReady)) {
      members.forEach(this::turn);
      deliver();
      beforeTurn.run();
    }
  }

  private void deliver() {
    for (Message message = network.poll(); message != null; message = network.poll()) {
      sent.add(message);
      if (held.test(message)) {
        heldBack.add(message);
      } else {
        members.get((int) message.to() - 1).step(message);
      }
    }
  }

  private void turn(RaftCore member) {
    while (member.hasReady()) {
      Ready ready = member.ready();
      network.addAll(ready.sendNow());
      network.addAll(ready.sendAfterPersist());
      if (ready.hasPersistPart()) {
        member.persisted(ready.persistTerm(), ready.persistIndex());
      }
      ready.committed().forEach(entry -> member.applied(entry.index()));
    }
  }
}
