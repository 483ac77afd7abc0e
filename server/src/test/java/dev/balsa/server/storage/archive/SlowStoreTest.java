package dev.balsa.server.storage.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseCheckpoint;
import dev.balsa.api.LeaseCheckpointRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.server.state.command.InternalRaftRequest;
import dev.balsa.server.storage.archive.Archive.RestorePath;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The archive in a store whose requests take time, cost money, and fail for single files. */
class SlowStoreTest extends ArchivingMembers {

  private static final long REQUEST_NANOS = SECOND / 5;
  private static final long HOUR = 3_600 * SECOND;

  private final List<String> requests = new ArrayList<>();
  private final Set<String> cold = new HashSet<>();
  private final Set<String> locked = new HashSet<>();
  private final ArchiveDirectory directory =
      new ArchiveDirectory(observed(new DirectoryStore(shared, BACKUPS)), Identities.NONE);
  private Runnable beforeRead = () -> {};
  private Machine member;

  @Override
  BackupStore observed(BackupStore store) {
    return StandIn.of(
        BackupStore.class,
        store,
        (method, arguments) -> {
          String name = arguments == null ? "" : arguments[0].toString();
          requests.add(method + " " + name);
          if (method.equals("open") && cold.contains(name)) {
            throw new UnreadableFileException(name + " is in cold storage", null);
          } else if (method.equals("delete") && locked.contains(name)) {
            throw new IOException(name + " is locked");
          } else if (method.equals("open")) {
            Runnable action = beforeRead;
            beforeRead = () -> {};
            action.run();
            beforeRead = action;
          }
          return null;
        });
  }

  @BeforeEach
  void start() throws IOException {
    member = new Machine(1, 1);
    put();
    poll(0);
    backUp();
  }

  private void append(byte[] data) {
    committed.add(new Entry(1, committed.size() + 1L, EntryType.NORMAL, data));
  }

  private void put() {
    PutRequest.Builder put = PutRequest.newBuilder().setLease(committed.size());
    append(InternalRaftRequest.newBuilder().setPut(put).build().toByteArray());
  }

  private void checkpoint(LeaseCheckpointRequest.Builder request) {
    append(InternalRaftRequest.newBuilder().setLeaseCheckpoint(request).build().toByteArray());
  }

  private long now() {
    return member.environment.clock().nanoTime();
  }

  private void poll(long afterNanos) throws IOException {
    member.environment.advance(afterNanos);
    member.follow();
    member.agent.doWork(now());
  }

  private void backUp() throws IOException {
    member.coordination.wantBackup();
    member.takeBackup();
    poll(LAG_NANOS);
  }

  private void archive(int segments) throws IOException {
    for (int i = 0; i < segments; i++) {
      put();
      poll(SECOND);
      poll(LAG_NANOS);
    }
  }

  private void nextHour() throws IOException {
    poll(HOUR);
    archive(1);
  }

  private String segment(int position) throws IOException {
    return directory.segments().get(position).text();
  }

  private void assertComplete() throws IOException {
    assertEquals(committed.size(), lastOfCheckedWays("the archive"));
  }

  @Test
  void noWriteWaitsLongerThanTheLagWhileAnHourIsMerged() throws IOException {
    archive(60);
    poll(HOUR);
    for (long end = now() + 60 * SECOND; now() < end; ) {
      put();
      requests.clear();
      poll(REQUEST_NANOS);
      member.environment.advance(requests.size() * REQUEST_NANOS);
      put();
      member.follow();
      double lag = member.metrics.registry().getSampleValue("balsa_archive_lag_seconds");
      assertTrue(lag < 10, lag + " s");
      member.housekeeper.doWork(now()); // on a thread of its own
    }
    assertEquals(61, directory.segments().get(0).lastIndex(), "the hour is in one file");
    archive(1);
    assertComplete();
  }

  @Test
  void aStopAtAnyStepOfAMergeLosesNothingAndLeavesNothingBehind() throws IOException {
    for (int steps = 1; steps <= 12; steps++) {
      archive(2);
      nextHour();
      for (int step = 0; step < steps; step++) {
        member.housekeeper.doWork(now());
      }
      member.restart(false);
      assertComplete();
      archive(1);
      member.finishHousekeeping();
      assertEquals(
          steps + 4,
          shared.list(BACKUPS).size(),
          "the hours, two segments, a backup and its claim");
    }
    assertComplete();
  }

  @Test
  void filesThatCannotBeReadOrDeletedAreReportedAndHoldUpNothing() throws IOException {
    archive(10);
    locked.add(segment(2));
    cold.add(segment(6));
    nextHour();
    member.finishHousekeeping();
    assertEquals(0, member.metrics.archive.failed.get());
    assertEquals(1, member.metrics.backup.failing.get());
    assertTrue(member.metrics.backup.onlyCleanupFails());
    assertEquals(5, directory.segments().size(), "these two, two merged ones and the newest");
    assertComplete();

    locked.clear();
    cold.clear();
    poll(600 * SECOND);
    member.finishHousekeeping();
    assertEquals(0, member.metrics.backup.failing.get());
    assertEquals(4, directory.segments().size());
  }

  @Test
  void aMemberArchivesAgainIfAllEarlierSegmentsAreCold() throws IOException {
    cold.addAll(shared.list(BACKUPS));
    member.restart(true);
    archive(1);
    backUp();
    assertComplete();
  }

