package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.state.apply.CommandOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of three members lose their disks and found the cluster again while the third is down. */
class HistoryGuardTest {

  private static final int LAST = 2;
  private static final long SECONDS = 1_000_000_000L;

  private SimulatedCluster cluster;

  @ParameterizedTest(name = "seed {0}: {1} old writes, {2} restarts, {3} new writes")
  @CsvSource({"1, 5, 0, 0", "2, 5, 0, 8", "3, 5, 0, 90", "4, 60, 3, 5", "5, 60, 0, 90"})
  void theLastCopyStopsWithItsDataAndTheNewClusterContinues(
      long seed, int oldWrites, int restarts, int newWrites) throws Exception {
    form(seed);
    for (int i = 0; i < restarts; i++) { // the last copy gets the higher term
      stopAll();
      cluster.start().agree();
    }
    write("old", oldWrites);
    cluster.agree();
    String oldId = id(LAST);
    long revision = cluster.replica(LAST).reads().view().revision();
    foundAgain();
    write("new", newWrites);
    int leader = cluster.leader();
    long term = cluster.replica(leader).cluster().status().term();

    String message = lastCopyStops();

    assertNotEquals(oldId, id(leader));
    assertTrue(message.contains("has history " + oldId), message);
    assertTrue(message.contains("runs history " + id(leader)), message);
    write("after", 1);
    assertEquals(term, cluster.replica(leader).cluster().status().term());
    assertEquals(2 + newWrites, cluster.replica(leader).reads().view().revision());
    assertContinuesAloneAt(revision);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {6, 7})
  void aLeaderThatWasPausedDoesNotStopTheNewCluster(long seed) throws Exception {
    form(seed);
    cluster.replica(cluster.leader()).membership().moveLeader(cluster.ids.get(LAST), outcome -> {});
    cluster.turnUntil(() -> cluster.leader() == LAST, "the third member leads");
    write("old", 3);
    cluster.agree();
    cluster.pause(LAST);
    cluster.network.cut(cluster.ids.get(0), cluster.ids.get(LAST));
    cluster.network.cut(cluster.ids.get(1), cluster.ids.get(LAST));
    cluster.crash(0);
    cluster.crash(1);
    cluster.turns(100); // its last messages are lost
    startWiped();

    cluster.network.heal();
    cluster.goOn(LAST);
    awaitStopOfLastCopy();

    write("new", 1);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {8, 9})
  void aClusterOfAnOlderReleaseAgreesOnAnIdOnceAllMembersRun(long seed) throws Exception {
    form(seed);
    write("old", 60);
    cluster.agree();
    stopAll();
    forgetId(0, 1, LAST);
    cluster.boot(0);
    cluster.boot(1);
    cluster.pass(5 * SECONDS);
    assertEquals("", id(0) + id(1), "the third member might have one");

    cluster.start().agree();
    cluster.pass(SECONDS);

    assertNotEquals("", id(0));
    assertEquals(List.of(id(0), id(0)), List.of(id(1), id(LAST)));
    foundAgain();
    write("new", 90);
    assertTrue(lastCopyStops().contains("has history " + id(LAST)));
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {10, 11, 12})
  void upgradedMembersTakeTheIdThatOneOfThemHas(long seed) throws Exception {
    form(seed);
    write("old", 60);
    cluster.agree();
    String id = id(LAST);
    stopAll();
    forgetId(0, 1);

    cluster.start().agree();
    cluster.pass(SECONDS);

    assertEquals(List.of(id, id, id), List.of(id(0), id(1), id(LAST)));
  }

  @ParameterizedTest(name = "seed {0}: {1} old writes, {2} new writes")
  @CsvSource({"13, 5, 90", "14, 90, 5", "15, 90, 45"})
  void dataOfAnOlderReleaseAreRecognizedByTheirLog(long seed, int oldWrites, int newWrites)
      throws Exception {
    form(seed);
    write("old", oldWrites);
    cluster.agree();
    long revision = cluster.replica(LAST).reads().view().revision();
    long term = cluster.replica(LAST).cluster().status().term();
    foundAgain();
    while (cluster.replica(0).cluster().status().term()
        < term) { // else the old data win the next election
      int next = 1 - cluster.leader();
      cluster
          .replica(cluster.leader())
          .membership()
          .moveLeader(cluster.ids.get(next), outcome -> {});
      cluster.turnUntil(() -> cluster.leader() == next, "another leader");
    }
    forgetId(LAST);
    write("new", newWrites);

    assertTrue(lastCopyStops().contains("--force-new-cluster"));

    write("after", 1);
    assertContinuesAloneAt(revision);
  }

