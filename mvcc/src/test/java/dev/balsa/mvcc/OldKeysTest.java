package dev.balsa.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.mvcc.backend.ForwardingBackend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

/** Keys without values at an old revision. Locks rely on their leases. */
class OldKeysTest {

  private static final StoreConfig SMALL = new StoreConfig(4, 1, records -> {});
  private static final KeyRange ALL = KeyRange.from(new byte[1]);

  private MemoryBackend backend;
  private Store store;
  private int reads;

  private void open(MemoryBackend content) {
    backend = content;
    store =
        Store.open(
            new ForwardingBackend(content) {
              @Override
              public byte[] get(Space space, byte[] key) {
                reads += space == Space.KEY ? 1 : 0;
                return super.get(space, key);
              }
            },
            SMALL);
  }

  private void inBatch(Runnable change) {
    store.beginBatch();
    change.run();
    store.commitBatch(store.appliedIndex() + 1, 1);
  }

  private static byte[] key(int number) {
    return ("key" + (1_000 + number)).getBytes(UTF_8);
  }

  private void put(int number, long lease) {
    apply(new Op.Put(key(number), new byte[10], lease, false, false, false));
  }

  private void apply(Op op) {
    inBatch(
        () -> {
          var unused = store.apply(op);
        });
  }

  private List<Long> leasesAt(long revision, boolean keysOnly) {
    Op.Range op =
        new Op.Range(ALL, 0, revision, SortOrder.NONE, SortTarget.KEY, keysOnly, false, 0, 0, 0, 0);
    return store.view().range(op).kvs().stream().map(KeyValue::lease).toList();
  }

  @Test
  void keysThatHadNoLeasesAreListedWithoutReadingAValue() {
    open(new MemoryBackend());
    for (int i = 0; i < 900; i++) {
      put(i % 300, 0);
    }
    apply(new Op.Delete(ALL, false));
    assertEquals(300, leasesAt(400, true).size());
    assertEquals(0, reads);
    store.close();
  }

  @Property(tries = 12, shrinking = ShrinkingMode.OFF)
  void everyKeyHasTheLeaseThatItHadThen(@ForAll long seed) {
    Random random = new Random(seed);
    open(new MemoryBackend());
    inBatch(() -> store.grantLease(1, 10));
    for (int step = 1; step <= 1_500; step++) {
      int number = random.nextInt(random.nextBoolean() ? 5 : 300);
      if (random.nextInt(40) == 0) {
        inBatch(
            () -> {
              var unused = store.revokeLease(1);
              store.grantLease(1, 10);
            });
      } else if (random.nextInt(20) == 0) {
        apply(new Op.Delete(new KeyRange(key(number), key(number + random.nextInt(30))), false));
      } else {
        put(number, random.nextInt(25) == 0 ? 1 : 0);
      }
      if (random.nextInt(400) == 0) {
        store.flush();
        MemoryBackend content = backend.crashed();
        store.close();
        open(content);
      } else if (random.nextInt(200) == 0 && store.revision() - 100 > oldest()) {
        inBatch(() -> store.compact(store.revision() - 100));
        var unused = store.compactStep(random.nextInt(1, 1_000));
      }
      if (step % 3 == 0) {
        long at = Math.max(oldest(), store.revision() - random.nextInt(150));
        assertEquals(leasesAt(at, false), leasesAt(at, true), "step " + step);
      }
    }
    store.close();
  }

  private long oldest() {
    return Math.max(1, store.view().compactRevision());
  }
}
