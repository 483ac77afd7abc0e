package dev.balsa.server;

import static dev.balsa.programs.FileDamage.DELETION;
import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AlarmRequest.AlarmAction;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.programs.Eventually;
import dev.balsa.server.member.RaftProbe;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus.Notice;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * States that need an operator. Each test reaches one, does what the status says, and ends with a
 * healthy cluster that has every write.
 */
class HealingAdviceTest extends HealingCluster {
  private static final String CHECK = "--corrupt-check-time=300ms";
  private static final String TIE = "choose the data to keep";

  private void change(Alarm alarm, AlarmAction action) {
    change("c", alarm, action);
  }

  private void change(String through, Alarm alarm, AlarmAction action) {
    server(through)
        .memberApi()
        .writes()
        .propose(CommandKind.ALARM, alarm.request(action), done -> {});
  }

  private void disarm() {
    cluster("c").alarms().forEach(alarm -> change(alarm, AlarmAction.DEACTIVATE));
    Eventually.until(
        "no alarm", () -> ALL.stream().allMatch(name -> cluster(name).alarms().isEmpty()));
  }

  private String firstValue(String name) {
    try (BalsaClient client = BalsaClient.connect(server(name).endpoint())) {
      var get = Get.key("k1").serializable();
      return client.kv().get(get).await().kvs().get(0).value().toString();
    }
  }

  /** a leads with a wrong value, and b is down for long enough to need a snapshot. */
  private void leadWithAWrongValue() {
    startWithData("--balsa-leader-priority=a=2");
    kill("b");
    server("a").close();
    CorruptionTest.falsify(data("a"), "k1");
    startAgain("a");
    Eventually.until("a to lead", () -> cluster("a").status().leader());
    for (int i = 0; i < 100; i++) { // the log becomes larger than a snapshot
      put("a", "x".repeat(10_000));
      if (i % 10 == 0) {
        compact("a");
      }
    }
    writes++;
  }

  /** b is filled from a, and then all restart with the check. */
  private void spreadAWrongValue() {
    leadWithAWrongValue();
    startAgain("b");
    assertEquals("falsified", firstValue("b"));
    flags.add(CHECK);
    ALL.forEach(this::kill);
    ALL.forEach(this::startAgain);
  }

  private void compact(String name) {
    try (BalsaClient client = BalsaClient.connect(server(name).endpoint())) {
      client.kv().compact(server(name).memberApi().reads().view().revision()).await();
    }
  }

  @Test
  @Tag("extended")
  void aCopyIsNoWitnessAndTheOperatorDecidesTheTie() throws Exception {
    try (LogTap log = new LogTap("dev.balsa.server.member.hashes.CorruptAlarms")) {
      spreadAWrongValue();
      awaitStatus("c", TIE);
      assertTrue(log.lines.stream().anyMatch(line -> line.contains(TIE)), log.lines::toString);
    }
    String right = firstValue("c");
    assertFalse(right.equals("falsified"));

    kill("a", "b", "c");
    wipe("a");
    wipe("b");
    start("c", 2, "--force-new-cluster");
    server("c");
    startAgain("a");
    startAgain("b");
    awaitVoters("a", "b", "c");
    disarm();
    awaitFullStrength();
    assertEquals(right, firstValue("a"));
  }

  @Test
  @Tag("extended")
  void aDifferenceThatWasSeenOnceLeavesAnAlarmAlthoughTheSoundMemberGoes() {
    leadWithAWrongValue();
    server("a").close();
    try (LogTap log = new LogTap("dev.balsa.server.member.hashes.HashCheckResponse")) {
      start("a", 0, CHECK);
      Eventually.until(
          "a second look at the difference",
          () -> log.lines.stream().filter(line -> line.contains("hashes differ")).count() > 1);
    }
    kill("c");
    startAgain("b");
    awaitStatus("a", TIE);
  }

  /** c has the only right value, and misses more refused writes than a keeps in memory. */
  private void fallBehindDuringATie() {
    spreadAWrongValue();
    awaitStatus("c", TIE);
    kill("c");
    for (int i = 0; i < 100; i++) {
      CompletableFuture<CommandOutcome> outcome = new CompletableFuture<>();
      server("a")
          .memberApi()
          .writes()
          .propose(CommandKind.PUT, putOf("refused", "v").build().toByteArray(), outcome::complete);
      assertInstanceOf(CommandOutcome.Failed.class, outcome.join());
    }
  }

