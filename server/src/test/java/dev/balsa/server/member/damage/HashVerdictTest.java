package dev.balsa.server.member.damage;

import static dev.balsa.server.member.damage.DamagePolicy.TIE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.HashKv;
import dev.balsa.server.member.damage.DamagePolicy.Verdict;
import dev.balsa.server.member.damage.Situation.Mode;
import dev.balsa.server.state.apply.Alarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What {@link DamagePolicy} concludes from hashes. A cluster is a word with a letter for each
 * member, and observers after a plus sign: the right value (R), a wrong one (W), another wrong one
 * (V), or no answer (-). A small letter is a copy, and o has the right value and an older release.
 */
class HashVerdictTest {
  private static final List<String> ALARMS =
      Boolean.getBoolean("test.all.variants")
          ? List.of("", "0", "1", "3", "5", "6", "01", "12", "45", "123", "0456")
          : List.of("", "0", "13");

  private static List<Long> ids(String cluster, String letters) {
    String members = cluster.replace("+", "");
    return LongStream.rangeClosed(1, members.length())
        .filter(id -> letters.indexOf(members.charAt((int) id - 1)) >= 0)
        .boxed()
        .toList();
  }

  private static HashTally tally(String cluster) {
    return new HashTally(
        Stream.of("Rro", "Ww", "V")
            .map(letters -> ids(cluster, letters))
            .filter(group -> !group.isEmpty())
            .toList(),
        ids(cluster, "RroWwV-"),
        LongStream.rangeClosed(1, cluster.indexOf('+')).boxed().toList(),
        ids(cluster, "RWV"),
        ids(cluster, "rw"));
  }

