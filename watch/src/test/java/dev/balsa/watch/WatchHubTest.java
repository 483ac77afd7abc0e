package dev.balsa.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Event;
import dev.balsa.watch.NaiveHistory.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the traces of watchers do not show: many streams and watchers, and shared messages. */
class WatchHubTest {

  /** A request for progress messages about the key {@code a}. */
  private static final WatchRequest PROGRESS =
      new WatchRequest("a".getBytes(UTF_8), new byte[0], 0, true, Set.of(), false, 0, false);

  private final HubFixture fixture = new HubFixture(WatchConfig.of(1 << 20, 1000));

  @Test
  void watchersOfDifferentRangesGetAnEventFromTheSameBytes() {
    RecordingSink sink = new RecordingSink();
    WatchStream stream = fixture.hub.open(sink);
    stream.create(PROGRESS);
    stream.create(WatchRequest.of("a".getBytes(UTF_8), "b".getBytes(UTF_8)));
    fixture.write(new Write("a", "1"));
    assertSame(sink.messages.get(2).batch(), sink.messages.get(3).batch());
  }

  @Test
  void furtherRequestsWaitUntilTheTransportHasTakenTheLastResponse() {
    RecordingSink sink = new RecordingSink();
    WatchStream stream = fixture.hub.open(sink);
    List<Integer> readAt = new ArrayList<>();
    sink.room(0);
    for (int i = 0; i < 3; i++) {
      stream.create(PROGRESS);
    }
    stream.afterReplies(() -> readAt.add(sink.messages.size()));
    for (int i = 0; i < 5; i++) {
      sink.room(1);
      stream.onReady();
      fixture.settle();
    }
    assertEquals(List.of(3), readAt);
  }

  @Test
  void aRevisionIsPublishedOnceAndInOrder() {
    List<Event> events = fixture.history.apply(new Write("a", "1"));
    assertThrows(IllegalArgumentException.class, () -> fixture.hub.publish(events, 3));
    fixture.hub.publish(events, 2);
    assertThrows(IllegalArgumentException.class, () -> fixture.hub.publish(events, 2));
  }

  @Test
  void aStreamThatTakesOneMessageForEachBatchCatchesUpWithLargeBatches() {
    HubFixture busy = new HubFixture(WatchConfig.DEFAULT);
    RecordingSink sink = new RecordingSink();
    WatchStream stream = busy.hub.open(sink);
    stream.create(WatchRequest.of(new byte[] {0}, new byte[] {0}));
    String pod = "p".repeat(10_000);
    for (int batch = 0; batch < 60; batch++) {
      sink.room(0);
      for (int i = 0; i < 50; i++) {
        busy.write(new Write("pod-" + i, pod));
      }
      sink.room(batch < 20 ? 0 : 1); // until it needs more than the recent history
      stream.onReady();
      busy.hub.doWork();
    }
    assertEquals(60 * 50, sink.messages.stream().mapToInt(each -> each.batch().size()).sum(), 50);
  }

  @Test
  void streamsDoNotAllGetProgressAtOnce() {
    List<RecordingSink> sinks = Stream.generate(RecordingSink::new).limit(100).toList();
    sinks.forEach(sink -> fixture.hub.open(sink).create(PROGRESS));
    fixture.hub.tick(0);
    fixture.hub.tick(1050);
    fixture.settle();
    long early = sinks.stream().filter(sink -> sink.messages.size() == 2).count();
    assertTrue(early > 20 && early < 80, "after half of the spread: " + early);
    fixture.hub.tick(1100);
    fixture.settle();
    assertTrue(sinks.stream().allMatch(sink -> sink.messages.size() == 2));
  }

  @Test
  void ifManyWatchersLeaveDuringARoundOfProgressTheOthersGetTheirsOnce() {
    RecordingSink sink = new RecordingSink();
    WatchStream stream = fixture.hub.open(sink);
    for (int i = 0; i < 60; i++) {
      stream.create(PROGRESS);
    }
    fixture.hub.tick(0);
    sink.room(20);
    fixture.hub.tick(1100);
    fixture.settle();
    for (int i = 0; i < 50; i++) {
      stream.cancel(i);
    }
    sink.room(1000);
    stream.onReady();
    fixture.settle();
    List<Long> received =
        sink.messages.stream().filter(WatchMessage::isProgress).map(WatchMessage::watchId).toList();
    assertEquals(30, received.size());
    assertEquals(30, Set.copyOf(received).size());
  }
}
