package dev.balsa.server.state.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.state.command.FormatProto.RaiseRevision;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RevisionRaiseTest {

  private static final long NOW = 1_800_000_000_000_000L;

  @ParameterizedTest
  @ValueSource(longs = {-1, 0, 60_000_000, NOW, (1L << 52) - 1, 1L << 53, Long.MAX_VALUE})
  void revisionsRiseAndStayExactInJavaScriptWhateverTheClockSays(long wallMicros) {
    long revision = 41;
    for (int restores = 0; restores < 100_000; restores++) {
      long next = RevisionRaise.target(revision, wallMicros);
      assertTrue(next >= revision + 1_000_000_000 && next < 1L << 53);
      revision = next;
    }
  }

  @Test
  void anOldBackupBeginsAboveAChainOfEarlierRestores() {
    long second = RevisionRaise.target(RevisionRaise.target(41, NOW) + 500, NOW + 1_000_000);
    assertTrue(RevisionRaise.target(41, NOW + 2_000_000) > second + 500);
  }

  @Test
  void onlyTheFirstProposalActsAndARepeatedRecoveryKeepsTheLastSharedRevision() {
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      store.beginBatch();
      RaiseRevision proposal = RaiseRevision.newBuilder().setWallMicros(NOW).setOnlyAt(1).build();
      RevisionRaise first = RevisionRaise.NONE.apply(store, 5, proposal);
      assertEquals(new RevisionRaise(6, 1), first.apply(store, 6, proposal));
      assertEquals(NOW, store.revision());

      first.apply(store, 7, RaiseRevision.newBuilder().setRepeated(true).build());
      assertEquals(new RevisionRaise(7, 1), RevisionRaise.load(store));
      assertEquals(NOW + RevisionRaise.MARGIN, store.scheduledCompactRevision());
    }
  }
}
