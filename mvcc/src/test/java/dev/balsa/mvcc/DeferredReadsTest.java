package dev.balsa.mvcc;

import static dev.balsa.mvcc.Scenario.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.OpResult.DeleteResult;
import dev.balsa.mvcc.OpResult.PutResult;
import dev.balsa.mvcc.OpResult.RangeResult;
import dev.balsa.mvcc.OpResult.TxnResult;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.ForwardingBackend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.Space;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Results that are read after their operation, page by page, while the store changes. */
class DeferredReadsTest {

  private static final StoreConfig SMALL = new StoreConfig(8, 100, records -> {});
  private static final KeyRange ALL = KeyRange.from(new byte[1]);

  private record Open(ResultReader reader, OpResult expected) {}

  private static <T> T inBatch(Store store, Supplier<T> change) {
    store.beginBatch();
    try {
      return change.get();
    } finally {
      store.commitBatch(store.appliedIndex() + 1, 1);
    }
  }

  private static void put(Store store, String key, byte[] value) {
    var unused = inBatch(store, () -> store.apply(Op.Put.of(bytes(key), value)));
  }

  private static void compactAll(Store store) {
    store.beginBatch();
    store.compact(store.revision());
    store.commitBatch(store.appliedIndex() + 1, 1);
    while (store.compactStep(100) > 0) {
      assertTrue(store.finishedCompactRevision() <= store.revision());
    }
  }

  @Property(tries = 25, shrinking = ShrinkingMode.OFF)
  void aResultIsTheSameHoweverLateAndInHoweverSmallPagesItIsRead(@ForAll long seed) {
    Scenario scenario = new Scenario(seed);
    NaiveStore naive = new NaiveStore();
    List<Open> open = new ArrayList<>();
    try (Store store = Store.open(new MemoryBackend(new HeapScratch(seed)), SMALL)) {
      for (long id = 1; id < 5; id++) {
        naive.grantLease(id, 10);
        store.beginBatch();
        store.grantLease(id, 10);
        store.commitBatch(id, 1);
      }
      for (int step = 0; step < 150; step++) {
        Op op = scenario.op(naive.revision(), naive.compactRevision());
        OpResult expected = Scenario.isAmbiguous(op) ? null : resultOf(naive, op);
        if (expected != null) {
          DeferredApply applied = inBatch(store, () -> store.applyDeferred(op));
          long[] summary = ResultSummary.of(applied.result().outline());
          DeferredResult expanded = ResultSummary.expand(summary, op).orElseThrow();
          try (ResultReader again = store.view().read(expanded)) {
            assertEquals(expected, again.load(Long.MAX_VALUE), "made again from its summary");
          }
          open.add(new Open(store.view().read(applied.result()), expected));
        }
        if (scenario.oneIn(10) && naive.compactRevision() < naive.revision()) {
          naive.compact(naive.revision());
          compactAll(store);
        }
        if (open.size() > 8) {
          Open any = open.remove(scenario.below(open.size()));
          try (ResultReader reader = any.reader) {
            assertEquals(any.expected, inPages(reader, reader.outline(), scenario));
          }
        }
      }
    }
  }

  /** Null if the operation is rejected. */
  private static OpResult resultOf(NaiveStore naive, Op op) {
    try {
      return naive.apply(op).result();
    } catch (MvccException rejected) {
      return null;
    }
  }

