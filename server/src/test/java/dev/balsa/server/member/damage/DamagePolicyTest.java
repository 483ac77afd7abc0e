package dev.balsa.server.member.damage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.member.damage.DamagePolicy.Effect;
import dev.balsa.server.member.damage.Remedy.Advice;
import dev.balsa.server.member.damage.Situation.Mode;
import dev.balsa.server.member.damage.Situation.Seen;
import dev.balsa.server.member.damage.Situation.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Stops, rebuilds and remedies. A cluster is a word with a letter for each member, and observers
 * after a plus sign: sound (s), absent (a), damaged but running (d), running without its files (l),
 * or stopped with damage (x). A member's ID is its position.
 */
class DamagePolicyTest {

  private record Cluster(String word, Mode mode, boolean tie, boolean swapping) {
    Situation seen() {
      List<Seen> members = new ArrayList<>();
      for (int i : positions("sadlx")) {
        char letter = word.charAt(i);
        State state =
            switch (letter) {
              case 'a' -> State.ABSENT;
              case 'd', 'l' -> State.DAMAGED;
              case 'x' -> State.STOPPED;
              default -> State.SOUND;
            };
        members.add(new Seen(i, "m" + i, i < voters(), state, i));
      }
      return new Situation(members, tie ? List.of(DamagePolicy.TIE) : List.of(), mode, swapping);
    }

    int voters() {
      return word.indexOf('+');
    }

    List<Integer> positions(String letters) {
      return IntStream.range(0, word.length())
          .filter(i -> letters.indexOf(word.charAt(i)) >= 0)
          .boxed()
          .toList();
    }

    boolean isQuorum(String letters) {
      return positions(letters).stream().filter(i -> i < voters()).count() > voters() / 2;
    }

    Cluster with(String other) {
      return new Cluster(other, mode, tie, swapping);
    }

    Cluster with(int position, char letter) {
      return with(word.substring(0, position) + letter + word.substring(position + 1));
    }

    boolean stops(int id, boolean answersWrongly) {
      Effect effect = answersWrongly ? Effect.WRONG_ANSWERS : Effect.FAILED_READS;
      return DamagePolicy.obstacleToStop(
              seen(), id, word.charAt(id) == 'l' ? Effect.LOST_FILES : effect)
          .isEmpty();
    }

    boolean setsAside(boolean confirmed) {
      return DamagePolicy.obstacleToRebuild(seen(), confirmed, List.of()).isEmpty();
    }
  }

