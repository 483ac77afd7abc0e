package dev.balsa.mvcc;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** The slower properties of this package with many more seeds. */
@Tag("extended")
class StorePropertiesTest {

  @Property(tries = 30, shrinking = ShrinkingMode.OFF)
  void aViewGivesTheSameAnswersDuringAndAfterLaterBatches(@ForAll long seed) throws IOException {
    new ViewIsolationTest().aViewGivesTheSameAnswersDuringAndAfterLaterBatches(seed);
  }

  @Property(tries = 100, shrinking = ShrinkingMode.OFF)
  void aHistoryEqualsAListOfItsEntries(@ForAll long seed) {
    new KeyHistoryTest().aHistoryEqualsAListOfItsEntries(seed);
  }

  @Property(tries = 60, shrinking = ShrinkingMode.OFF)
  void anInstalledSnapshotEqualsTheReplayedStoreOverMemory(@ForAll long seed) {
    new StoreInstallTest().anInstalledSnapshotEqualsTheReplayedStoreOverMemory(seed);
  }

  @Property(tries = 6, shrinking = ShrinkingMode.OFF)
  void anInstalledSnapshotEqualsTheReplayedStoreOverRocksDb(@ForAll long seed) throws IOException {
    new StoreInstallTest().anInstalledSnapshotEqualsTheReplayedStoreOverRocksDb(seed);
  }

  @Property(tries = 60, shrinking = ShrinkingMode.OFF)
  void aListEncodesTheSameResultAsARange(@ForAll long seed) {
    new ListTest().aListEncodesTheSameResultAsARange(seed);
  }

  @Property(tries = 100, shrinking = ShrinkingMode.OFF)
  void theStoreOverMemoryMatchesTheModel(@ForAll long seed) {
    new StoreModelTest().theStoreOverMemoryMatchesTheModel(seed);
  }

  @Property(tries = 40, shrinking = ShrinkingMode.OFF)
  void theStoreMatchesTheModelWhenScratchSpaceFails(@ForAll long seed) {
    new StoreModelTest().theStoreMatchesTheModelWhenScratchSpaceFails(seed);
  }

  @Property(tries = 20, shrinking = ShrinkingMode.OFF)
  void anEncryptedStoreMatchesTheModelAndItsHashes(@ForAll long seed) {
    new StoreModelTest().anEncryptedStoreMatchesTheModelAndItsHashes(seed);
  }

  @Property(tries = 10, shrinking = ShrinkingMode.OFF)
  void theStoreOverRocksDbMatchesTheModel(@ForAll long seed) throws IOException {
    new StoreModelTest().theStoreOverRocksDbMatchesTheModel(seed);
  }

  @Property(tries = 20, shrinking = ShrinkingMode.OFF)
  void theIndexEqualsASortedMapAndItsSnapshotsStayTheSame(@ForAll long seed) {
    new KeyIndexTest().theIndexEqualsASortedMapAndItsSnapshotsStayTheSame(seed);
  }

  @Property(tries = 20, shrinking = ShrinkingMode.OFF)
  void readersSeeTheirRevisionWhileTheIndexChanges(@ForAll long seed)
      throws InterruptedException, ExecutionException {
    new KeyIndexTest().readersSeeTheirRevisionWhileTheIndexChanges(seed);
  }
}