  /** One digit for each alarm's member. */
  private static List<Alarm> alarms(String digits) {
    return digits.chars().mapToObj(digit -> new Alarm(digit - '0', Alarm.CORRUPT)).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "RRR+, '', CONFIRMED, ''",
    "WRR+, '', WRONG, 1",
    "RRW+, '', CONFIRMED, 3",
    "RWw+, '', UNDECIDED, 0",
    "RWV+, '', UNDECIDED, 0",
    "RW-+, '', UNDECIDED, 0",
    "Woo+, '', UNDECIDED, 0",
    "RRWww+, '', UNDECIDED, 0",
    "WwRRR+, '', WRONG, 12",
    "W+R, '', UNDECIDED, 0",
    "wW-+, '', UNDECIDED, ''",
    "wWw+-, '', UNDECIDED, ''",
    "wWw+, 0, UNDECIDED, ''",
    "rRr+, '', CONFIRMED, ''",
    "rRR+-, '', CONFIRMED, ''",
    "RRr+, 1, NAMED, ''",
    "RRR+, 12, UNDECIDED, ''",
    "RR-+, 1, UNDECIDED, ''",
    "RWw+, 1, UNDECIDED, 0",
    "RRW+, 12, UNDECIDED, 3"
  })
  void onlyAMajorityOfWitnessesCondemnsTheFirstMember(
      String cluster, String alarms, Verdict verdict, String raised) {
    HashTally tally = tally(cluster);
    assertEquals(verdict, DamagePolicy.verdict(tally, 1, alarms(alarms), Mode.SELF_MANAGING));
    assertEquals(alarms(raised), DamagePolicy.toRaise(tally, alarms(alarms), tally.outsiders()));
  }

  @Test
  void aMemberThatCompactedAtAnotherRevisionIsNotCompared() {
    HashKv mine = new HashKv(5, 7, 7, 7);
    assertEquals(
        List.of(List.of(1L)), HashTally.groups(mine, Map.of(1L, mine, 2L, new HashKv(6, 6, 7, 7))));
  }

  @ParameterizedTest
  @CsvSource({
    "WRR+, true",
    "WRV+, true",
    "W+R, false",
    "RRW+, false",
    "RRR+, false",
    "Rrr+, false",
    "WR-+, false",
    "WR-+R, false",
    "WRR-+, false"
  })
  void theFirstMemberDoesNotStartIfItMayBeWrongAndTheQuorumDoesNotNeedIt(
      String cluster, boolean refused) {
    assertEquals(refused, DamagePolicy.refusesStart(tally(cluster), 1));
  }

  @Test
  void theLeaderAsksThoseThatWouldFindThemselvesWrongOrBecomeWitnesses() {
    assertEquals(
        List.of(4L, 5L), DamagePolicy.toAsk(tally("RRR+rW"), List.of(), Mode.SELF_MANAGING));
    assertEquals(List.of(), DamagePolicy.toAsk(tally("RWV+r"), List.of(), Mode.SELF_MANAGING));
  }

  @ParameterizedTest
  @CsvSource({"RRW+, '', ''", "RRW+, 1, 3", "RW-+, '', ''", "RWV+, '', 0", "RWV+, 0, ''"})
  void noAlarmStopsWritesWhileTheMembersCanStillSettleIt(
      String cluster, String alarms, String raised) {
    assertEquals(alarms(raised), DamagePolicy.toRaise(tally(cluster), alarms(alarms), List.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "RRR+, 0, SELF_MANAGING, true",
    "RRR+, 0, MANUAL, false",
    "RRW+, 03, MANUAL, true",
    "RRW+, 0, SELF_MANAGING, false",
    "RRR+, '', SELF_MANAGING, false"
  })
  void aMajorityEndsATieButLetsWritesGoOnOnlyInASelfManagingCluster(
      String cluster, String alarms, Mode mode, boolean ends) {
    assertEquals(ends, DamagePolicy.endsTie(tally(cluster), alarms(alarms), mode));
  }

  @ParameterizedTest
  @CsvSource({
    "0, SELF_MANAGING, DECIDE_TIE",
    "12, SELF_MANAGING, DISARM",
    "1, MANUAL, REBUILD",
    "1, PAUSED, RESUME",
    "1, SELF_MANAGING,"
  })
  void anAlarmThatDoesNotGoByItselfHasARemedy(String alarms, Mode mode, Remedy remedy) {
    assertEquals(
        Optional.ofNullable(remedy),
        DamagePolicy.advice(alarms(alarms), List.of(1L, 2L, 3L), mode, false)
            .map(Remedy.Advice::remedy));
    assertEquals(
        Optional.of(Remedy.DECIDE_TIE),
        DamagePolicy.advice(alarms(alarms), List.of(1L, 2L, 3L), mode, true)
            .map(Remedy.Advice::remedy),
        "while a member refuses a snapshot");
  }

  @Test
  void aFullStoreDoesNotTakeAMembersTimeToRepairItself() {
    List<Alarm> full = List.of(new Alarm(1, Alarm.NOSPACE));
    assertEquals(List.of(), DamagePolicy.toRaise(tally("RRW+"), full, List.of()));
  }

  @Test
  void noRemovalDisarmsTheAlarmOfATie() {
    assertFalse(DamagePolicy.isStale(TIE, List.of(0L, 1L)));
    assertTrue(DamagePolicy.isStale(new Alarm(1, Alarm.CORRUPT), List.of(1L)));
  }

  /** Two members never make the same mistake independently, so there is one W and one V at most. */
  @Test
  void inNoStateIsTheRightValueGivenUpOrAWrongOneLeftWithoutAnAlarm() {
    for (String cluster : Multisets.clusters("RroWwV-")) {
      if (ids(cluster, "W").size() > 1 || ids(cluster, "V").size() > 1) {
        continue;
      }
      HashTally tally = tally(cluster);
      for (long id : tally.compared()) {
        long others =
            tally.voters().stream().filter(it -> it != id && tally.compared().contains(it)).count();
        assertTrue(
            others > tally.voters().size() / 2 || !DamagePolicy.refusesStart(tally, id), cluster);
      }
      for (String named : ALARMS) {
        for (Mode mode : List.of(Mode.MANUAL, Mode.SELF_MANAGING)) {
          check(cluster, tally, alarms(named), mode);
        }
      }
    }
  }

  /** If the leader has lost a revision, it is the others whose answers seem impossible. */
  @Test
  void inNoStateDoesALeadersWordAloneRaiseAnAlarmForAnotherMember() {
    for (String cluster : Multisets.clusters("RrWw-")) {
      List<Long> right = ids(cluster, "Rr");
      if (ids(cluster, "W").size() == 1 && !right.isEmpty()) {
        HashTally accusing = tally(cluster).isolating(right);
        assertEquals(
            List.of(TIE), DamagePolicy.toRaise(accusing, List.of(), accusing.outsiders()), cluster);
        for (String named : ALARMS) {
          check(cluster, accusing, alarms(named), Mode.SELF_MANAGING);
          check(
              cluster,
              tally(cluster).isolating(ids(cluster, "Ww")),
              alarms(named),
              Mode.SELF_MANAGING);
        }
      }
    }
  }

  @Test
  void theOtherMembersStillAgreeWhenOneIsIsolated() {
    assertEquals(
        List.of(List.of(2L, 3L), List.of(1L)), tally("WRR+").isolating(List.of(1L)).groups());
  }

  /** Here a small letter is a member with a lower revision. */
  @Test
  void inNoStateDoSnapshotsEraseAVersionEvenIfAllFollowersAreOfferedOneAtOnce() {
    for (String cluster : Multisets.clusters("RrWwV-")) {
      HashTally tally = tally(cluster);
      List<Long> newest = ids(cluster, "RWV");
      for (long leader : newest) {
        for (List<Long> group : tally.groups()) {
          List<Long> keeping =
              group.stream()
                  .filter(
                      id ->
                          !DamagePolicy.takesDisputedSnapshot(
                              tally, id, leader, newest.contains(id) ? List.of() : newest))
                  .toList();
          List<Long> complete = group.stream().filter(newest::contains).toList();
          List<Long> best = complete.isEmpty() ? group : complete;
          assertEquals(group.contains(leader) ? List.of() : best, keeping, cluster);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"'', false", "0, true", "1, true", "2, false"})
  void aTieOrItsOwnAlarmDisputesTheDataOfTheFirstMember(String alarms, boolean disputed) {
    assertEquals(disputed, DamagePolicy.isDisputed(1, alarms(alarms)));
  }

  private static void check(String cluster, HashTally tally, List<Alarm> alarms, Mode mode) {
    Supplier<String> state = () -> cluster + " " + alarms + " " + mode;
    List<Long> right = ids(cluster, "Rro");
    List<Long> wrong = ids(cluster, "WwV");
    List<Long> kept = new ArrayList<>(tally.compared());
    for (long id : tally.compared()) {
      switch (DamagePolicy.verdict(tally, id, alarms, mode)) {
        case WRONG -> {
          assertTrue(wrong.contains(id), state);
          kept.remove(id);
        }
        case NAMED -> {
          assertFalse(tally.differs(), state);
          kept.remove(id);
        }
        case CONFIRMED -> // nothing can reveal a value that all members share
            assertTrue(right.contains(id) || wrong.equals(tally.members()), state);
        case UNDECIDED -> {}
      }
    }
    if (kept.size() < tally.compared().size()) {
      kept.retainAll(tally.voters());
      assertTrue(kept.size() > tally.voters().size() / 2, state);
    }
    List<Alarm> after = new ArrayList<>(alarms);
    List<Alarm> raised = DamagePolicy.toRaise(tally, alarms, tally.outsiders());
    assertTrue(raised.stream().noneMatch(alarm -> right.contains(alarm.memberId())), state);
    after.addAll(raised);
    if (DamagePolicy.endsTie(tally, alarms, mode)) {
      assertTrue(right.size() > tally.voters().size() / 2, state);
      after.remove(TIE);
    }
    if (tally.differs()) {
      assertTrue(
          after.contains(TIE) || wrong.stream().allMatch(id -> DamagePolicy.isNamed(id, after)),
          state);
    }
    if (!after.isEmpty() && DamagePolicy.advice(after, tally.voters(), mode, false).isEmpty()) {
      assertTrue(hasNextStep(tally, after, mode), state);
    }
  }

  /** An alarm without a remedy waits for an absent member, or leads to a rebuild. */
  private static boolean hasNextStep(HashTally tally, List<Alarm> alarms, Mode mode) {
    return !tally.compared().containsAll(tally.members())
        || tally.members().stream().noneMatch(id -> DamagePolicy.isNamed(id, alarms))
        || tally.members().stream()
            .map(id -> DamagePolicy.verdict(tally, id, alarms, mode))
            .anyMatch(verdict -> verdict == Verdict.WRONG || verdict == Verdict.NAMED);
  }
}