  @ParameterizedTest(name = "without {0}ID")
  @ValueSource(strings = {"history-", "copy-of-history-"})
  void theLastCopyStopsAlthoughItHasLostAFileOfItsId(String lost) throws Exception {
    form(4);
    for (int i = 0; i < 3; i++) { // the last copy gets the higher term
      stopAll();
      cluster.start().agree();
    }
    write("old", 60);
    cluster.agree();
    String oldId = id(LAST);
    foundAgain();
    write("new", 5);
    Path file = SimulatedMember.WAL.resolve(lost + oldId);
    cluster.machine(LAST).disk.delete(file);

    assertTrue(lastCopyStops().contains("has history " + oldId));
    assertTrue(cluster.machine(LAST).disk.exists(file), "the start has created it again");
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {4, 16, 17})
  void aMemberWithoutAnIdIsNotElectedByAClusterThatWasFoundedAgain(long seed) throws Exception {
    form(seed);
    for (int i = 0; i < 3; i++) { // the last copy gets the higher term
      stopAll();
      cluster.start().agree();
    }
    write("old", 60);
    cluster.agree();
    foundAgain();
    write("new", 5);
    stopAll();
    forgetId(LAST);
    cluster.boot(LAST);
    cluster.pass(3 * SECONDS); // it campaigns already when the others return
    cluster.boot(0);
    cluster.boot(1);

    awaitStopOfLastCopy();

    write("after", 1);
    assertEquals(7, cluster.replica(cluster.leader()).reads().view().revision());
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = 18)
  void aMemberWithoutAnIdIsElectedIfNoOtherCanBe(long seed) throws Exception {
    form(seed);
    write("old", 60);
    cluster.agree();
    String id = id(LAST);
    cluster.crash(0);
    cluster.pass(5 * SECONDS);
    write("missed", 1);
    stopAll();
    forgetId(LAST);

    cluster.boot(0);
    cluster.boot(LAST);

    cluster.turnUntil(() -> cluster.leader() == LAST, "the member with the longer log leads");
    cluster.pass(SECONDS);
    assertEquals(id, id(LAST));
  }

  /** Forms a cluster that trims its log every 20 entries. */
  private void form(long seed) throws Exception {
    cluster = new SimulatedCluster(seed, 3);
    for (int i = 0; i < cluster.size(); i++) {
      cluster.machine(i).nodeConfig = NodeConfig.of(100, 1_000, 20, 5, 1 << 20, 0);
    }
    cluster.start().agree();
  }

  private void write(String prefix, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      List<CommandOutcome> outcomes = new ArrayList<>();
      cluster.put(cluster.leader(), prefix + i, outcomes::add);
      cluster.turnUntil(() -> !outcomes.isEmpty(), "an answer");
      assertInstanceOf(CommandOutcome.Executed.class, outcomes.get(0));
    }
  }

  private void stopAll() throws Exception {
    for (int i = 0; i < cluster.size(); i++) {
      cluster.crash(i);
    }
    cluster.turns(100); // messages under way are lost
  }

  private void foundAgain() throws Exception {
    stopAll();
    startWiped();
  }

  private void startWiped() throws Exception {
    for (int i = 0; i < LAST; i++) {
      cluster.wipe(i);
      cluster.boot(i);
    }
    cluster.turnUntil(
        () -> cluster.machine(0).isReady() && cluster.machine(1).isReady(), "a new cluster");
  }

  /** Starts the third member, and returns the message with which it stops. */
  private String lastCopyStops() throws Exception {
    cluster.boot(LAST);
    return awaitStopOfLastCopy();
  }

  private String awaitStopOfLastCopy() throws Exception {
    Exception stop = assertThrows(HistoryMismatchException.class, () -> cluster.pass(20 * SECONDS));
    String own = id(LAST).isEmpty() ? "unknown" : id(LAST);
    assertTrue(stop.getMessage().startsWith("this member has history " + own), stop::getMessage);
    cluster.crash(LAST);
    return stop.getMessage();
  }

  private void assertContinuesAloneAt(long revision) throws Exception {
    cluster.crash(0);
    cluster.crash(1);
    SimulatedMember last = cluster.machine(LAST);
    last.membership = new MemberConfig.Membership(true, 1, true, List.of());
    assertEquals(revision, last.start().member.lastRaise().from());
  }

  private List<String> idFiles(int member) throws IOException {
    return cluster.machine(member).disk.list(SimulatedMember.WAL).stream()
        .filter(name -> name.startsWith("history-"))
        .toList();
  }

  /** The history ID of a member; empty if it has none. */
  private String id(int member) throws IOException {
    return String.join("", idFiles(member)).replace("history-", "");
  }

  /** Makes the directories of stopped members look like those of an older release. */
  private void forgetId(int... members) throws IOException {
    for (int member : members) {
      for (String name : idFiles(member)) {
        cluster.machine(member).disk.delete(SimulatedMember.WAL.resolve(name));
        cluster.machine(member).disk.delete(SimulatedMember.WAL.resolve("copy-of-" + name));
      }
    }
  }
}
