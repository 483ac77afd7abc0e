package dev.balsa.server.storage.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.storage.backup.BackupAgent;
import dev.balsa.server.storage.backup.BackupConfig;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The archived log stays complete through failures of the members that write it. */
class ArchiveAgentTest extends ArchivingMembers {

  @Test
  void theArchiveStaysWithinItsLagUnderMemberFailures() throws Exception {
    for (int seed = 1; seed <= 8; seed++) {
      live(seed);
    }
  }

  private void live(int seed) throws IOException {
    String name = "seed " + seed;
    committed.clear();
    committedNanos.clear();
    for (String file : shared.exists(BACKUPS) ? shared.list(BACKUPS) : List.<String>of()) {
      shared.delete(BACKUPS.resolve(file));
    }
    SplittableRandom random = new SplittableRandom(seed);
    commit(random, 1, SECOND);
    commit(random, 1, SECOND);
    committed.add(new Entry(1, committed.size() + 1L, EntryType.NORMAL, new byte[] {1, 2, 3}));
    committedNanos.add(SECOND);
    List<Machine> machines = List.of(new Machine(1, seed), new Machine(2, seed + 1_000L));
    long term = 1;
    long troubleUntil = 0;
    for (int step = 0; step < 3_000; step++) {
      long now = SECOND + step * SECOND / 10;
      if (random.nextInt(300) == 0) {
        term++;
        boolean first = random.nextBoolean();
        machines.get(0).leader = first;
        machines.get(1).leader = !first;
      }
      if (random.nextInt(4) == 0) {
        commit(random, term, now);
      }
      if (random.nextInt(900) == 0) {
        troubleUntil = now + random.nextLong(60 * SECOND);
      }
      unreachable = now < troubleUntil;
      for (Machine machine : machines) {
        machine.environment.advance(SECOND / 10);
        if (random.nextInt(400) == 0) {
          machine.restart(random.nextBoolean());
        }
        machine.follow();
        if (random.nextInt(500) == 0) {
          machine.cutLog();
        }
        machine.takeBackup();
        machine.agent.doWork(machine.environment.clock().nanoTime());
      }
      if (step % 500 == 499 && now - troubleUntil > 2 * LAG_NANOS) {
        long last = lastOfCheckedWays(name);
        if (last < committed.size()) {
          long age = now - committedNanos.get((int) last);
          assertTrue(age <= LAG_NANOS, name + ": missing since " + age / 1e9 + " s");
        }
      }
    }
    unreachable = false;
    for (Machine machine : machines) {
      machine.agent.onClose();
      machine.wal.close();
    }
  }

  private void commitOne() {
    long index = committed.size() + 1L;
    committed.add(new Entry(1, index, EntryType.NORMAL, ("entry " + index).getBytes(UTF_8)));
  }

  @Test
  void theLagGrowsWhileTheAgentIsBlocked() throws IOException {
    commitOne();
    Machine machine = new Machine(1, 1);
    machine.follow();
    machine.agent.doWork(machine.environment.clock().nanoTime());
    machine.environment.advance(60 * SECOND);
    assertEquals(
        0,
        machine.metrics.registry().getSampleValue("balsa_archive_lag_seconds"),
        "everything is archived");

    commitOne();
    machine.follow();
    machine.environment.advance(60 * SECOND);
    assertTrue(machine.metrics.registry().getSampleValue("balsa_archive_lag_seconds") >= 60);
    machine.agent.onFailure(new IllegalStateException("planted"));
    assertEquals(1, machine.metrics.archive.failing.get());
  }

