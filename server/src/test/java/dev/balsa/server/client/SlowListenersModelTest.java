package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.CompactedException;
import dev.balsa.client.KeyValue;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapFeed;
import dev.balsa.client.Op;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchBatch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.WatchListener;
import dev.balsa.client.env.SystemEnvironment;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares feeds and watches with a list of all revisions, while their listeners block at random.
 * The client has room for only a few revisions, and some are larger than all of it.
 */
@Timeout(120)
class SlowListenersModelTest {

  private static final int LIMIT_BYTES = 32 << 10;

  private enum Kind {
    FEED_OF_CACHE,
    FEED_OF_MAP,
    WATCH
  }

  /** A reset has null as changes, and a watch's progress an empty list. */
  private record Call(long revision, List<String> changes) {}

  private final long seed = Long.getLong("fuzz.seed", 173);
  private final Random random = new Random(seed);
  private final EmbeddedBalsa balsa = EmbeddedBalsa.start();
  private final BalsaClient client = clientWithLittleRoom();
  private final SharedMap<String> map = client.kv().map("m/", ValueCodec.text());
  private final MapCache<String> cache = map.cache().await();
  private final Map<String, String> records = new HashMap<>();
  private final NavigableMap<Long, List<String>> history = new TreeMap<>();
  private final List<Reader> readers = new ArrayList<>();
  private long compacted;

  private BalsaClient clientWithLittleRoom() {
    BalsaClient.Builder builder = balsa.clientBuilder();
    new SystemEnvironment() {
      @Override
      public long watchBufferBytes() {
        return LIMIT_BYTES;
      }
    }.applyTo(builder);
    return builder.build();
  }

  @AfterEach
  void close() {
    readers.forEach(each -> each.gate.complete(null));
    client.close();
    balsa.close();
  }

  private static String text(String id, String before, String after) {
    return id + ":" + String.valueOf(before).strip() + ">" + String.valueOf(after).strip();
  }

  private void write() {
    if (random.nextInt(4) == 0) {
      client.kv().put("elsewhere", "").await();
    }
    List<Op> operations = new ArrayList<>();
    List<String> changes = new ArrayList<>();
    for (int number : new TreeSet<>(random.ints(3, 0, 12).boxed().toList())) {
      String id = "id" + number;
      String padding = " ".repeat(random.nextInt(30) == 0 ? LIMIT_BYTES : random.nextInt(500));
      boolean removes = records.containsKey(id) && random.nextInt(4) == 0;
      String value = removes ? null : history.size() + padding;
      changes.add(text(id, removes ? records.remove(id) : records.put(id, value), value));
      operations.add(removes ? map.removeOp(id) : map.putOp(id, value));
    }
    Txn all = Txn.when().then(operations.toArray(Op[]::new));
    history.put(client.kv().commit(all).await().revision(), changes);
  }

  private final class Reader implements MapFeed.Listener<String>, WatchListener {
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final Kind kind;
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
    private volatile RuntimeException end;
    private long position;

    Reader(Kind kind, long after) {
      this.kind = kind;
      position = after;
      Watch changes = Watch.prefix("m/").fromRevision(after + 1).withPrevious().withProgress();
      AutoCloseable unused =
          switch (kind) {
            case FEED_OF_CACHE -> cache.feed(after, this);
            case FEED_OF_MAP -> map.feed(after, this);
            case WATCH -> client.watches().listen(changes, this);
          };
    }

    private void note(long revision, List<String> changes) {
      gate.join();
      calls.add(new Call(revision, changes));
    }

    @Override
    public void changed(long revision, List<MapFeed.Change<String>> changes) {
      note(
          revision,
          changes.stream()
              .map(it -> text(it.id(), it.before().orElse(null), it.after().orElse(null)))
              .toList());
    }

    @Override
    public void reset(long revision) {
      note(revision, null);
    }

    @Override
    public void onBatch(WatchBatch batch) {
      var texts = Collectors.mapping(Reader::textOf, Collectors.toList());
      batch.events().stream()
          .collect(Collectors.groupingBy(WatchEvent::revision, TreeMap::new, texts))
          .forEach(this::note);
    }

    private static String textOf(WatchEvent event) {
      String before = event.previous().map(KeyValue::valueText).orElse(null);
      String after = event.isPut() ? event.kv().valueText() : null;
      return text(event.keyText().substring("m/".length()), before, after);
    }

    @Override
    public void onProgress(long revision) {
      note(revision, List.of());
    }

    @Override
    public void onEnd(RuntimeException reason) {
      end = reason;
    }

    /** Only a compaction excuses a gap, and the listener is told of it. */
    void catchUp() {
      Eventually.until(
          kind + " to reach revision " + history.lastKey(),
          () -> {
            boolean ended = end != null;
            for (Call each = calls.poll(); each != null; each = calls.poll()) {
              check(each);
            }
            return ended || position >= history.lastKey();
          });
      if (end != null) {
        assertEquals(Kind.WATCH, kind);
        assertInstanceOf(CompactedException.class, end);
        assertTrue(position < compacted, "ended at " + position);
      }
    }

    private void check(Call call) {
      Long due = history.higherKey(position);
      if (call.changes() == null) {
        assertTrue(position < compacted, kind + " was reset at " + position);
      } else if (call.changes().isEmpty()) {
        assertTrue(due == null || call.revision() < due, "progress has overtaken " + due);
      } else {
        assertEquals(due, call.revision(), kind.name());
        if (kind != Kind.WATCH || due > compacted) { // else it may lack the previous values
          assertEquals(history.get(due), call.changes());
        }
      }
      position = call.revision();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void blockedListenersLoseNothingSilentlyAndDelayNoOthers(boolean compacts) {
    System.out.println("seed " + seed);
    write();
    for (int round = 0; round < 18; round++) {
      List<Long> revisions = List.copyOf(history.keySet());
      long after = revisions.get(random.nextInt(revisions.size()));
      readers.add(new Reader(Kind.values()[round % Kind.values().length], after));
      for (Reader each : readers) {
        if (random.nextInt(3) == 0 && !each.gate.complete(null)) {
          each.gate = new CompletableFuture<>();
        }
      }
      for (int i = random.nextInt(20); i >= 0; i--) {
        write();
      }
      if (compacts && random.nextInt(5) == 0) {
        compacted = history.lastKey();
        client.kv().compact(compacted).await();
      }
      readers.stream().filter(each -> each.gate.isDone()).forEach(Reader::catchUp);
    }
    readers.forEach(each -> each.gate.complete(null));
    readers.forEach(Reader::catchUp);
  }
}
