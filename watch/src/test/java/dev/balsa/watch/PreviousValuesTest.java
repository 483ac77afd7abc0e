package dev.balsa.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.ApplyResult;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Op;
import dev.balsa.watch.NaiveHistory.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Previous values that are read in the background. */
class PreviousValuesTest {

  private static final WatchRequest ALL =
      new WatchRequest(new byte[1], new byte[1], 0, false, Set.of(), true, 0, false);

  private final StoreSource source = new StoreSource(WatchConfig.DEFAULT);
  private final WatchHub hub = source.hub;
  private final ArrayDeque<Runnable> reads = new ArrayDeque<>();
  private final RecordingSink sink = new RecordingSink();
  private WatchStream stream;

  @BeforeEach
  void watch() {
    hub.readInBackground(reads::add, () -> {});
    put(1, 1);
    sink.takesBursts = true;
    stream = hub.open(sink);
    stream.create(ALL);
    sink.messages.clear();
  }

  @AfterEach
  void close() {
    source.close();
  }

  private void put(int times, int bytes) {
    for (int i = 0; i < times; i++) {
      source.write(new Write("a", "v".repeat(bytes)));
    }
    source.publishAll();
  }

  private void settle() {
    while (hub.doWork() > 0 || !reads.isEmpty()) {
      if (!reads.isEmpty()) {
        reads.remove().run();
      }
    }
  }

  private int events() {
    return sink.messages.stream().mapToInt(each -> each.batch().size()).sum();
  }

  @Test
  void streamsShareAReadAndProgressWaitsForIt() {
    RecordingSink other = new RecordingSink();
    hub.open(other).create(ALL);
    put(1, 2);
    stream.requestProgress();
    hub.doWork();
    assertEquals(List.of(), sink.messages);
    settle();
    assertEquals(2, sink.messages.get(0).prevKvs().get(0).modRevision());
    assertSame(sink.messages.get(0).batch(), other.messages.get(1).batch());
    assertTrue(sink.messages.get(1).isProgress());
  }

  @Test
  void aCompactionTakesNothingFromAWatcherThatWasNotBehind() {
    put(3, 2);
    source.compact(hub.revision());
    while (hub.readsCompactedVersions()) {
      reads.remove().run();
      hub.doWork();
    }
    assertEquals(
        List.of(2L, 3L, 4L),
        sink.messages.stream().map(each -> each.prevKvs().get(0).modRevision()).toList());
  }

  @Test
  void aCompactionWaitsForEventsThatAreQueuedBehindAProgressMessage() {
    sink.room(0);
    stream.requestProgress();
    hub.doWork();
    sink.room(1_000);
    stream.onReady();
    put(3, 2);
    source.compact(hub.revision());
    while (hub.readsCompactedVersions()) {
      reads.remove().run();
      hub.doWork();
    }
    source.compactStep(1_000);
    settle();
    assertEquals(3, events());
    assertEquals(1, stream.watchers());
  }

  @Test
  void aStalledClientDelaysNoCompactionAndEndsWithoutAGap() {
    put(1, 100_000);
    sink.room(0);
    for (int i = 0; i < 80; i++) {
      put(1, 100_000);
      settle();
    }
    assertTrue(hub.stats().pendingEvents() < 50, hub.stats().toString());
    source.compact(hub.revision());
    assertFalse(hub.readsCompactedVersions());
    source.compactStep(1_000);
    sink.room(1_000);
    stream.onReady();
    settle();
    assertEquals(hub.revision(), sink.messages.remove(sink.messages.size() - 1).compactRevision());
    for (int i = 0; i < sink.messages.size(); i++) {
      assertEquals(2 + i, sink.messages.get(i).prevKvs().get(0).modRevision());
    }
    assertEquals(0, stream.watchers());
  }

  @Test
  void aStreamThatIsReadyOnceForEachLargeBatchKeepsUp() {
    for (int batch = 0; batch < 10; batch++) {
      sink.room(0);
      put(160, 10_000);
      sink.room(1);
      stream.onReady();
      settle();
    }
    assertTrue(events() > 1_200, events() + " events");
  }

  @Test
  void aWatcherKeepsUpHoweverSlowTheBackgroundReadsAre() {
    put(1_000, 20_000);
    assertTrue(events() > 500, events() + " events");
    settle();
    assertEquals(1_000, events());
  }

  @Test
  void aWatcherGainsOnBatchesOfLargeTransactions() {
    long index = source.store.appliedIndex();
    List<Op> puts = new ArrayList<>();
    while (puts.size() < 100) {
      puts.add(Op.Put.of(new byte[] {1, (byte) puts.size()}, new byte[50]));
    }
    for (int batch = 0; batch < 30; batch++) {
      sink.room(batch < 3 ? 0 : 1_000);
      stream.onReady();
      source.store.beginBatch();
      List<ApplyResult> applied = new ArrayList<>();
      while (applied.size() < 60) {
        applied.add(source.store.apply(new Op.Txn(List.of(), puts, List.of())));
      }
      source.store.commitBatch(++index, 1);
      applied.forEach(each -> hub.publish(each.events(), each.revision()));
      hub.doWork();
      if (!reads.isEmpty()) {
        reads.remove().run();
      }
    }
    assertTrue(events() >= 28 * 6_000, events() + " events");
  }

