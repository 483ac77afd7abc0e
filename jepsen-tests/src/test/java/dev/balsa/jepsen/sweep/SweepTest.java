package dev.balsa.jepsen.sweep;

import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.jepsen.sweep.Sweep.Outcome;
import dev.balsa.programs.Depth;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Runs cases of {@code bin/sweep}: a sample, one for each kind of fault that it has found, or all.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Needs(Program.GCC)
class SweepTest {

  private static final long SEED = Long.getLong("sweep.seed", 1);
  private static final int SAMPLE = Integer.getInteger("sweep.sample", 5);
  private static final int SHORT_SAMPLE = 400;
  private static final int ATTEMPTS = 5;
  private static final int MAX_MATCHES = 2;

  private Sweep sweep;

  private final Map<String, List<SweepCase>> listed = new HashMap<>();

  @BeforeAll
  void start() throws IOException, InterruptedException {
    assumeTrue(FileHook.isAvailable(), "needs Linux and the JDK's C headers");
    sweep = new Sweep(1);
  }

  @AfterAll
  void stop() {
    if (sweep != null) {
      sweep.close();
    }
  }

  @Test
  @Tag("extended")
  void aMemberKeepsItsPromisesWhenAFileOperationFails() throws Exception {
    System.out.println("sweep test: -Dsweep.seed=" + SEED + " -Dsweep.sample=" + SAMPLE);
    List<SweepCase> onFiles =
        casesOf(Scenario.WRITES, Variant.STANDALONE).stream()
            .filter(each -> !each.point().isAllocation())
            .toList();
    assertTrue(passes(sweep, Sweep.sample(onFiles, SAMPLE, SEED)) > 0, "no point was reached");
  }

  @Test
  @Tag("extended")
  void aFailedLogReleasesAllItsFiles() throws Exception {
    check(
        Scenario.WRITES,
        Variant.STANDALONE,
        "EIO-once sync .*Wal.cut",
        "EIO-once delete .*wal/N-N.wal");
  }

  @Test
  void aStoreThatCannotBeLookedUpIsNotReplaced() throws Exception {
    check(
        Scenario.RESTART_AFTER_CRASH,
        Variant.STANDALONE,
        "EACCES-once stat \\S+/store/CURRENT .*>RocksBackend.open");
  }

  @Test
  void aStopOnAFullDiskLeavesALogThatOpens() throws Exception {
    check(Scenario.SHUTDOWN, Variant.STANDALONE, "ENOSPC-lasting sync .*WalAgent.close>Wal.sync");
  }

  @Test
  @Tag("extended")
  void aFailedFlushNamesTheStore() throws Exception {
    check(Scenario.WRITES, Variant.STANDALONE, "ENOSPC-once sync \\S+/store rocksdb");
  }

  @Test
  @Tag("extended")
  void aFailedStartNamesTheFileAndTheCause() throws Exception {
    check(
        Scenario.FIRST_START,
        Variant.STANDALONE_ENCRYPTED,
        "EIO-once read ./key",
        "ENOSPC-once create .*cluster-format",
        "ENOSPC-once create .*history-N",
        "EIO-once stat .*balsa.jvm.lock .*DirectoryLock.open");
    check(
        Scenario.RESTART_AFTER_CRASH,
        Variant.STANDALONE,
        "EIO-once stat \\S+/store .*>RocksBackend.open",
        "EIO-once stat \\S+/IDENTITY ",
        "EACCES-once .*>DirectoryIdentity.of",
        "EACCES-once open .*>DataDirectories.check",
        "OOM-once new PortSockets.lambda.listening");
  }

  @Test
  @Tag("extended")
  void aStartOnAFullHeapReleasesTheDirectory() throws Exception {
    check(
        Scenario.RESTART_AFTER_CRASH,
        Variant.STANDALONE,
        "OOM-lasting new ServerComponents.start ");
    check(
        Scenario.RESTART_AFTER_CRASH,
        Variant.STANDALONE_ENCRYPTED,
        "OOM-lasting new DataEncryption\\.");
    // The list lacks this case, because the thread has passed the same allocation before.
    String afterStart =
        "restart-after-crash embedded OOM-lasting new MemberIds.clusterId balsa-start-m"
            + " EmbeddedLifecycle.startOnRequest>Lifecycle.start>DirectoryCheck.afterStart";
    assertEquals(1, passes(sweep, List.of(SweepCase.parse(afterStart).orElseThrow())));
    check(Scenario.RECEIVE_SNAPSHOT, Variant.STANDALONE, "OOM-lasting new PeerEventLoops.start");
  }

  @Test
  @Tag("extended")
  void aFailedRestoreClosesTheBackup() throws Exception {
    check(Scenario.RESTORE, Variant.STANDALONE, "EIO-once size .*>BackupFile.<init>");
  }

  @Test
  @Tag("extended")
  void aStopOnAFullHeapReleasesEverything() throws Exception {
    check(
        Scenario.SHUTDOWN,
        Variant.STANDALONE,
        "OOM-once new ServerComponents.closeSteps",
        "OOM-once new Member.close",
        "OOM-lasting new NodeThreads.onClose");
  }

