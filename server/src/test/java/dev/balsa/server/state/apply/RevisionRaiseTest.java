package dev.balsa.server.state.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.state.command.FormatProto.RaiseRevision;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RevisionRaiseTest {

  private static final long NOW = 1_800_000_000_000_000L;

  @ParameterizedTest
  @CsvSource({
    "1800000000000000, 1800000000000000",
    "562949953421312, 1000000001",
    "4503599627370496, 1000000001",
    "0, 1000000001"
  })
  void aCommandOfRelease020KeepsItsEffect(long wallMicros, long revision) {
    assertEquals(revision, after(RaiseRevision.newBuilder().setWallMicros(wallMicros)));
  }

  @Test
  void aCommandWithATargetNeedsNoClockAndAlwaysRises() {
    assertEquals(77, after(RaiseRevision.newBuilder().setTarget(77)));
    assertEquals(2, after(RaiseRevision.newBuilder().setTarget(1)));
  }

  private static long after(RaiseRevision.Builder command) {
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      store.beginBatch();
      RevisionRaise.NONE.apply(store, 5, command.build());
      return store.revision();
    }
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
      assertEquals(NOW + 1_000_000_000, store.scheduledCompactRevision());
    }
  }
}
