package dev.balsa.server;

import static dev.balsa.programs.FileDamage.DELETION;
import static dev.balsa.programs.FileDamage.FLIPPED_BYTE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AlarmRequest;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.FileDamage;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members with {@code --balsa-join} whose files are damaged. */
class SelfHealingTest extends HealingCluster {
  /** The largest table has keys; the smallest has the store's other records. */
  private static final String SMALL_TABLE = "the smallest store/N.sst";

  @Test
  void aDamagedMemberKeepsItsDataUntilTheOthersHaveALeaderAndThenRebuildsItself() throws Exception {
    startWithData();
    long formerId = cluster("a").memberId();
    kill("a", "b");
    FLIPPED_BYTE.inflict(FileDamage.largest(data("a"), ".wal"));
    startAgain("a");
    awaitReason("a", "its log is damaged; its data are kept until a majority");
    Eventually.until("the status to show it", () -> status("c").contains("its log is damaged"));
    assertEquals(List.of(), copies("a"));
    startAgain("b");
    awaitFullStrength();
    assertRebuilt("a", formerId);
  }

  @Test
  void nothingIsDeletedWhenTwoOfThreeAreDamagedAndTheStatusNamesTheSurvivor() throws Exception {
    startWithData();
    kill("a", "b");
    for (String name : List.of("a", "b")) {
      DELETION.inflict(data(name).resolve("member/store/CURRENT"));
      startAgain(name);
    }
    String advice = "the best survivor is c: start it once with --force-new-cluster";
    awaitReason("a", advice);
    awaitReason("b", advice);
    Eventually.until("the status to name the survivor", () -> status("c").contains(advice));
    assertTrue(status("c").contains("failures_tolerated: -1"), status("c"));
    for (String name : List.of("a", "b")) {
      assertEquals(List.of(), copies(name));
      assertFalse(files(name, ".*\\.sst").isEmpty());
    }
    kill("c");
    start("c", 2, "--force-new-cluster");
    awaitFullStrength();
  }

  @Test
  @Tag("extended")
  void aDamagedMemberRunsWhileTheQuorumNeedsIt() throws Exception {
    startWithData();
    long formerId = cluster("a").memberId();
    kill("b");
    FLIPPED_BYTE.inflict(largestFinishedTable("a"));
    assertTrue(verify("a") instanceof DataDamagedException);
    Eventually.until("the reason", () -> status("c").contains("no undamaged quorum; bring back b"));
    put("c", "while b is away");
    writes++;
    startAgain("b");
    restartAfterDamage("a");
    awaitFullStrength();
    assertRebuilt("a", formerId);
  }

  @Test
  @Tag("extended")
  void aLeaderWhoseSnapshotIsRefusedFindsItsDamage() throws Exception {
    startWithData("--balsa-verify-interval=0");
    String leader = leaderName();
    FLIPPED_BYTE.inflict(largestFinishedTable(leader));
    long formerId = cluster(leader).memberId();
    start("d", 3);
    server("d");
    restartAfterDamage(leader);
    assertRebuilt(leader, formerId);
  }

  @Test
  @Tag("extended")
  void aLeaderThatCannotMakeASnapshotFindsItsDamage() throws Exception {
    startWithData("--balsa-verify-interval=0");
    String leader = leaderName();
    Path table = largestFinishedTable(leader);
    byte[] bytes = Files.readAllBytes(table);
    bytes[bytes.length - 1] ^= 1; // in the footer, which only a copy reads again
    Files.write(table, bytes, StandardOpenOption.WRITE);
    long formerId = cluster(leader).memberId();
    start("d", 3);
    server("d");
    restartAfterDamage(leader);
    assertRebuilt(leader, formerId);
  }

