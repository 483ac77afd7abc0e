package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapFeed;
import dev.balsa.client.MapIndex;
import dev.balsa.client.Op;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Compares indexes and feeds with a list of all revisions. A new server that has replayed a longer
 * and compacted history forces a reload, and one with a shorter history is a restored one.
 */
@Timeout(120)
class IndexAndFeedModelTest {

  private static final int GROUPS = 3;
  private static final int IDS = 24;
  private static final int FIRST_REVISION = 1;

  /** Enough for a reload to take several pages. */
  private static final int LARGE = 400_000;

  private record Row(String id, int group, int rank, int serial, int padding) {
    /** None, or two that may be the same. */
    List<Integer> tags() {
      return serial % 4 == 0 ? List.of() : List.of(group, serial % GROUPS);
    }

    String format() {
      return id + "," + group + "," + rank + "," + serial + "," + " ".repeat(padding);
    }

    static Row parse(String text) {
      String[] parts = text.split(",", -1);
      int[] numbers = Stream.of(parts).skip(1).limit(3).mapToInt(Integer::parseInt).toArray();
      return new Row(parts[0], numbers[0], numbers[1], numbers[2], parts[4].length());
    }
  }

  /** A call of a listener, with what the cache's index had then. A reset has null as changes. */
  private record Call(int revision, Set<String> changes, List<Row> indexed) {}

  private final long seed = Long.getLong("fuzz.seed", 162);
  private final Random random = new Random(seed);

  /** The records at each revision. */
  private final List<Map<String, Row>> history = new ArrayList<>(List.of(Map.of(), Map.of()));

  private int serial;
  private int compacted;
  private volatile EmbeddedBalsa serving = EmbeddedBalsa.start();
  private final BalsaClient client =
      BalsaClient.builder()
          .endpoints("cluster")
          .channels(name -> serving.member(0).channelBuilder())
          .build();
  private final SharedMap<Row> map = mapOf(client);
  private final MapCache<Row> cache = map.cache().await();
  private final MapIndex<String, Row> all = cache.index(row -> "all");

  @AfterEach
  void close() {
    client.close();
    serving.close();
  }

  private static SharedMap<Row> mapOf(BalsaClient owner) {
    return owner.kv().map("m/", ValueCodec.ofText(Row::format, Row::parse));
  }

  private int head() {
    return history.size() - 1;
  }

  private void addRevision(int changes, int padding) {
    Map<String, Row> next = new TreeMap<>(history.get(head()));
    for (int i = changes; i > 0; i--) { // the last is a put, so that something changes
      String id = "id" + random.nextInt(IDS);
      if (i > 1 && random.nextInt(3) == 0) {
        next.remove(id);
      } else {
        next.put(id, new Row(id, random.nextInt(GROUPS), random.nextInt(9) - 4, ++serial, padding));
      }
    }
    history.add(next);
  }

  private Stream<String> changedIds(int revision) {
    Map<String, Row> before = history.get(revision - 1);
    Map<String, Row> after = history.get(revision);
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .filter(id -> !Objects.equals(before.get(id), after.get(id)));
  }

  private void store(EmbeddedBalsa server, int revision) {
    SharedMap<Row> target = mapOf(server.client());
    Map<String, Row> after = history.get(revision);
    Op[] ops =
        changedIds(revision)
            .map(
                id -> after.containsKey(id) ? target.putOp(id, after.get(id)) : target.removeOp(id))
            .toArray(Op[]::new);
    assertEquals(revision, server.client().kv().commit(Txn.when().then(ops)).await().revision());
  }

  private void replaceTheServer(int compactAt) {
    EmbeddedBalsa next = EmbeddedBalsa.start();
    for (int revision = FIRST_REVISION + 1; revision <= head(); revision++) {
      store(next, revision);
    }
    compacted = compactAt;
    if (compactAt > 0) {
      next.client().kv().compact(compactAt).await();
    }
    EmbeddedBalsa last = serving;
    serving = next;
    last.close();
  }

  private final class Reader implements MapFeed.Listener<Row> {
    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private final boolean ofCache;
    private final MapFeed<Row> feed;
    private int position;

    Reader(boolean ofCache, int after) {
      this.ofCache = ofCache;
      position = after;
      feed = ofCache ? cache.feed(after, this) : map.feed(after, this);
    }

    @Override
    public void changed(long revision, List<MapFeed.Change<Row>> changes) {
      Set<String> texts = new TreeSet<>();
      changes.forEach(
          it -> texts.add(it.id() + it.before().orElse(null) + it.after().orElse(null)));
      calls.add(new Call((int) revision, texts, all.get("all")));
    }

    @Override
    public void reset(long revision) {
      calls.add(new Call((int) revision, null, all.get("all")));
    }