  @Test
  @Tag("extended")
  void aMemberThatFallsBehindDuringATieCatchesUpFromTheLog() {
    fallBehindDuringATie();
    startAgain("c");
    assertNotEquals("falsified", firstValue("c"));
  }

  @Test
  @Tag("extended")
  void aMemberThatIsAbsentDuringATieIsNotRemovedAndReturnsWithItsData() {
    flags.addAll(List.of("--balsa-voter-timeout=2s", "--balsa-observer-timeout=2s"));
    spreadAWrongValue();
    awaitStatus("c", TIE);
    long id = cluster("c").memberId();
    kill("c");
    start("d", 3);
    BooleanSupplier isMember = () -> cluster("a").members().stream().anyMatch(it -> it.id() == id);
    Eventually.until(
        "the observer timeout",
        () -> !isMember.getAsBoolean() || status("a").contains("the tie of hashes to end"));
    assertTrue(isMember.getAsBoolean(), "the member with the only right value was removed");
    startAgain("c");
    assertNotEquals("falsified", firstValue("c"));
  }

  /** c returns and needs a snapshot, while a leads and alarms name these members. */
  private void returnToADisputedLeader(boolean differs, List<String> named) {
    startWithData("--balsa-leader-priority=a=2");
    Eventually.until("a to lead", () -> cluster("a").status().leader());
    Eventually.until(
        "every write", () -> server("c").memberApi().reads().view().keyCount() == writes);
    server("c").close();
    if (differs) {
      CorruptionTest.falsify(data("c"), "k1");
    }
    long firstMissed = RaftProbe.statusOf(cluster("a")).lastIndex() + 1;
    for (int i = 0; i < 60; i++) {
      put("a", "missed");
    }
    writes++;
    Eventually.until(
        "a to cut its log", () -> RaftProbe.statusOf(cluster("a")).firstIndex() > firstMissed);
    for (String name : named) {
      change("a", new Alarm(cluster(name).memberId(), Alarm.CORRUPT), AlarmAction.ACTIVATE);
    }
    for (String name : List.of("a", "b")) {
      Eventually.until("the alarms", () -> cluster(name).alarms().size() == named.size());
    }
    startAgain("c");
  }

  @ParameterizedTest(name = "alarms name {0}")
  @ValueSource(strings = {"a", "a b"})
  @Tag("extended")
  void whileAMemberRefusesASnapshotEveryAlarmGivesItsRemedy(String named) throws Exception {
    returnToADisputedLeader(true, List.of(named.split(" ", -1)));
    awaitReason("c", TIE);
    Supplier<List<Notice>> notices =
        () -> server("a").memberApi().membership().clusterStatus().getNoticesList();
    Eventually.until(
        "a to hear of it", () -> notices.get().toString().contains("the last right copy"));
    for (Notice notice : notices.get()) {
      assertTrue(!notice.getAlarm() || notice.getText().contains(TIE), notice::getText);
    }
    awaitStatus("a", "it needs a snapshot");

    kill("c");
    wipe("c");
    startAgain("c");
    if (named.equals("a")) { // the others are now a majority without it
      restartAfterDamage("a");
    }
    awaitVoters("a", "b", "c");
    disarm();
    awaitHealthy("a", "b", "c");
  }

  @ParameterizedTest(name = "its data differ: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void aMemberKeepsOtherDataFromTheSnapshotOfADisputedLeader(boolean differs) {
    returnToADisputedLeader(differs, List.of("a", "b"));
    if (differs) {
      awaitReason("c", "refuses the leader's snapshot");
      awaitStatus("a", "may be the last right copy");
    } else {
      assertEquals(firstValue("a"), firstValue("c"));
    }
    cluster("a").alarms().forEach(alarm -> change("a", alarm, AlarmAction.DEACTIVATE));
    awaitHealthy("a", "b", "c");
    assertEquals(firstValue("a"), firstValue("c"));
  }

  @Test
  @Tag("extended")
  void aTieIsDecidedWithoutARecoveryIfALeaderRemains() throws Exception {
    spreadAWrongValue();
    awaitStatus("a", TIE);
    long formerId = cluster("c").memberId();
    kill("c");
    wipe("c");
    startAgain("c");
    assertEquals("falsified", firstValue("c"));
    Eventually.until(
        "the former ID to go",
        () -> cluster("c").members().stream().noneMatch(each -> each.id() == formerId));
    disarm();
    awaitHealthy("a", "b", "c");
  }

