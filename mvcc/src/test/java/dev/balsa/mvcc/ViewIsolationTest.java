package dev.balsa.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.ScratchSpace;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/** The histories of keys grow in place, and views must not show the later entries. */
class ViewIsolationTest {

  private static final int KEYS = 60;
  private static final KeyRange ALL = KeyRange.from(new byte[0]);
  private static final StoreConfig CONFIG = new StoreConfig(16, 64, 500, 2_000, records -> {});

  private record Held(View view, List<Object> responses) {}

  @Property(tries = 5, shrinking = ShrinkingMode.OFF)
  void aViewGivesTheSameAnswersDuringAndAfterLaterBatches(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    ScratchSpace scratch = random.nextBoolean() ? ScratchSpace.NONE : new HeapScratch(seed);
    try (Store store = Store.open(new MemoryBackend(scratch), CONFIG)) {
      List<Held> held = new ArrayList<>();
      for (int index = 1; index <= 40; index++) {
        held.add(new Held(store.view(), responses(store.view())));
        store.beginBatch();
        for (int changes = index == 1 ? 3 * KEYS : random.nextInt(6); changes > 0; changes--) {
          store.apply(change(random));
        }
        check(held.get(held.size() - 1));
        store.commitBatch(index, 1);
        check(held.get(random.nextInt(held.size())));
      }
    }
  }

  private static Op change(Random random) {
    byte[] key = Scenario.bytes("key" + random.nextInt(KEYS));
    return random.nextInt(5) == 0
        ? new Op.Delete(KeyRange.single(key), false)
        : Op.Put.of(key, Scenario.bytes("v".repeat(random.nextInt(40))));
  }

  private static void check(Held held) throws IOException {
    assertEquals(held.responses(), responses(held.view()), "at revision " + held.view().revision());
  }

  private static List<Object> responses(View view) throws IOException {
    ByteArrayOutputStream index = new ByteArrayOutputStream();
    view.saveIndex(Channels.newChannel(index));
    return List.of(
        view.range(Op.Range.of(ALL, 0)),
        view.range(Op.Range.page(ALL, 0, 1)).count(),
        HexFormat.of().formatHex(ListTest.checked(view, Op.Range.of(ALL, 0))),
        view.history(ALL, 2, Long.MAX_VALUE, 1_000, 1 << 20).events().size(),
        view.hashKv(0).hash(),
        HexFormat.of().formatHex(index.toByteArray()));
  }
}