  @Test
  void membersThatLiveForOneBackupEachDoNotFillTheDirectory() throws IOException {
    long day = 86_400 * SECOND;
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      for (int id = 1; id <= 20; id++) {
        commitOne();
        store.beginBatch();
        store.apply(Op.Put.of(new byte[1], new byte[1]));
        store.putAux(Space.MEMBERS_REMOVED, Long.toHexString(id - 1).getBytes(UTF_8), new byte[1]);
        store.commitBatch(committed.size(), 1);
        Machine machine = new Machine(id, id);
        machine.environment.advance(id * day);
        machine.follow();
        BackupAgent backups =
            new BackupAgent(
                new BackupConfig(BACKUPS, day, 3, "3.7.0", Recipients.NONE, BackupMount.NONE),
                machine.environment,
                machine.metrics.backup,
                id,
                () -> CompletableFuture.completedFuture(null),
                store::snapshot,
                () -> store.view().revision(),
                machine.coordination);
        for (int second = 0; second < 60; second++) {
          machine.environment.advance(SECOND);
          machine.agent.doWork(machine.environment.clock().nanoTime());
          backups.doWork(machine.environment.clock().nanoTime());
          machine.finishHousekeeping();
        }
        machine.agent.onClose();
        machine.wal.close();
      }
    }
    ArchiveDirectory directory = new ArchiveDirectory(shared, BACKUPS);
    assertEquals(
        List.of(17L, 18L, 19L, 20L),
        directory.backups().stream().map(BackupName::memberId).sorted().toList());
    assertTrue(directory.segments().size() < 10, directory.segments().toString());
    assertEquals(committed.size(), lastOfCheckedWays("short-lived members"));
  }

  @Test
  void aFollowerArchivesIfThereIsOne() throws IOException {
    SplittableRandom random = new SplittableRandom(7);
    commit(random, 1, SECOND);
    committed.add(new Entry(1, committed.size() + 1L, EntryType.NORMAL, new byte[] {1, 2, 3}));
    List<Machine> machines = List.of(new Machine(1, 1), new Machine(2, 2));
    machines.get(0).leader = true;
    for (int step = 0; step < 2_000; step++) {
      commit(random, 1, 0);
      for (Machine machine : machines) {
        machine.environment.advance(SECOND / 10);
        machine.follow();
        machine.takeBackup();
        machine.agent.doWork(machine.environment.clock().nanoTime());
      }
    }
    ArchiveDirectory directory = new ArchiveDirectory(shared, BACKUPS);
    List<LogSegmentName> pieces = directory.segments();
    assertFalse(pieces.isEmpty());
    for (LogSegmentName segment : pieces) {
      assertEquals(2, directory.headers(segment).get(0).origin().memberId(), segment.text());
    }
  }

  @Test
  void aBackupKeepsItsLogIfAnotherMemberArchivesTheSameEntriesAtOnce() throws IOException {
    commitOne();
    Machine first = new Machine(1, 1);
    Machine slow = new Machine(2, 2);
    poll(first, 0);
    poll(slow, 0);
    first.takeBackup();
    commitOne();
    poll(slow, SECOND);
    beforeNextSegment = () -> poll(first, SECOND);
    poll(slow, LAG_NANOS);
    assertEquals(committed.size(), lastOfCheckedWays("two writers"));

    commitOne();
    poll(slow, 3_600 * SECOND);
    poll(slow, LAG_NANOS);
    assertFalse(slow.coordination.wantsBackup(), "it has seen that the archive has a backup");
  }

  @Test
  void backupsOfAnIdleClusterInTheSameSecondAllKeepTheirLog() throws IOException {
    commitOne();
    List<Machine> machines = List.of(new Machine(1, 1), new Machine(2, 2));
    for (Machine machine : machines) {
      poll(machine, 0);
      machine.coordination.wantBackup();
      machine.takeBackup();
      poll(machine, SECOND);
    }
    commitOne();
    work(machines.get(0), 300);
    assertEquals(
        List.of(2L, 2L),
        Archive.of(new ArchiveDirectory(shared, BACKUPS)).restorePaths().stream()
            .map(Archive.RestorePath::lastIndex)
            .toList());
  }

  private static void poll(Machine machine, long afterNanos) throws IOException {
    machine.environment.advance(afterNanos);
    machine.follow();
    machine.agent.doWork(machine.environment.clock().nanoTime());
  }

  @Test
  void theArchiveContinuesTheOnlyBackupAfterHoursWithoutWrites() throws IOException {
    SplittableRandom random = new SplittableRandom(7);
    committed.add(new Entry(1, 1, EntryType.NORMAL, new byte[] {1, 2, 3}));
    Machine machine = new Machine(1, 1);
    work(machine, 300);
    machine.environment.advance(6 * 3_600 * SECOND);
    for (String first : shared.list(BACKUPS)) {
      if (BackupName.parse(first).isPresent()) {
        shared.delete(BACKUPS.resolve(first));
      }
    }
    machine.coordination.wantBackup();
    machine.takeBackup();
    removeUnneeded(machine);
    work(machine, 300);
    for (int i = 0; i < 10; i++) {
      commit(random, 1, 0);
    }
    work(machine, 300);
    assertEquals(committed.size(), lastOfCheckedWays("after a quiet time"));
  }

  @Test
  void pausesWhileTheDriveIsMissingAndResumesTheSameArchive() throws IOException {
    SplittableRandom random = new SplittableRandom(7);
    committed.add(new Entry(1, 1, EntryType.NORMAL, new byte[] {1, 2, 3}));
    Machine machine = new Machine(1, 1);
    work(machine, 300);
    List<String> before = shared.list(BACKUPS);
    unmounted = true;
    for (int i = 0; i < 5; i++) {
      commit(random, 1, 0);
    }
    work(machine, 300);
    machine.restart(false);
    work(machine, 300);
    assertEquals(before, shared.list(BACKUPS));
    unmounted = false;
    work(machine, 300);
    assertEquals(committed.size(), lastOfCheckedWays("mounted again"));
    long lines =
        new ArchiveDirectory(shared, BACKUPS)
            .segments().stream().map(LogSegmentName::line).distinct().count();
    assertEquals(1, lines);
  }

  /** No backup could satisfy that wish, so one would follow the other and displace older ones. */
  @Test
  void anArchiveThatEndsAtAGapAsksForNoBackupUntilTheNextOneHasBegun() throws IOException {
    Machine machine = new Machine(1, 1);
    machine.environment.advance(3_600 * SECOND);
    machine.agent.doWork(machine.environment.clock().nanoTime());
    assertTrue(machine.coordination.wantsBackup());
    for (int i = 0; i < 5_000; i++) {
      commitOne();
    }
    machine.follow();
    machine.cutLog();
    for (int step = 0; machine.coordination.id() != 0; step++) {
      assertTrue(step < 300, "the gap is found");
      machine.environment.advance(3 * SECOND);
      machine.agent.doWork(machine.environment.clock().nanoTime());
    }
    assertFalse(machine.coordination.wantsBackup());
  }

  /** Acts as the agent that removes old backups. */
  private void removeUnneeded(Machine machine) throws IOException {
    Archive archive = Archive.of(new ArchiveDirectory(shared, BACKUPS));
    Instant now = Instant.ofEpochMilli(machine.environment.clock().wallMillis());
    ArchivedCluster cluster = archive.clusters(now).get(0);
    List<LogSegmentName> unneeded =
        archive.unneeded(cluster, Set.of(), machine.coordination.id(), machine.index());
    assertFalse(unneeded.isEmpty());
    machine.coordination.unneeded(unneeded);
  }

  private static void work(Machine machine, int steps) throws IOException {
    for (int step = 0; step < steps; step++) {
      machine.environment.advance(SECOND / 10);
      machine.follow();
      machine.takeBackup();
      machine.agent.doWork(machine.environment.clock().nanoTime());
      machine.finishHousekeeping();
    }
  }
}