  @Test
  void aRevisionWithinTheGivenLimitIsOneMessageAlthoughItExceedsTheRecentEvents() {
    WatchConfig tiny = new WatchConfig(0, 1024, 2 << 20, 600_000, 1000, 1 << 20, 1 << 17, 8, 4_000);
    try (StoreSource small = new StoreSource(tiny)) {
      small.hub.readInBackground(task -> false, () -> {}, 100_000);
      RecordingSink paused = new RecordingSink();
      paused.takesBursts = true;
      small.hub.open(paused).create(ALL);
      paused.messages.clear();
      for (int i = 0; i < 2; i++) {
        small.write(new Write("a", "v".repeat(10_000)), new Write("b", "v".repeat(10_000)));
        small.publishAll();
        while (small.hub.doWork() > 0) {
          assertTrue(paused.messages.size() <= 2);
        }
      }
      assertEquals(List.of(2, 2), paused.messages.stream().map(m -> m.batch().size()).toList());
    }
  }

  @Test
  void aLargeRevisionStaysReadableWhileItsClientIsSlowAndTheStoreIsCompacted() {
    List<LargeRevision> large = new ArrayList<>();
    stream.close();
    hub.open(
            new WatchSink() {
              @Override
              public boolean isReady() {
                return large.isEmpty();
              }

              @Override
              public void send(WatchMessage message) {}

              @Override
              public void sendLarge(LargeRevision revision) {
                large.add(revision);
              }
            })
        .create(ALL);
    Write[] deletes = new Write[100];
    for (int i = 0; i < deletes.length; i++) {
      source.write(new Write("k" + i, "v".repeat(50_000)));
      source.publishAll();
      settle();
      deletes[i] = new Write("k" + i, null);
    }
    source.write(deletes);
    put(1, 1);
    source.compact(hub.revision());
    settle();
    assertFalse(hub.readsCompactedVersions());
    source.compactStep(10_000);

    try (LargeRevision revision = large.get(0)) {
      long bytes = LargeRevision.UNMEASURED;
      while (bytes == LargeRevision.UNMEASURED) {
        bytes = revision.measure(Long.MAX_VALUE);
      }
      for (Write delete : deletes) {
        EventBatch piece = revision.read(1);
        assertEquals(delete.key(), new String(piece.events().get(0).kv().key(), UTF_8));
        assertEquals(50_000, piece.prevKvs().get(0).valueLength());
        bytes -= piece.wireBytes();
      }
      assertEquals(0, bytes);
    }
  }

  @Test
  void aFailedReadIsThrownOnTheThreadOfTheHub() {
    put(1, 2);
    source.close();
    reads.remove().run();
    assertThrows(MvccException.class, hub::doWork);
  }

  @Test
  void aSmallEventWhosePreviousValueIsRecentLeavesWithItsBatch() {
    RecordingSink other = new RecordingSink();
    hub.open(other).create(ALL);
    other.messages.clear();
    source.write(new Write("b", "created"));
    source.write(new Write("b", "changed"));
    source.write(new Write("b", null));
    assertEquals(List.of(), List.copyOf(reads));
    assertNull(sink.messages.get(0).prevKvs().get(0));
    assertEquals("created", new String(sink.messages.get(1).prevKvs().get(0).value(), UTF_8));
    assertEquals("changed", new String(sink.messages.get(2).prevKvs().get(0).value(), UTF_8));
    assertEquals(3, other.messages.size());
  }

  @Test
  void watchersShareAnEventWhosePreviousValueIsRecent() {
    RecordingSink other = new RecordingSink();
    hub.open(other).create(ALL);
    put(1, 2);
    settle();
    put(1, 3);
    assertSame(sink.messages.get(1).batch(), other.messages.get(2).batch());
  }

  @Test
  void aLargePreviousValueIsAddedInTheBackgroundAndLaterEventsWaitForIt() {
    put(1, WatchConfig.DEFAULT.messageBytes());
    settle();
    sink.messages.clear();
    put(2, 1);
    assertEquals(List.of(), sink.messages);
    settle();
    assertEquals(
        List.of(WatchConfig.DEFAULT.messageBytes(), 1),
        sink.messages.stream().map(each -> each.prevKvs().get(0).valueLength()).toList());
  }

  @Test
  void theHubsThreadAddsPreviousValuesToALimitedPartOfABatch() {
    long index = source.store.appliedIndex();
    source.store.beginBatch();
    List<ApplyResult> applied = new ArrayList<>();
    while (applied.size() < 100) {
      applied.add(source.store.apply(Op.Put.of(new byte[] {1}, new byte[10_000])));
    }
    source.store.commitBatch(index + 1, 1);
    applied.forEach(each -> hub.publish(each.events(), each.revision()));
    assertEquals(WatchConfig.DEFAULT.messageBytes() / 20_000.0, events(), 1);
    settle();
    assertEquals(100, events());
  }
}
