package dev.balsa.server.storage.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a gap, a lineage belongs to the one before it only if a member knows that. */
class PredecessorsTest extends ArchivingMembers {

  private final SplittableRandom random = new SplittableRandom(1);

  private void commitMore(int entries) {
    for (int size = committed.size() + entries; committed.size() < size; ) {
      commit(random, 1, 0);
    }
  }

  private static void archive(Machine machine) throws IOException {
    for (int step = 0; step < 20; step++) {
      machine.environment.advance(3 * SECOND);
      machine.agent.doWork(machine.environment.clock().nanoTime());
      machine.takeBackup();
    }
  }

  private Machine archivingMachine() throws IOException {
    Machine machine = new Machine(1, 1);
    commitMore(20);
    machine.follow();
    archive(machine);
    return machine;
  }

  private void leaveGap(Machine machine) throws IOException {
    commitMore(5_000);
    machine.follow();
    machine.cutLog();
  }

  private List<Integer> lineagesOfClusters() throws IOException {
    return Archive.of(new ArchiveDirectory(shared, BACKUPS)).clusters(Instant.EPOCH).stream()
        .map(cluster -> cluster.lines().size())
        .toList();
  }

  private List<Set<Long>> membersOfClustersWith(Machine machine) throws IOException {
    return Archive.of(new ArchiveDirectory(shared, BACKUPS)).clusters(Instant.EPOCH).stream()
        .map(ArchivedCluster::memberIds)
        .filter(ids -> ids.contains(machine.id))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberContinuesItsOwnLogAcrossGaps(boolean crashes) throws IOException {
    Machine machine = archivingMachine();

    for (int gap = 0; gap < 2; gap++) {
      leaveGap(machine);
      if (crashes) {
        machine.restart(false);
      }
      archive(machine);
    }

    assertEquals(List.of(3), lineagesOfClusters());
  }

  @Test
  void aServerWithTheSameIdsDoesNotContinueALogThatItNeverFollowed() throws IOException {
    archivingMachine();
    Machine copy = new Machine(1, 2);

    leaveGap(copy);
    archive(copy);

    assertEquals(List.of(1, 1), lineagesOfClusters());
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 60})
  void aServerLeavesALineageThatItsCopyHasContinued(int ownEntries) throws IOException {
    Machine original = archivingMachine();
    int common = committed.size();
    Machine copy = new Machine(1, 2);
    commitMore(30);
    copy.follow();
    archive(copy);

    committed.subList(common, committed.size()).clear();
    commitMore(ownEntries);
    original.follow();
    archive(original);

    assertEquals(List.of(1, 1), lineagesOfClusters());
  }

  @Test
  void aMemberContinuesTheLogOfOneThatItHasReplaced() throws IOException {
    removed.add(archivingMachine().id);
    Machine replacement = new Machine(2, 2);

    leaveGap(replacement);
    archive(replacement);

    assertEquals(List.of(2), lineagesOfClusters());
  }

  @Test
  void aMemberContinuesTheLogOfOneThatIsRemovedLater() throws IOException {
    Machine old = archivingMachine();
    Machine replacement = new Machine(2, 2);
    leaveGap(replacement);
    archive(replacement);

    removed.add(old.id);
    commitMore(20);
    replacement.follow();
    archive(replacement);

    assertEquals(List.of(2), lineagesOfClusters());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRecoveredClusterNeverContinuesTheLogOfItsLostMembers(boolean followed) throws IOException {
    Machine lost = archivingMachine();
    Machine survivor = new Machine(2, 2);
    survivor.follow();
    if (followed) {
      archive(survivor);
    }
    int common = committed.size();
    commitMore(5);
    lost.follow();
    archive(lost);
    committed.subList(common, committed.size()).clear();
    removed.add(lost.id);
    commitMore(200);
    survivor.follow();
    survivor.restart(false);
    archive(survivor);

    leaveGap(survivor);
    survivor.restart(false);
    archive(survivor);
    assertEquals(List.of(Set.of(lost.id)), membersOfClustersWith(lost));

    Machine newcomer = new Machine(3, 3);
    leaveGap(newcomer);
    archive(newcomer);
    assertEquals(List.of(Set.of(lost.id)), membersOfClustersWith(lost));
  }
}