  private static OpResult inPages(ResultReader reader, OpResult part, Scenario scenario) {
    if (part instanceof TxnResult txn) {
      List<OpResult> results = new ArrayList<>();
      txn.results().forEach(inner -> results.add(inPages(reader, inner, scenario)));
      return new TxnResult(txn.succeeded(), results, txn.revision());
    }
    RangeCursor cursor = reader.cursor(part, scenario.below(scenario.oneIn(3) ? 8_000 : 400));
    if (cursor == null) {
      return part;
    }
    List<KeyValue> kvs = new ArrayList<>();
    long bytes = 0;
    while (!cursor.isDone()) {
      int pageBytes = 1 + scenario.below(200);
      for (EncodedRange.Part slice : reader.read(view -> cursor.next(view, 2, 3, pageBytes))) {
        bytes += slice.length();
        parse(slice, kvs);
      }
    }
    RangeCursor measuring = reader.unorderedCursor(part, scenario.below(400));
    while (!measuring.isDone()) {
      bytes -= reader.<Long>read(view -> measuring.skip(view, 50));
    }
    assertEquals(0, bytes, "measured less sent");
    if (part instanceof PutResult) {
      return new PutResult(kvs.isEmpty() ? null : kvs.get(0), part.revision());
    }
    return part instanceof DeleteResult delete
        ? new DeleteResult(delete.deleted(), kvs, part.revision())
        : new RangeResult(kvs, cursor.more(), reader.read(cursor::count), part.revision());
  }

  private static void parse(EncodedRange.Part slice, List<KeyValue> kvs) {
    byte[] framed =
        Arrays.copyOfRange(slice.bytes(), slice.offset(), slice.offset() + slice.length());
    for (ProtoEncoding.Cursor in = new ProtoEncoding.Cursor(framed); !in.atEnd(); ) {
      assertEquals(ListParts.TAG, in.varint());
      int length = in.lengthDelimited();
      kvs.add(KeyValue.parse(Arrays.copyOfRange(framed, in.position() - length, in.position())));
    }
  }

  @Property(tries = 5, shrinking = ShrinkingMode.OFF)
  void valuesThatDifferInFewPlacesAreSortedInLittleMemory(@ForAll long seed) {
    Scenario scenario = new Scenario(seed);
    NaiveStore naive = new NaiveStore();
    try (Store store = Store.open(new MemoryBackend(), SMALL)) {
      for (int i = 0; i < 150; i++) {
        byte[] value = new byte[60 + scenario.below(8)];
        value[20 * scenario.below(3)] = (byte) (scenario.below(3) - 1);
        value[value.length - 1] = (byte) scenario.below(3);
        var unused = naive.apply(Op.Put.of(bytes("k" + i), value));
        put(store, "k" + i, value);
      }
      for (SortOrder order : SortOrder.values()) {
        long limit = scenario.below(2) * 90L;
        Op.Range op =
            new Op.Range(ALL, limit, 0, order, SortTarget.VALUE, false, false, 0, 0, 0, 0);
        try (ResultReader reader = store.view().read(op)) {
          assertEquals(naive.range(op), inPages(reader, reader.outline(), scenario));
        }
      }
    }
  }

  @Test
  void applyingAndListingKeysReadNoValues() {
    int[] reads = {0};
    Backend counting =
        new ForwardingBackend(new MemoryBackend()) {
          @Override
          public byte[] get(Space space, byte[] key) {
            reads[0] += space == Space.KEY ? 1 : 0;
            return super.get(space, key);
          }
        };
    try (Store store = Store.open(counting, SMALL)) {
      put(store, "a", new byte[1_000]);
      store.beginBatch();
      store.grantLease(7, 10);
      var leased = store.apply(new Op.Put(bytes("b"), new byte[1_000], 7, false, false, false));
      store.commitBatch(2, 1);
      Op.Range keys =
          new Op.Range(ALL, 0, 0, SortOrder.NONE, SortTarget.KEY, true, false, 0, 0, 0, 0);
      assertEquals(
          List.of(0L, 7L), store.view().range(keys).kvs().stream().map(KeyValue::lease).toList());
      Op txn =
          new Op.Txn(
              List.of(),
              List.of(
                  Op.Range.of(ALL, 0),
                  new Op.Put(bytes("a"), new byte[1], 0, true, false, false),
                  new Op.Delete(KeyRange.from(bytes("b")), true)),
              List.of());
      DeferredApply applied = inBatch(store, () -> store.applyDeferred(txn));
      assertEquals(leased.revision() + 1, applied.result().outline().revision());
      assertEquals(0, reads[0]);
    }
  }