  @Test
  @Tag("extended")
  void aStoreThatAnOperatorHasCopiedIsNoWitness() throws Exception {
    startWithData();
    for (String name : ALL) {
      Eventually.until(
          "every write", () -> server(name).memberApi().reads().view().keyCount() == writes);
    }
    ALL.forEach(name -> server(name).close());
    CorruptionTest.falsify(data("a"), "k1");
    Path store = data("b").resolve("member/store");
    Files.move(store, directory.resolve("former-store"));
    Files.createDirectory(store);
    for (Path file : files("a", ".*/store/.*")) {
      Files.copy(file, store.resolve(file.getFileName()));
    }
    flags.add(CHECK);
    ALL.forEach(this::startAgain);
    assertEquals("falsified", firstValue("b"));
    awaitStatus("c", TIE);
  }

  @Test
  @Tag("extended")
  void alarmsForMostVotersStopNoneOfThem() {
    startWithData();
    List<Long> ids = ALL.stream().map(name -> cluster(name).memberId()).toList();
    try (LogTap log = new LogTap("dev.balsa.server.member.hashes.SelfHashCheck")) {
      change(new Alarm(ids.get(0), Alarm.CORRUPT), AlarmAction.ACTIVATE);
      change(new Alarm(ids.get(1), Alarm.CORRUPT), AlarmAction.ACTIVATE);
      Eventually.until("some comparisons", () -> log.lines.size() >= 4 || server("a").hasEnded());
    }
    assertFalse(server("a").hasEnded() || server("b").hasEnded(), "a voter has stopped");
    awaitStatus("c", "shows one hash, run balsactl alarm disarm");
    assertTrue(status("c").lines().noneMatch(line -> line.contains("failures_tolerated: -")));
    disarm();
    awaitFullStrength();
    assertEquals(ids, ALL.stream().map(name -> cluster(name).memberId()).toList());
  }

  @Test
  @Tag("extended")
  void twoDamagedVotersThatKeepRunningAreHealedByOneMoreMember() throws Exception {
    startWithData();
    damageTwoWhileRunning();
    awaitStatus("c", "start one more member with an empty data directory");
    String status = status("c");
    assertFalse(status.contains("--force-new-cluster"), status);
    assertFalse(status.contains("failures_tolerated: -"), status);
    write(1);

    start("d", 3);
    Eventually.until("a rebuild", () -> server("a").hasEnded() || server("b").hasEnded());
    List<String> order = server("a").hasEnded() ? List.of("a", "b") : List.of("b", "a");
    order.forEach(this::restartAfterDamage);
    awaitHealthy("a", "b", "c", "d");
  }

  @Test
  @Tag("extended")
  void aDamagedMemberIsRebuiltOnceTheOperatorResumes() throws Exception {
    startWithData();
    server("c").memberApi().membership().setPaused(true, outcome -> {});
    Eventually.until("the pause", () -> cluster("a").autopilot().paused());
    damageWhileRunning("a");
    awaitStatus("c", "run balsactl cluster resume");
    server("c").memberApi().membership().setPaused(false, outcome -> {});
    restartAfterDamage("a");
    awaitFullStrength();
  }

  @Test
  @Tag("extended")
  void aTieEndsWhenTheMissingVoterReturnsWithItsOwnData() {
    startWithData("--balsa-leader-priority=a=2", "--snapshot-catchup-entries=1000");
    long wrongId = cluster("a").memberId();
    kill("b");
    server("a").close();
    CorruptionTest.falsify(data("a"), "k1");
    start("a", 0, CHECK);
    awaitStatus("c", TIE);
    startAgain("b");
    restartAfterDamage("a");
    awaitHealthy("a", "b", "c");
    assertRebuilt("a", wrongId);
    assertEquals(firstValue("c"), firstValue("a"));
  }