  /** Without {@code --balsa-join}, a member that has stopped is absent. */
  private static List<Cluster> allStates() {
    List<Cluster> all = new ArrayList<>();
    for (Mode mode : Mode.values()) {
      for (String word : Multisets.clusters(mode == Mode.MANUAL ? "sadl" : "sadlx")) {
        all.add(new Cluster(word, mode, false, false));
        all.add(new Cluster(word, mode, true, false));
        all.add(new Cluster(word, mode, false, true));
      }
    }
    return all;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          dss+   | SELF_MANAGING | stops                    |
          dsssa+ | SELF_MANAGING | stops                    |
          ddsss+ | SELF_MANAGING | stops                    |
          sss+d  | PAUSED        | stops                    |
          dsa+   | SELF_MANAGING | have no undamaged quorum | bring back m2
          dds+   | SELF_MANAGING | have no undamaged quorum | start one more member
          dxs+   | SELF_MANAGING | have no undamaged quorum | start one more member
          dds+s  | SELF_MANAGING | have no undamaged quorum |
          dds+   | MANUAL        | have no undamaged quorum | add members
          ds+    | MANUAL        | have no undamaged quorum | add members
          d+s    | SELF_MANAGING | it is the only voter     |
          d+     | SELF_MANAGING | it is the only voter     | start one more member
          dss+   | PAUSED        | changes are paused       | cluster resume
          dxxxs+ | SELF_MANAGING | have no undamaged quorum | the best survivor is m4
          dxxas+ | SELF_MANAGING | have no undamaged quorum | bring back m3
          dxx+   | SELF_MANAGING | have no undamaged quorum | restore a backup
          """)
  void aDamagedMemberStopsOrSaysWhatItWaitsFor(
      String word, Mode mode, String obstacle, String remedy) {
    Situation seen = new Cluster(word, mode, false, false).seen();
    int self = word.indexOf('d');
    String said = DamagePolicy.obstacleToStop(seen, self, Effect.FAILED_READS).orElse("stops");
    assertTrue(said.contains(obstacle), said);
    Optional<String> advice = DamagePolicy.advice(seen).map(Advice::text);
    assertEquals(remedy != null, advice.isPresent(), advice::toString);
    advice.ifPresent(text -> assertTrue(text.contains(remedy), text));
    assertEquals(
        Optional.of(Remedy.DECIDE_TIE),
        DamagePolicy.advice(seen, Effect.FAILED_READS, true).map(Advice::remedy),
        "while a member refuses a snapshot");
  }

  @ParameterizedTest
  @CsvSource({
    "xss+, '', sets them aside",
    "xss+, 9, waits until 10 s",
    "xss+, 10, sets them aside",
    "xss+, 500 59, waits until 60 s",
    "xss+, 900 700 599, waits until 600 s",
    "xss+, 900 700 600, sets them aside",
    "xss+, 900 800 700 600, stays out",
    "xds+, '', 'too many voters are damaged (m0, m1)'",
    "xas+, '', until a majority"
  })
  void aStoppedMemberRebuildsWithGrowingPausesOrSaysWhyNot(
      String word, String secondsAgo, String expected) {
    List<Duration> rebuilds =
        Pattern.compile("\\d+")
            .matcher(secondsAgo)
            .results()
            .map(each -> Duration.ofSeconds(Long.parseLong(each.group())))
            .toList();
    Situation seen = new Cluster(word, Mode.SELF_MANAGING, false, false).seen();
    String said = DamagePolicy.obstacleToRebuild(seen, true, rebuilds).orElse("sets them aside");
    assertTrue(said.contains(expected), said);
  }

  @Test
  void inNoStateDoMembersStopThatTheQuorumNeedsEvenIfAllDecideAtOnce() {
    for (Cluster cluster : allStates()) {
      Cluster after = cluster;
      for (int id : cluster.positions("dl")) {
        after = cluster.stops(id, true) || cluster.stops(id, false) ? after.with(id, 'x') : after;
      }
      if (!after.equals(cluster)) {
        assertTrue(after.isQuorum("sd"), cluster::toString);
        assertFalse(cluster.tie() || cluster.swapping(), cluster::toString);
      }
    }
  }

  @Test
  void inNoStateAreDataGivenUpThatMayBeTheOnlyCopyOfAWrite() {
    for (Cluster cluster : allStates()) {
      for (int id : cluster.positions("l")) { // its data end with its process
        assertFalse(cluster.stops(id, false) && cluster.isQuorum("adlx"), cluster::toString);
      }
      if (cluster.word().contains("x")) {
        assertFalse(cluster.setsAside(false), cluster::toString);
        if (cluster.setsAside(true)) {
          assertFalse(cluster.tie(), cluster::toString);
          assertFalse(
              cluster.isQuorum("adlx"), () -> "a write may be on no sound voter: " + cluster);
        }
      }
    }
  }

  @Test
  void fromEveryStateTheNextStepsAndRemediesEndWithoutDamage() {
    for (Cluster first : allStates()) {
      Cluster cluster = first;
      for (int steps = 0; !cluster.positions("dlx").isEmpty(); steps++) {
        assertTrue(steps < 40, () -> "no end from " + first);
        Cluster now = cluster;
        cluster = nextStep(now).orElseGet(() -> afterRemedy(now));
      }
    }
  }

  private static Optional<Cluster> nextStep(Cluster cluster) {
    if (cluster.swapping()) {
      return Optional.of(new Cluster(cluster.word(), cluster.mode(), cluster.tie(), false));
    }
    for (int id : cluster.positions("dlx")) {
      boolean runs = cluster.word().charAt(id) != 'x';
      if (runs && cluster.stops(id, false)) { // a member that exits names the command to rebuild it
        return Optional.of(cluster.with(id, cluster.mode() == Mode.MANUAL ? 's' : 'x'));
      } else if (!runs && cluster.setsAside(cluster.isQuorum("sd"))) {
        return Optional.of(cluster.with(id, 's'));
      }
    }
    int voter = cluster.positions("dlx").get(0);
    boolean swaps =
        cluster.mode() == Mode.SELF_MANAGING && cluster.isQuorum("sd") && voter < cluster.voters();
    return cluster.positions("s").stream()
        .filter(observer -> swaps && observer > cluster.voters())
        .findFirst()
        .map(
            observer ->
                cluster
                    .with(voter, cluster.word().charAt(observer))
                    .with(observer, cluster.word().charAt(voter)));
  }

  /** Also checks that the cluster would accept the remedy, and that it gives up nothing in vain. */
  private static Cluster afterRemedy(Cluster cluster) {
    String word = cluster.word();
    Advice advice =
        DamagePolicy.advice(
                cluster.seen(), word.contains("l") ? Effect.LOST_FILES : Effect.FAILED_READS, false)
            .orElseThrow(() -> new AssertionError("neither a step nor a remedy: " + cluster));
    return switch (advice.remedy()) {
      case DECIDE_TIE -> new Cluster(word, cluster.mode(), false, false);
      case RESUME -> new Cluster(word, Mode.SELF_MANAGING, false, false);
      case SAVE -> cluster.with(word.replace('l', cluster.mode() == Mode.MANUAL ? 'a' : 'x'));
      case BRING_BACK -> {
        Cluster after = cluster;
        for (int id : cluster.positions("a")) {
          after = advice.text().contains("m" + id) ? after.with(id, 's') : after;
        }
        yield after;
      }
      case START_MEMBER, ADD_MEMBERS -> {
        assertTrue(cluster.isQuorum("sd"), () -> "no leader admits a member: " + cluster);
        yield cluster.with(advice.remedy() == Remedy.ADD_MEMBERS ? "s" + word : word + "s");
      }
      case RECOVER, RESTORE -> {
        assertFalse(cluster.isQuorum("sad"), () -> "a quorum is still possible: " + cluster);
        assertEquals(advice.remedy() == Remedy.RESTORE, cluster.positions("s").isEmpty(), word);
        yield cluster.with("s+");
      }
      case UPGRADE, REPLACE_DISK, REBUILD, DISARM ->
          throw new AssertionError(advice + " for " + cluster);
    };
  }

  /** Here an x is a member with another history, or one that says that this one was removed. */
  @Test
  void aMemberThatOthersContradictStopsExactlyIfNoQuorumIsLeftToIt() {
    for (String word : Multisets.clusters("sx")) {
      Cluster cluster = new Cluster(word, Mode.MANUAL, false, false);
      List<Long> voters = LongStream.range(0, cluster.voters()).boxed().toList();
      List<Long> opponents = cluster.positions("x").stream().map(Long::valueOf).toList();
      assertEquals(!cluster.isQuorum("s"), DamagePolicy.isExcluded(voters, opponents, false), word);
      assertTrue(DamagePolicy.isExcluded(voters, opponents, true), word);
    }
    assertFalse(DamagePolicy.isExcluded(List.of(), List.of(1L), false), "it knows no voters yet");
  }

  /** Here a voter (-) has two processes. Others are absent, or work with the first or second. */
  @Test
  void ofTwoProcessesWithOneIdOneStopsAndBothOnlyIfTheQuorumNeedsNeither() {
    List<String> words = List.of("+");
    for (int size = 2; size <= 5; size++) {
      words =
          words.stream().flatMap(word -> Stream.of("a" + word, "f" + word, "s" + word)).toList();
      for (String word : words) {
        Cluster cluster = new Cluster(word.replace("+", "-+"), Mode.MANUAL, false, false);
        boolean first = yields(cluster, "f", "s");
        boolean second = yields(cluster, "s", "f");
        assertEquals(!cluster.positions("fs").isEmpty(), first || second, word);
        assertFalse(first && second && !cluster.isQuorum("fs"), word);
        assertTrue(first || !word.contains("s") || !cluster.isQuorum("f-"), word);
      }
    }
    List<Long> voters = List.of(1L, 2L, 3L);
    assertTrue(DamagePolicy.yieldsToDuplicate(voters, 2, 2, List.of(1L)), "its leader refuses");
    assertFalse(DamagePolicy.yieldsToDuplicate(voters, 2, 1, List.of(2L)), "its leader accepts");
    assertFalse(DamagePolicy.yieldsToDuplicate(voters, 0, 4, List.of()), "an observer refuses");
  }

  private static boolean yields(Cluster cluster, String accepting, String refusing) {
    List<Long> voters = LongStream.range(0, cluster.voters()).boxed().toList();
    List<Long> connected = cluster.positions(accepting).stream().map(Long::valueOf).toList();
    return cluster.positions(refusing).stream()
        .anyMatch(id -> DamagePolicy.yieldsToDuplicate(voters, 0, id, connected));
  }
}