  @Test
  @Tag("extended")
  void damageThatKeepsReturningLeavesOneCopyAndAMemberThatStaysOut() throws Exception {
    startWithData();
    for (int i = 0; i < 2; i++) {
      long formerId = cluster("a").memberId();
      FileDamage.forgetRebuilds(data("a"));
      kill("a");
      FLIPPED_BYTE.inflict(data("a").resolve("member/wal/join"));
      startAgain("a");
      awaitFullStrength();
      assertRebuilt("a", formerId);
    }
    kill("a");
    for (int hours = 1; hours <= 3; hours++) {
      long millis = System.currentTimeMillis() - TimeUnit.HOURS.toMillis(hours);
      Files.createFile(data("a").resolve(".rebuilt-" + millis));
    }
    FLIPPED_BYTE.inflict(data("a").resolve("member/wal/join"));
    startAgain("a");
    awaitReason("a", "its disk needs replacing");
    Eventually.until("the alarm", () -> status("b").contains("the disk of a needs replacing"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void aMemberThatDisagreesWithTheMajorityIsRebuiltWithoutAnAlarm(boolean leads) throws Exception {
    startWithData();
    String victim = follower();
    long formerId = cluster(victim).memberId();
    server(victim).close();
    CorruptionTest.falsify(data(victim), "k1");
    String checker = leads ? victim : ALL.get((ALL.indexOf(victim) + 1) % ALL.size());
    kill(checker);
    start(checker, ALL.indexOf(checker), "--corrupt-check-time=300ms");
    if (!leads) {
      startAgain(victim);
    }
    long checkerId = cluster(checker).memberId();
    Eventually.until(
        "the mismatch to be found",
        () -> {
          ALL.forEach(name -> assertEquals(List.of(), cluster(name).alarms()));
          ALL.stream()
              .filter(name -> !name.equals(checker) && cluster(name).status().leader())
              .forEach(
                  name -> server(name).memberApi().membership().moveLeader(checkerId, e -> {}));
          return server(victim).hasEnded();
        });
    restartAfterDamage(victim);
    awaitFullStrength();
    assertRebuilt(victim, formerId);
  }

  @Test
  @Tag("extended")
  void anAlarmGoesWithTheMemberThatItNames() {
    startWithData();
    long formerId = cluster("a").memberId();
    byte[] raise = new Alarm(formerId, Alarm.CORRUPT).request(AlarmRequest.AlarmAction.ACTIVATE);
    server("b").memberApi().writes().propose(CommandKind.ALARM, raise, outcome -> {});
    restartAfterDamage("a");
    awaitVoters("a", "b", "c");
    Eventually.until("the alarm to go", () -> cluster("b").alarms().isEmpty());
    awaitFullStrength();
    assertRebuilt("a", formerId);
  }

  /**
   * A running member is asked to verify its files. Whatever that does not find has to be harmless,
   * or be found by the next start.
   */
  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  @Tag("extended")
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void damageToAnyFileEndsWithThreeEqualVoters(boolean running, boolean encrypted)
      throws Exception {
    if (encrypted) {
      Path key = Files.writeString(directory.resolve("key"), "ab".repeat(32));
      flags.add("--balsa-encryption-key-file=" + key);
    }
    startWithData();
    List<String> kinds =
        new ArrayList<>(files("a", ".*").stream().map(SelfHealingTest::kindOf).distinct().toList());
    kinds.add(SMALL_TABLE);
    List<String> rebuilt = new ArrayList<>();
    for (String kind : kinds) {
      for (FileDamage damage : FileDamage.values()) {
        String outcome = damageAndRecover(kind, damage, running);
        System.out.println(kind + " " + damage + ": " + outcome);
        if (outcome.startsWith("rebuilt")) {
          rebuilt.add(kind);
        }
      }
    }
    assertEquals(6, rebuilt.stream().filter(kind -> kind.endsWith(".sst")).count());
    assertEquals(3, rebuilt.stream().filter("wal/N-N.wal"::equals).count());
  }

  private static String kindOf(Path file) {
    String path = file.getParent().getFileName() + "/" + file.getFileName();
    return path.contains("7fffffff") ? path : path.replaceAll("[0-9a-f]{6,}", "N");
  }

  private String damageAndRecover(String kind, FileDamage damage, boolean running)
      throws Exception {
    if (files("a", ".*").stream().noneMatch(each -> kind.endsWith(kindOf(each)))) {
      kill("a"); // a start renames a received store, and writes the optional files again
      startAgain("a");
      awaitFullStrength();
    }
    long formerId = cluster("a").memberId();
    FileDamage.forgetRebuilds(data("a"));
    assertNull(verify("a"), "before the damage");
    if (!running) {
      kill("a");
    }
    List<Path> matching =
        files("a", ".*").stream().filter(each -> kind.endsWith(kindOf(each))).toList();
    if (!matching.isEmpty()) {
      damage.inflict(matching.get(kind.equals(SMALL_TABLE) ? matching.size() - 1 : 0));
    }
    boolean found = running && verify("a") != null;
    if (found) {
      restartAfterDamage("a");
    } else {
      kill("a");
      startAgain("a");
    }
    if (verify("a") != null) {
      restartAfterDamage("a");
    }
    awaitFullStrength();
    if (cluster("a").memberId() == formerId) {
      return matching.isEmpty() ? "no such file any more" : "harmless";
    }
    return found ? "rebuilt while it ran" : "rebuilt at the start";
  }
}
