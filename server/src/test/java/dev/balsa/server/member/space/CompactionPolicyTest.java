package dev.balsa.server.member.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.member.space.CompactionPolicy.Consent;
import dev.balsa.server.member.space.CompactionPolicy.Early;
import dev.balsa.server.member.space.CompactionPolicy.HistoryState;
import dev.balsa.server.member.space.CompactionPolicy.Participant;
import dev.balsa.server.member.space.CompactionPolicy.Scheduled;
import dev.balsa.server.member.space.CompactionPolicy.Stuck;
import dev.balsa.server.member.space.CompactionPolicy.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * The invariants of the policy, in every state of a leader, any second member, and a few third
 * ones. How a cluster was founded is no input, so it cannot matter.
 */
class CompactionPolicyTest {

  private static final long REVISION = 100;

  /** A write that fits only into a member with plenty of room, or after a large compaction. */
  private static final long LARGE_WRITE = 60;

  /** The states of a share or quota of 1,000 bytes, with what a person would say about each. */
  private enum Fill {
    AWAY(0, 0, 0),
    ROOMY(400, 300, 0),
    ROOM_FOR_SMALL_WRITES(50, 300, 0),
    NEARLY_FULL_OF_HISTORY(10, 300, 100),
    NEARLY_FULL_OF_KEYS(10, 2, 0),
    FULL_OF_HISTORY(-20, 300, 0),
    FULL_OF_HISTORY_SINCE_ITS_START(-300, 600, 0),
    FULL_OF_KEYS(-20, 15, 0),
    FULL_OF_WATCHERS(0, 5, 480),
    FULL_BEFORE_THE_LAST_COMPACTION(-20, 300, 0),
    QUOTA_HALF_FULL_OF_HISTORY(300, 500, 0),
    QUOTA_HALF_FULL_OF_VALUES(300, 100, 0),
    QUOTA_FULL_OF_VALUES(-80, 50, 0);

    private final long free;
    private final long history;
    private final long watchers;

    Fill(long free, long history, long watchers) {
      this.free = free;
      this.history = history;
      this.watchers = watchers;
    }

    boolean historyStopsWrites(boolean large) {
      return this == NEARLY_FULL_OF_HISTORY
          || name().startsWith("FULL_OF_HISTORY")
          || this == QUOTA_HALF_FULL_OF_HISTORY
          || (large && this == ROOM_FOR_SMALL_WRITES);
    }

    boolean refusesWrites(boolean large) {
      return name().startsWith("FULL_OF")
          || this == QUOTA_FULL_OF_VALUES
          || (large && (name().startsWith("NEARLY") || this == ROOM_FOR_SMALL_WRITES));
    }

    List<Room> rooms(long compacted) {
      long asOf = this == FULL_BEFORE_THE_LAST_COMPACTION ? compacted - 1 : compacted;
      if (name().startsWith("QUOTA")) {
        return List.of(Room.ofQuota(asOf, 1_000, 900 - free, history));
      }
      return this == AWAY
          ? List.of()
          : List.of(new Room(Room.Resource.HEAP, asOf, free, history, 25, watchers));
    }
  }

  private record Node(
      String name, boolean votes, Consent consent, OptionalLong released, Fill fill) {
    boolean isOversized() {
      return fill == Fill.FULL_OF_HISTORY_SINCE_ITS_START;
    }

    Participant at(long compacted) {
      return new Participant(name, votes, isOversized(), consent, released, fill.rooms(compacted));
    }
  }

  private static List<Node> allStates(String name, boolean votes) {
    List<Node> all = new ArrayList<>();
    for (Consent consent : Consent.values()) {
      for (var released : List.of(OptionalLong.empty(), OptionalLong.of(20), OptionalLong.of(70))) {
        for (Fill fill : Fill.values()) {
          if (consent != Consent.AWAITED || (released.isEmpty() && fill == Fill.AWAY)) {
            all.add(new Node(name, votes, consent, released, fill));
          }
        }
      }
    }
    return all;
  }

  private static Verdict decide(List<Node> nodes, long compacted, boolean large) {
    List<Participant> members = nodes.stream().map(node -> node.at(compacted)).toList();
    return CompactionPolicy.decide(
        new HistoryState(REVISION, compacted, large ? LARGE_WRITE : 0, members));
  }

  @Test
  void everyStateKeepsTheInvariants() {
    List<Node> seconds = new ArrayList<>(allStates("second", true));
    seconds.addAll(allStates("second", false));
    Node plain = new Node("third", true, Consent.GIVEN, OptionalLong.empty(), Fill.ROOMY);
    Node keeper = new Node("third", true, Consent.REFUSED, OptionalLong.of(0), Fill.AWAY);
    Set<String> verdicts = new TreeSet<>();
    int states = 0;
    for (Node leader : allStates("leader", true)) {
      for (Node second : seconds) {
        for (Node third : List.of(plain, keeper)) {
          for (long compacted : new long[] {-1, 40, REVISION}) {
            for (boolean large : new boolean[] {false, true}) {
              verdicts.add(check(List.of(leader, second, third), compacted, large));
              states++;
            }
          }
        }
      }
    }
    System.out.println(states + " states");
    assertEquals(Set.of("Early", "Keep", "Scheduled", "Stuck"), verdicts);
  }

  private static String check(List<Node> nodes, long compacted, boolean large) {
    Verdict verdict = decide(nodes, compacted, large);
    List<Node> voters = nodes.stream().filter(Node::votes).toList();
    boolean consent = voters.stream().allMatch(voter -> voter.consent == Consent.GIVEN);
    List<Node> fitting = voters.stream().filter(voter -> !voter.isOversized()).toList();
    List<Node> limiting = 2 * fitting.size() > voters.size() ? fitting : voters;
    boolean helps =
        compacted < REVISION && limiting.stream().anyMatch(v -> v.fill.historyStopsWrites(large));
    boolean full = limiting.stream().anyMatch(voter -> voter.fill.refusesWrites(large));
    List<Long> released =
        voters.stream().flatMap(voter -> voter.released.stream().boxed()).sorted().toList();
    boolean due =
        voters.stream().noneMatch(voter -> voter.consent == Consent.AWAITED)
            && !released.isEmpty()
            && released.get(0) > Math.max(0, compacted);
    boolean right;
    if (verdict instanceof Scheduled scheduled) {
      right = due && scheduled.revision() == released.get(0);
    } else if (verdict instanceof Early early) {
      right = !due && consent && helps && early.revision() == (compacted < 0 ? 50 : 70);
    } else if (verdict instanceof Stuck stuck) {
      String remedy = helps ? "balsactl compaction" : "delete keys";
      right = !due && full && !(consent && helps) && stuck.wayOut().contains(remedy);
    } else {
      right = !due && !full && !(consent && helps);
    }
    assertTrue(right, () -> verdict + " after " + compacted + ", large " + large + ": " + nodes);
    if (voters.size() < nodes.size()) {
      assertEquals(decide(voters, compacted, large), verdict, "only voters matter");
    }
    return verdict.getClass().getSimpleName();
  }

  @Test
  void aRoomNeedsACompactionOnlyIfWritesThenFit() {
    for (long free = -100; free <= 100; free++) {
      for (long history = 0; history <= 200; history++) {
        Room room = new Room(Room.Resource.HEAP, 0, free, history, 25, 0);
        if (room.isFull() && free + history > 0) {
          assertTrue(room.needsCompaction());
        } else if (free >= 25 || history == 0 || free + 1.125 * history <= 0) {
          assertFalse(room.needsCompaction());
        }
      }
    }
  }
}