  @Test
  void aColdSegmentEndsOnlyThePathsThatNeedItAndExpiresLikeAnyOther() throws IOException {
    archive(3);
    backUp();
    archive(3);
    cold.add(segment(3));
    Archive archive = Archive.of(directory);
    assertEquals(segment(3) + " is in cold storage", archive.restorePaths().get(0).obstacle());
    RestorePath newest = archive.restorePaths().get(1);
    assertEquals("", newest.obstacle());
    assertEquals(committed.size(), newest.lastIndex());
    assertEquals(Set.copyOf(directory.segments().subList(0, 5)), unneeded(archive, newest));
  }

  @Test
  void aBackupWhoseMentionIsColdKeepsItsLogAndIsNotTakenForTheNewestState() throws IOException {
    archive(3);
    cold.add(segment(1));
    Archive archive = Archive.of(directory);
    RestorePath path = archive.restorePaths().get(0);
    assertEquals(segment(1) + " is in cold storage", path.obstacle());
    assertEquals(Set.of(), unneeded(archive, path));
  }

  private Set<LogSegmentName> unneeded(Archive archive, RestorePath kept) throws IOException {
    ArchivedCluster cluster = archive.clusters(Instant.EPOCH.plusNanos(now())).get(0);
    return Set.copyOf(
        archive.unneeded(
            cluster, Set.of(kept.backup().text()), member.coordination.id(), member.index()));
  }

  @Test
  void aScanSucceedsWhileAMergeDeletesTheFilesAheadOfIt() throws IOException {
    archive(20);
    nextHour();
    for (int step = 0; step < 24; step++) {
      member.housekeeper.doWork(now());
    }
    beforeRead = () -> member.housekeeper.doWork(now());
    RestorePath path = Archive.of(directory).restorePaths().get(0);
    assertEquals(committed.size(), path.lastIndex());
    assertEquals(2, path.segments().size());
  }

  @Test
  void anOutlineReadsOneSegmentForEachBackupAndTheLastOne() throws IOException {
    for (int hour = 0; hour < 5; hour++) {
      archive(3);
      nextHour();
    }
    member.finishHousekeeping();
    backUp();
    archive(20);
    requests.clear();
    assertEquals(
        committed.size(),
        Archive.outline(directory, Instant.MAX).restorePaths().get(1).lastIndex());
    assertEquals(3, requests.stream().filter(each -> each.startsWith("open")).count());
  }

  @Test
  void anOutlineAgreesWithACompleteScan() throws IOException {
    long seed = Long.getLong("fuzz.seed", 1);
    System.out.println("outline: -Dfuzz.seed=" + seed);
    SplittableRandom random = new SplittableRandom(seed);
    for (int round = 0; round < 30; round++) {
      archive(random.nextInt(4));
      switch (random.nextInt(8)) {
        case 0 -> backUp();
        case 1, 2 -> nextHour();
        case 3 ->
            shared.delete(BACKUPS.resolve(segment(random.nextInt(directory.segments().size()))));
        default -> IntStream.range(0, 6).forEach(step -> member.housekeeper.doWork(now()));
      }
      archive(1);
      List<LogSegmentName> all = directory.segments();
      Instant moment =
          all.get(random.nextInt(all.size())).at().plusSeconds(random.nextInt(-70, 70));
      assertEquals(
          summary(Archive.of(directory), moment),
          summary(Archive.outline(directory, moment), moment));
    }
  }

  private static List<List<Object>> summary(Archive archive, Instant moment) throws IOException {
    return archive.restorePaths().stream()
        .map(
            path ->
                List.<Object>of(
                    path.firstIndex(),
                    path.lastIndex(),
                    path.lastMillis(),
                    path.obstacle(),
                    path.indexAt(moment.toEpochMilli()),
                    path.indexAt(moment.minusSeconds(60).toEpochMilli())))
        .toList();
  }

  @Test
  void theClockOfLeasesAloneCostsOneFileInTenMinutes() throws IOException {
    requests.clear();
    for (int second = 0; second < 900; second += 3) {
      checkpoint(LeaseCheckpointRequest.newBuilder());
      poll(3 * SECOND);
      assertTrue(member.metrics.registry().getSampleValue("balsa_archive_lag_seconds") < 10);
    }
    assertEquals(1, requests.stream().filter(each -> each.startsWith("create")).count());
    assertTrue(requests.size() < 5, requests.toString());
    archive(1);
    assertComplete();
  }

  @Test
  void tokensAndQueriesInTheLogCostOneFileInTenMinutes() throws IOException {
    requests.clear();
    for (int second = 0; second < 900; second += 3) {
      InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
      switch (second / 3 % 4) {
        case 0 -> request.getAuthenticateBuilder(); // the use of tokens
        case 1 -> request.getAuthenticateBuilder().setName("probe");
        case 2 -> request.getAlarmBuilder(); // the list, for which health checks ask
        default -> request.getAuthStatusBuilder();
      }
      append(request.build().toByteArray());
      poll(3 * SECOND);
    }
    assertEquals(1, requests.stream().filter(each -> each.startsWith("create")).count());
    archive(1);
    assertComplete();
  }

  @Test
  void aCheckpointThatChangesARestoredLeaseDoesNotWait() throws IOException {
    checkpoint(
        LeaseCheckpointRequest.newBuilder().addCheckpoints(LeaseCheckpoint.newBuilder().setID(1)));
    poll(SECOND);
    poll(LAG_NANOS);
    assertComplete();
  }
}
