package dev.balsa.mvcc;

import static dev.balsa.mvcc.Scenario.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The hashes that etcd 3.4 and 3.7 returned for the same requests. */
class HashKvTest {

  private final Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);

  private final List<Runnable> background = new ArrayList<>();

  private void put(String key, String value) {
    store.apply(Op.Put.of(bytes(key), bytes(value)));
  }

  private void live() {
    store.beginBatch();
    put("a", "1");
    put("b", "2");
    put("a", "3");
    store.apply(new Op.Delete(KeyRange.single(bytes("b")), false));
    put("c", "5");
    put("b", "6");
    put("a", "7");
    store.commitBatch(1, 1);
  }

  private void assertHash(long expected, long revision) {
    assertEquals(expected, Integer.toUnsignedLong(store.view().hashKv(revision).hash()));
  }

  @Test
  void theHashMatchesEtcdAtEveryStageOfACompaction() {
    live();
    assertHash(1935252773L, 0);
    assertHash(1125682900L, 5);
    assertHash(1935252773L, 8);
    store.beginBatch();
    store.compact(6);
    store.commitBatch(2, 1);
    do {
      assertHash(2500047726L, 0);
      assertHash(2209373877L, 7);
      assertHash(2500047726L, 8);
    } while (store.compactStep(1) > 0);
    assertEquals(new HashKv((int) 2209373877L, 6, 7, 8), store.view().hashKv(7));
  }

  @Test
  void versionsKeptByCompactionAreHashedAsInEtcdWhenNoKeyExists() {
    store.beginBatch();
    put("a", "1");
    put("a", "2");
    store.compact(2);
    store.apply(new Op.Delete(KeyRange.single(bytes("a")), false));
    store.commitBatch(1, 1);
    do {
      assertHash(1363947557L, 0);
    } while (store.compactStep(1) > 0);
    assertHash(1363947557L, 0);
  }

  @Test
  void aRevisionBumpIsHashedAsInEtcd() {
    MemoryBackend backend = new MemoryBackend();
    try (Store etcd = Store.open(backend, StoreConfig.DEFAULT)) {
      etcd.beginBatch();
      etcd.apply(Op.Put.of(bytes("a"), bytes("1")));
      etcd.apply(Op.Put.of(bytes("b"), bytes("2")));
      etcd.commitBatch(1, 1);
      etcd.flush();
    }
    MemoryBackend bumped = backend.crashed();
    byte[] at = RevisionKey.of(1003, 0, false);
    Batch bump = new Batch();
    bump.put(Space.KEY, at, new byte[0]);
    bump.put(Space.META, bytes("scheduledCompactRev"), at);
    RevisionBump.note(bump, at);
    bumped.write(bump);
    try (Store store = Store.open(bumped, StoreConfig.DEFAULT)) {
      assertEquals(1741734215L, hash(store));
      change(store, Op.Put.of(bytes("a"), bytes("3")));
      assertEquals(728788714L, hash(store));
      change(store, new Op.Delete(KeyRange.single(bytes("a")), false));
      change(store, new Op.Delete(KeyRange.single(bytes("b")), false));
      assertEquals(2860226704L, hash(store));
      store.beginBatch();
      store.compact(1005);
      store.commitBatch(3, 1);
      do {
        assertEquals(3788130897L, hash(store));
      } while (store.compactStep(1) > 0);
    }
  }

  private static void change(Store store, Op op) {
    store.beginBatch();
    store.apply(op);
    store.commitBatch(2, 1);
  }

  private static long hash(Store store) {
    return Integer.toUnsignedLong(store.view().hashKv(0).hash());
  }

  /** Puts a key nine times and deletes it: ten revisions. */
  private void life() {
    for (int i = 1; i <= 9; i++) {
      put("k", "v" + i);
    }
    store.apply(new Op.Delete(KeyRange.single(bytes("k")), false));
  }

  private void compact(long revision) {
    store.beginBatch();
    store.compact(revision);
    store.commitBatch(revision, 1);
    store.hashBeforeRemoval(
        hashing -> {
          background.add(hashing);
          return true;
        });
    while (store.compactStep(3) > 0) {}
  }

  private void assertRemembered(long hash, long compactRevision, long revision) {
    assertEquals(
        new HashKv((int) hash, compactRevision, revision, 21),
        store.view().rememberedHashKv(revision));
  }

  @Test
  void theHashTakenAtCompactionIsKeptAsInEtcd() {
    store.beginBatch();
    life();
    life();
    store.commitBatch(1, 1);
    assertRemembered(1878872928L, -1, 11);
    compact(11); // at the deletion
    assertRemembered(1878872928L, -1, 11);
    assertRemembered(1448792358L, 11, 12);
    compact(15); // in the middle of a generation
    background.forEach(Runnable::run);
    assertRemembered(1878872928L, -1, 11);
    assertRemembered(3592060714L, 11, 15);
    assertRemembered(4208233910L, 15, 21);
    assertHash(2643358006L, 15); // etcd's result after a restart
    compact(21); // where no key exists
    assertRemembered(1961388297L, 15, 21);
    assertHash(1084519789L, 0);
  }

  @Test
  void aCompactionDoesNotReadALargeStoreToHashIt() {
    store.beginBatch();
    for (int i = 0; i < 3; i++) {
      store.apply(Op.Put.of(bytes("k"), new byte[(int) CompactionHashes.MAX_STORE_BYTES / 2]));
    }
    store.commitBatch(1, 1);
    compact(4);
    assertEquals(List.of(), background);
  }

  @Test
  void overlappingAndUnhashableCompactionsHaveNoHash() {
    store.beginBatch();
    life();
    life();
    store.compact(11);
    store.compact(15);
    store.commitBatch(1, 1);
    store.hashBeforeRemoval(hashing -> true);
    while (store.compactStep(3) > 0) {}
    assertRemembered(1878872928L, -1, 11);
    assertRemembered(2643358006L, 15, 15);
    store.beginBatch();
    store.compact(21);
    store.commitBatch(2, 1);
    store.hashBeforeRemoval(hashing -> false);
    while (store.compactStep(3) > 0) {}
    assertRemembered(1084519789L, 21, 21);
  }
}