  @Test
  void aPageOfRocksDbEndsAtItsSizeAlthoughTheFirstValueWasSmall(@TempDir Path directory) {
    try (Store store = Store.open(RocksBackend.open(directory), SMALL)) {
      put(store, "a", new byte[200]);
      for (int i = 0; i < 20; i++) {
        put(store, "b" + i, new byte[300_000]);
      }
      try (ResultReader reader = store.view().read(Op.Range.of(ALL, 0))) {
        assertTrue(reader.loadList(1 << 20).isPartial());
        var unused = inBatch(store, () -> store.apply(new Op.Delete(ALL, false)));
        RangeCursor before = reader.cursor(reader.outline(), 0);
        assertTrue(reader.<Long>read(view -> before.skip(view, 500_000)) < 700_000);
        assertEquals(3, before.keys());
        compactAll(store);
        assertEquals(0, store.view().versionCount() - 21, "only the tombstones are left");
        assertEquals(21, reader.loadList(Long.MAX_VALUE).keys());
      }
    }
  }

  @Test
  void aReaderLosesItsRevisionBeforeItKeepsMuchOfAnOldIndex() {
    try (Store store = Store.open(new MemoryBackend(), SMALL)) {
      for (int i = 0; i < 600; i++) {
        put(store, i + "k".repeat(10_000), new byte[1]);
      }
      try (ResultReader reader = store.view().read(Op.Range.page(ALL, 0, 1))) {
        put(store, "other", new byte[1]);
        compactAll(store);
        assertEquals(1, reader.loadList(1 << 20).keys());
        var unused = inBatch(store, () -> store.apply(new Op.Delete(ALL, false)));
        put(store, "other", new byte[1]);
        compactAll(store);
        MvccException lost = assertThrows(MvccException.class, () -> reader.loadList(1 << 20));
        assertEquals(MvccException.Kind.COMPACTED, lost.kind());
      }
    }
  }

  /** Installs a store with the same first three revisions and one more, which may be compacted. */
  private static void installLater(Store store, boolean compacted) {
    MemoryBackend backend = new MemoryBackend();
    Store ahead = Store.open(backend, SMALL);
    put(ahead, "a", new byte[1_000]);
    put(ahead, "b", new byte[1_000]);
    put(ahead, "a", new byte[2_000]);
    if (compacted) {
      compactAll(ahead);
    }
    ahead.flush();
    store.install(PreparedStore.open(backend.crashed(), SMALL));
    ahead.close();
    store.closeRetired();
  }

  private static ResultReader listOfTwoKeys(Store store) {
    put(store, "a", new byte[1_000]);
    put(store, "b", new byte[1_000]);
    return store.view().read(Op.Range.of(ALL, 0));
  }

  @Test
  void aReaderOutlastsASnapshotAndTheCompactionAfterIt() {
    try (Store store = Store.open(new MemoryBackend(), SMALL);
        ResultReader reader = listOfTwoKeys(store)) {
      OpResult expected = reader.load(Long.MAX_VALUE);
      installLater(store, false);
      compactAll(store);
      assertEquals(expected, reader.load(Long.MAX_VALUE));
    }
  }

  @Test
  void aReaderDoesNotKeepTheIndexThatASnapshotHasReplaced() {
    try (Store store = Store.open(new MemoryBackend(), SMALL);
        ResultReader reader = listOfTwoKeys(store)) {
      WeakReference<KeyIndex> replaced = new WeakReference<>(store.contents().index);
      installLater(store, true);
      for (int i = 0; i < 10 && replaced.get() != null; i++) {
        System.gc();
      }
      assertNull(replaced.get());
      MvccException lost = assertThrows(MvccException.class, () -> reader.load(Long.MAX_VALUE));
      assertEquals(MvccException.Kind.COMPACTED, lost.kind());
    }
  }
}