  @Test
  @Tag("extended")
  void aServerThatFailsOnAFullHeapEndsItsCalls() throws Exception {
    check(Scenario.WRITES, Variant.STANDALONE, "OOM-lasting .*CheckpointFlow.applied");
  }

  @Test
  @Tag("extended")
  void anEmbeddedMemberStartsAgainAfterAFullHeap() throws Exception {
    check(Scenario.WRITES, Variant.EMBEDDED, "OOM-lasting .*CheckpointFlow.applied");
  }

  @Test
  @Tag("extended")
  void aStartEndsIfItsTaskRunsOutOfMemory() throws Exception {
    check(
        Scenario.RESTORE,
        Variant.EMBEDDED,
        "OOM-lasting new DirectoryCheck.beforeStart",
        "OOM-once new JoinContext.moves .*BackupSearch");
  }

  @Test
  @Tag("extended")
  void anEmbeddedMemberClosesDespiteAFullHeap() throws Exception {
    check(Scenario.SHUTDOWN, Variant.EMBEDDED, "OOM-lasting new EmbeddedLifecycle.stop");
  }

  @Test
  @Tag("extended")
  void aMemberThatCannotReadIsNotReady() throws Exception {
    check(
        Scenario.READS,
        Variant.STANDALONE,
        "EIO-sector read .*getVersions",
        "EIO-sector read .*N-N.wal");
    check(Scenario.RECEIVE_SNAPSHOT, Variant.STANDALONE, "EACCES-lasting open \\S+/removed-store ");
  }

  @Test
  @Tag("extended")
  void aCallEndsIfItsTaskRunsOutOfMemory() throws Exception {
    check(
        Scenario.READS,
        Variant.STANDALONE,
        "OOM-once .*PortSockets.add",
        "OOM-once .*Verifier.Pass.step",
        "OOM-once .* balsa-starter",
        "OOM-once .*ReadPath.lambda.read",
        "OOM-once new WireMessage.of .*Verifier",
        "OOM-once new FrameAllocator.allocate",
        "OOM-once new PortSniffer.becomeGrpc");
    check(Scenario.BACKUP, Variant.STANDALONE, "OOM-once .*FastStreamCall.*FastResponseWriter.end");
  }

  @Test
  @Tag("extended")
  void aJoiningMemberServesAlthoughTheNoticeOfItsReadinessRunsOutOfMemory() throws Exception {
    check(Scenario.RECEIVE_SNAPSHOT, Variant.STANDALONE, "OOM-once new Joiner.lambda.run");
  }

  @Test
  @Tag("extended")
  void aRecoveryIsCompletedAlthoughTheNoticeOfReadinessRunsOutOfMemory() throws Exception {
    // The list of points has only the first allocation of this task.
    Point notice =
        new Point(
            Failure.ALLOCATION,
            "Joiner.noteReady",
            "balsa-member",
            "NodeThreads.doWork>ApplyAgent.doWork>BatchResults.deliver");
    List<SweepCase> cases =
        Failure.of(Failure.ALLOCATION).stream()
            .map(failure -> new SweepCase(Scenario.RECOVERY, Variant.STANDALONE, failure, notice))
            .toList();
    assertTrue(passes(sweep, cases) > 0, "the point was not reached");
  }

  @Test
  @Tag("extended")
  void aRecoveryIsCompletedAlthoughItsRecordCannotBeWrittenAtFirst() throws Exception {
    check(Scenario.RECOVERY, Variant.STANDALONE, "-once \\w+ \\S+/join.new .*finishRecovery");
  }

  @Test
  @Tag("extended")
  void aWatchEndsIfItsTaskRunsOutOfMemory() throws Exception {
    check(Scenario.WATCH_AND_LEASE, Variant.STANDALONE, "OOM-once new PreviousValueRead.complete");
  }

  @Test
  @Tag("extended")
  void aSnapshotThatCannotBeInstalledIsClosed() throws Exception {
    check(
        Scenario.RECEIVE_SNAPSHOT,
        Variant.STANDALONE,
        "OOM-once .*KvStateMachine.install>Provenance.install");
    check(
        Scenario.RECEIVE_SNAPSHOT,
        Variant.STANDALONE_ENCRYPTED,
        "EIO-lasting write \\S+/incoming-N/key-index ");
  }

  @Test
  @Tag("extended")
  void aSnapshotIsReceivedAfterAnotherHasRunOutOfMemory() throws Exception {
    check(Scenario.RECEIVE_SNAPSHOT, Variant.STANDALONE, "OOM-once .*LocalHost.receiveSnapshot");
  }

  @Test
  @Tag("extended")
  void aSocketWhoseHandlersRunOutOfMemoryIsClosed() throws Exception {
    check(Scenario.REBUILD, Variant.STANDALONE, "OOM-lasting .*ConnectGate.observer");
  }

  @Test
  @Tag("extended")
  void aConnectionWhoseFirstFlushRunsOutOfMemoryNamesTheCause() throws Exception {
    check(
        Scenario.READS, Variant.EMBEDDED, "OOM-once new FrameGatherer.passOn .*PortSniffer.decode");
  }

