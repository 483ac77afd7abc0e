package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.platform.errors.DataDamagedException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A flag left on, a copied directory or an old one costs no acknowledged write. */
class OperatorMistakesTest extends ServerCluster {
  private static final String FORCE = "--force-new-cluster";
  private static final List<String> NAMES = List.of("a", "b", "c");

  private String status(String name) {
    return server(name).memberApi().membership().clusterStatus().toString();
  }

  private void copy(String from, String to) throws IOException {
    Path source = directory.resolve(from);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve(to).resolve(source.relativize(file)));
      }
    }
  }

  private String advertised(int slot) {
    return "--initial-advertise-peer-urls=" + Ports.url(peerPort(slot));
  }

  private void startThreeWithoutJoin() {
    flags.clear();
    flags.add(
        "--initial-cluster=a=%s,b=%s,c=%s"
            .formatted(Ports.url(peerPort(0)), Ports.url(peerPort(1)), Ports.url(peerPort(2))));
    NAMES.forEach(name -> start(name, NAMES.indexOf(name), advertised(NAMES.indexOf(name))));
    NAMES.forEach(this::server);
  }

  /** Kills a member, and waits until the others have a leader without it. */
  private void lose(String name, String witness) {
    long id = cluster(name).memberId();
    kill(name);
    Eventually.until(
        "another leader", () -> !List.of(0L, id).contains(cluster(witness).status().leaderId()));
  }

  @Test
  void theFlagIsRefusedWhileALeaderAnswers() {
    startThree();
    lose("a", "b");
    put("b", "acknowledged");

    start("a", 0, FORCE);

    assertEquals("acknowledged", get("a"));
    awaitVoters("a", "b", "c");
  }

  @Test
  @Tag("extended")
  void aFlagThatIsLeftOnActsOnceEvenIfNoMemberAnswers() throws Exception {
    startThree();
    kill("a", "b", "c");
    wipe("b");
    wipe("c");
    start("a", 0, FORCE);
    start("b", 1);
    start("c", 2);
    awaitVoters("a", "b", "c");
    server("a").close();
    put("b", "acknowledged");
    kill("b", "c");

    start("a", 0, FORCE);
    awaitReason("a", "has not heard from a leader");
    start("b", 1);
    start("c", 2);

    assertEquals("acknowledged", get("a"));
  }

  @Test
  void aMemberWithWritesThatARecoveryLacksKeepsThem() {
    startThree();
    lose("a", "b");
    put("b", "acknowledged");
    assertEquals("acknowledged", get("c"));
    server("b").closeWithCluster();
    server("c").closeWithCluster();
    start("a", 0, FORCE);
    server("a");

    start("b", 1);
    Eventually.until(
        "the alarm", () -> status("a").contains("is the original and has writes that the other"));
    start("c", 2);

    assertEquals("acknowledged", get("b"));
  }

  @Test
  void withoutAJoinListTheFlagActsButTheOthersDoNotFollow() {
    startThreeWithoutJoin();
    lose("a", "b");
    put("b", "acknowledged");

    start("a", 0, FORCE);

    assertEquals(1, cluster("a").members().size());
    Eventually.until("the alarm", () -> status("b").contains("started with --force-new-cluster"));
    kill("b", "c");
    start("b", 1);
    start("c", 2);
    assertEquals("acknowledged", get("b"));
  }

  @Test
  @Tag("extended")
  void twoSurvivorsWithTheFlagWaitAndTwoRecoveriesRaiseTheAlarm() throws Exception {
    startThree();
    kill("a", "b", "c");
    wipe("c");
    start("a", 0, FORCE);
    start("b", 1, FORCE);
    awaitReason("a", "has the flag, too");
    awaitReason("b", "has the flag, too");

    kill("b");
    put("a", "first");
    kill("a");
    start("b", 1, FORCE);
    put("b", "second");
    start("a", 0);

    for (String name : List.of("a", "b")) {
      Eventually.until("the alarm on " + name, () -> status(name).contains("other_cluster_id"));
    }
    start("c", 2);
    awaitReason("c", "two clusters of this name answer");
    assertEquals(List.of("first", "second"), List.of(get("a"), get("b")));
  }

  @Test
  void aCopyExitsBesideTheOriginalAndStaysOutWithoutIt() throws Exception {
    startThree();
    kill("c");
    copy("c", "copy");
    start("c", 2);
    server("c");

    start("copy", 3);

    assertTrue(failureOf("copy").getMessage().contains("a copy of this member's data"));
    Eventually.until("the warning", () -> status("c").contains("a second process with its ID"));
    kill("c");
    start("copy", 3);
    assertTrue(failureOf("copy").getMessage().contains("a copy of this member's data"));
  }

  @Test
  void withoutAJoinListACopyThatTheOthersRefuseExits() throws Exception {
    startThreeWithoutJoin();
    lose("c", "a");
    copy("c", "copy");
    start("c", 2);
    server("c");
    kill("b");

    start("copy", 3, "--name=c");

    assertTrue(failureOf("copy").getMessage().contains("a copy of this member's data"));
    put("a", "served");
    Eventually.until("the warning", () -> status("a").contains("a second process with its ID"));
  }

  @Test
  void theOriginalThatReturnsAfterItsCopyHasTakenOverExits() throws Exception {
    startThree();
    lose("c", "a");
    copy("c", "copy");
    start("copy", 3, "--name=c");
    server("copy");
    kill("b");

    start("c", 2);

    assertTrue(failureOf("c").getMessage().contains("a copy of this member's data"));
    put("a", "served");
    assertEquals("served", get("copy"));
  }

  /** Gives c its own directory from before a write that it has acknowledged. */
  private void putAnOldDirectoryBack() throws IOException {
    lose("c", "a");
    copy("c", "old");
    start("c", 2);
    put("c", "acknowledged");
    kill("c");
    wipe("c");
    copy("old", "c");
  }

  @Test
  @Tag("extended")
  void aMemberWhoseOldDirectoryIsPutBackJoinsUnderANewId() throws Exception {
    startThree();
    long oldId = cluster("c").memberId();
    putAnOldDirectoryBack();

    start("c", 2);

    assertNotEquals(oldId, cluster("c").memberId());
    assertEquals("acknowledged", get("c"));
  }

  @Test
  void withoutAJoinListItStaysOutEvenWhenTheLeaderThatNoticedIsGone() throws Exception {
    startThreeWithoutJoin();
    putAnOldDirectoryBack();
    start("c", 2);
    assertTrue(DataDamagedException.in(failureOf("c")).isPresent());
    kill("a", "b");

    start("c", 2);

    String advice = failureOf("c").getMessage();
    assertTrue(advice.contains("member rebuild"), advice);
  }

  @Test
  void aLogThatWasCutIsNoUnfinishedWrite() throws Exception {
    flags.clear();
    start("a", 0);
    put("a", "x".repeat(2_000));
    kill("a");
    Path log = directory.resolve("a/member/wal/0000000000000000-0000000000000000.wal");
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      file.setLength(1_024);
    }

    start("a", 0);

    String advice = failureOf("a").getMessage();
    assertTrue(advice.contains("was cut below its preallocated"), advice);
    assertFalse(Files.exists(Path.of(log + ".broken")));
  }
}