    void check(boolean expectsReset) {
      Eventually.equal(
          head(), () -> calls.isEmpty() ? position : calls.get(calls.size() - 1).revision());
      assertEquals(expectsReset, calls.stream().anyMatch(each -> each.changes() == null));
      for (Call each : calls) {
        int revision = each.revision();
        if (each.changes() != null) {
          assertEquals(position + 1, revision);
          assertEquals(
              changedIds(revision)
                  .map(id -> id + history.get(revision - 1).get(id) + history.get(revision).get(id))
                  .collect(Collectors.toSet()),
              each.changes());
        }
        assertTrue(
            !ofCache
                || history.stream()
                    .skip(revision)
                    .anyMatch(state -> List.copyOf(state.values()).equals(each.indexed())),
            "the index had a whole revision that was not older than " + revision);
        position = revision;
      }
      calls.clear();
      assertFalse(feed.ended().isDone());
    }
  }

  private void checkIndex(MapIndex<Integer, Row> index, Comparator<Row> order) {
    checkIndex(index, order, (row, group) -> row.group() == group);
  }

  /** Checks an index by tags, whole and in a random range of ranks. */
  private void checkRanges(MapIndex<Integer, Row> index, Comparator<Row> order) {
    MapIndex<Integer, Row> view = index;
    BiPredicate<Row, Integer> matches = (row, tag) -> row.tags().contains(tag);
    for (int bounds = 0; bounds < 4; bounds++) {
      checkIndex(view, order, matches);
      int rank = random.nextInt(11) - 5;
      int kind = random.nextInt(4);
      view =
          List.of(view.below(rank), view.atMost(rank), view.above(rank), view.atLeast(rank))
              .get(kind);
      matches =
          matches.and(
              (row, tag) ->
                  List.of(
                          row.rank() < rank,
                          row.rank() <= rank,
                          row.rank() > rank,
                          row.rank() >= rank)
                      .get(kind));
    }
  }

  private void checkIndex(
      MapIndex<Integer, Row> index, Comparator<Row> order, BiPredicate<Row, Integer> matches) {
    for (int group = 0; group <= GROUPS; group++) {
      int wanted = group;
      List<Row> expected =
          history.get(head()).values().stream()
              .filter(row -> matches.test(row, wanted))
              .sorted(order)
              .toList();
      assertEquals(expected, index.get(group));
      assertEquals(expected.size(), index.count(group));
      List<Row> paged = new ArrayList<>();
      String cursor = null;
      do {
        SharedMap.Page<Row> page = index.page(group, cursor, 1 + random.nextInt(4));
        page.entries().forEach(each -> paged.add(each.value()));
        cursor = page.next();
      } while (cursor != null);
      assertEquals(expected, paged);
    }
  }

  @Test
  void indexesAndFeedsAgreeWithTheModelThroughReloadsAndRestores() {
    System.out.println("seed " + seed);
    Comparator<Row> byRank = Comparator.comparingInt(Row::rank).thenComparing(Row::id);
    var plain = cache.index(Row::group);
    var down = cache.index(Row::group, MapIndex.descending(Row::rank));
    var tagged = cache.indexEach(Row::tags);
    var taggedUp = cache.indexEach(Row::tags, MapIndex.ascending(Row::rank));
    var taggedDown = cache.indexEach(Row::tags, MapIndex.descending(Row::rank));
    List<Reader> readers = List.of(new Reader(true, 0), new Reader(false, 0));
    readers.forEach(each -> each.check(true));
    List<String> faults = new ArrayList<>(List.of("reload", "reload", "restore", "restore"));
    Collections.shuffle(faults, random);
    faults.add(faults.size() - 1, "large reload");
    for (String fault : faults) {
      for (int round = 0; round < 5; round++) {
        for (int i = 1 + random.nextInt(8); i > 0; i--) {
          addRevision(1 + random.nextInt(5), 0);
          store(serving, head());
        }
        cache.sync().await();
        checkIndex(tagged, Comparator.comparing(Row::id), (row, tag) -> row.tags().contains(tag));
        checkRanges(taggedUp, byRank);
        checkRanges(taggedDown, byRank.reversed());
        readers.forEach(each -> each.check(false));
        int after = 1 + random.nextInt(head());
        Reader resumed = new Reader(random.nextBoolean(), after);
        resumed.check(after < compacted);
        resumed.feed.close();
        checkIndex(plain, Comparator.comparing(Row::id));
        checkIndex(down, byRank.reversed());
      }
      if (fault.equals("restore")) {
        history.subList(head() - random.nextInt(5), history.size()).clear();
        replaceTheServer(0);
      } else {
        for (int i = 0; i < 30; i++) {
          addRevision(2, fault.equals("reload") ? 0 : LARGE);
        }
        replaceTheServer(head());
      }
      readers.forEach(each -> each.check(true));
      checkRanges(taggedUp, byRank);
      checkIndex(plain, Comparator.comparing(Row::id));
      checkIndex(down, byRank.reversed());
      checkIndex(cache.index(Row::group, MapIndex.ascending(Row::rank)), byRank);
    }
  }
}