  @Test
  @Tag("extended")
  void aMemberThatStaysOutReturnsOnANewDisk() throws Exception {
    startWithData();
    kill("a");
    for (int minutes = 1; minutes <= 4; minutes++) {
      long millis = System.currentTimeMillis() - TimeUnit.MINUTES.toMillis(minutes);
      Files.createFile(data("a").resolve(".rebuilt-" + millis));
    }
    DELETION.inflict(data("a").resolve("member/store/CURRENT"));
    startAgain("a");
    awaitReason("a", "its disk needs replacing");
    awaitStatus("c", "the disk of a needs replacing");
    kill("a");
    wipe("a");
    startAgain("a");
    awaitHealthy("a", "b", "c");
  }

  @Test
  @Tag("extended")
  void aClusterWithoutAnUndamagedMemberIsRestored() throws Exception {
    Path backups = directory.resolve("backups");
    startWithData("--balsa-backup-dir=" + backups, "--balsa-backup-lag=1s");
    Eventually.until("a backup", () -> has(backups, name -> name.endsWith(".db")));
    write(1);
    long index = cluster(leaderName()).status().appliedIndex();
    Eventually.until(
        "a backup of every write",
        () -> has(backups, name -> name.endsWith(".seg") && lastIndex(name) >= index));
    kill("a", "b");
    damageWhileRunning("c");
    for (String name : List.of("a", "b")) {
      DELETION.inflict(data(name).resolve("member/store/CURRENT"));
      startAgain(name);
    }
    String advice = "no undamaged member answers: if there is none, restore a backup";
    awaitReason("a", advice);
    awaitStatus("c", advice);
    kill("a", "b", "c");
    for (String name : ALL) {
      wipe(name);
    }
    flags.add("--balsa-backup-restore");
    startThree();
    awaitHealthy("a", "b", "c");
  }

  private static boolean has(Path backups, Predicate<String> file) {
    String[] names = backups.toFile().list();
    return names != null && Stream.of(names).anyMatch(file);
  }

  private static long lastIndex(String segment) {
    return Long.parseLong(segment.replaceAll(".*-|\\.seg", ""));
  }

  private void startOneVoter() {
    flags.addAll(List.of(joinList(0), "--balsa-voters=1", "--snapshot-count=20"));
    start("a", 0);
    for (; writes < 30; writes++) {
      try (BalsaClient client = BalsaClient.connect(server("a").endpoint())) {
        client.kv().put("k" + writes, "v".repeat(100) + writes).await();
      }
    }
  }

  @Test
  @Tag("extended")
  void aDamagedOnlyVoterIsReplacedByItsObserver() throws Exception {
    startOneVoter();
    start("b", 1);
    server("b");
    damageWhileRunning("a");
    flags.add(joinList(0, 1));
    restartAfterDamage("a");
    awaitHealthy("a", "b");
  }

  @ParameterizedTest(name = "{0}, encrypted: {1}")
  @CsvSource({".*[.]sst, false", ".*/MANIFEST-.*, false", ".*[.]sst, true"})
  @Tag("extended")
  void anOnlyVoterThatHasLostAnOpenFilePassesItsDataToOneMoreMember(String lost, boolean encrypted)
      throws Exception {
    if (encrypted) {
      Path key = Files.writeString(directory.resolve("key"), "ab".repeat(32));
      flags.add("--balsa-encryption-key-file=" + key);
    }
    flags.add("--snapshot-catchup-entries=5");
    startOneVoter();
    largestFinishedTable("a");
    Files.delete(files("a", lost).get(0));
    assertInstanceOf(DataDamagedException.class, verify("a"));
    awaitStatus("a", "start one more member");

    start("b", 1);
    server("b");

    flags.add(joinList(0, 1));
    restartAfterDamage("a");
    awaitHealthy("a", "b");
  }

  @Test
  @Tag("extended")
  void anOnlyVoterThatCannotStartIsRecoveredFromItsObserver() throws Exception {
    startOneVoter();
    flags.add(joinList(0, 1));
    start("b", 1);
    Eventually.until(
        "every write", () -> server("b").memberApi().reads().view().keyCount() == writes);
    kill("a");
    DELETION.inflict(data("a").resolve("member/store/CURRENT"));
    startAgain("a");
    String advice = "the best survivor is b: start it once with --force-new-cluster";
    awaitReason("a", advice);
    awaitStatus("b", advice);
    assertFalse(status("b").contains("restore a backup"));
    kill("b");
    start("b", 1, "--force-new-cluster");
    awaitHealthy("a", "b");
  }
}