  @Test
  @Tag("extended")
  void aSnapshotThatCannotBeCreatedNamesTheFile() throws Exception {
    check(
        Scenario.SEND_SNAPSHOT,
        Variant.STANDALONE_ENCRYPTED,
        "EIO-once read .*>SnapshotRecordStream");
  }

  @Test
  @Tag("extended")
  void aSenderThatHasFoundDamageStartsAgain() throws Exception {
    check(
        Scenario.SEND_SNAPSHOT,
        Variant.STANDALONE,
        "EIO-once open \\S+/MANIFEST-N .*>RocksBackend.checkpoint");
  }

  @Test
  @Tag("extended")
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void aMemberKeepsItsPromisesWhateverFails() throws Exception {
    try (Sweep all = new Sweep(2 * Runtime.getRuntime().availableProcessors())) {
      List<SweepCase> cases = all.cases(List.of(Scenario.values()), List.of(Variant.values()));
      if (Depth.isShort()) {
        cases = sampleOfEveryKind(cases, SHORT_SAMPLE, Depth.seed(SEED));
      }
      int reached = cases.size() - missed(all, missed(all, cases)).size(); // timing varies
      assertTrue(reached > 0.9 * cases.size(), reached + " of " + cases.size() + " were reached");
    }
  }

  @Test
  @Tag("extended")
  void theSmallestSampleStillFailsEveryCallInEveryWay() throws Exception {
    List<SweepCase> cases = casesOf(Scenario.WRITES, Variant.STANDALONE);
    List<SweepCase> sample = sampleOfEveryKind(cases, 0, 1);
    assertEquals(byKind(cases).keySet(), byKind(sample).keySet());
    assertTrue(sample.size() <= byKind(cases).size(), sample::toString);
    assertEquals(sample, sampleOfEveryKind(cases, 0, 1));
    assertNotEquals(sample, sampleOfEveryKind(cases, 0, 2));
  }

  /** Draws {@code count} cases, and one more for each kind that is not among them. */
  private static List<SweepCase> sampleOfEveryKind(List<SweepCase> cases, int count, long seed) {
    Set<SweepCase> chosen = new HashSet<>(Sweep.sample(cases, count, seed));
    // With the same seed, this picks a case that is chosen already if the kind has one.
    byKind(cases).values().forEach(kind -> chosen.addAll(Sweep.sample(kind, 1, seed)));
    System.out.println(chosen.size() + " of " + cases.size() + " cases");
    return cases.stream().filter(chosen::contains).toList();
  }

  /** Groups the cases twice: by scenario and variant, and by call and failure. */
  private static Map<String, List<SweepCase>> byKind(List<SweepCase> cases) {
    Map<String, List<SweepCase>> kinds = new HashMap<>();
    kinds.putAll(
        cases.stream().collect(groupingBy(each -> each.scenario() + " " + each.variant())));
    kinds.putAll(
        cases.stream().collect(groupingBy(each -> each.point().call() + " " + each.failure())));
    return kinds;
  }

  /** Lists the cases anew. Those of background work vary from run to run. */
  private List<SweepCase> list(Scenario scenario, Variant variant) throws Exception {
    List<SweepCase> cases = sweep.cases(List.of(scenario), List.of(variant));
    listed.put(scenario + " " + variant, cases);
    return cases;
  }

  private List<SweepCase> casesOf(Scenario scenario, Variant variant) throws Exception {
    List<SweepCase> known = listed.get(scenario + " " + variant);
    return known != null ? known : list(scenario, variant);
  }

  /** Runs cases for each expression; again if they miss their point, never after a finding. */
  private void check(Scenario scenario, Variant variant, String... expressions) throws Exception {
    for (String expression : expressions) {
      Pattern pattern = Pattern.compile(expression);
      boolean reached = false;
      for (int attempt = 0; attempt < ATTEMPTS && !reached; attempt++) {
        List<SweepCase> cases = attempt == 0 ? casesOf(scenario, variant) : list(scenario, variant);
        reached =
            passes(
                    sweep,
                    cases.stream()
                        .filter(each -> pattern.matcher(each.toString()).find())
                        .limit(MAX_MATCHES)
                        .toList())
                > 0;
      }
      assertTrue(reached, "no point was reached for " + expression);
    }
  }

  /** Asserts that there is no finding, and returns how many cases have reached their point. */
  private static int passes(Sweep sweep, List<SweepCase> cases) throws Exception {
    return cases.size() - missed(sweep, cases).size();
  }

  /** Asserts that there is no finding, and returns the cases that have missed their point. */
  private static List<SweepCase> missed(Sweep sweep, List<SweepCase> cases) throws Exception {
    List<Outcome> outcomes = new ArrayList<>();
    sweep.run(cases, outcomes::add);
    assertEquals(List.of(), outcomes.stream().filter(each -> !each.findings().isEmpty()).toList());
    return outcomes.stream().filter(each -> !each.reached()).map(Outcome::which).toList();
  }
}
