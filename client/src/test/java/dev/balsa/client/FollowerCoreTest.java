package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.RangeRequest;
import dev.balsa.client.FollowerCore.Commit;
import dev.balsa.client.FollowerCore.End;
import dev.balsa.client.FollowerCore.Follow;
import dev.balsa.client.FollowerCore.Form;
import dev.balsa.client.FollowerCore.Read;
import dev.balsa.client.FollowerCore.Retry;
import dev.balsa.client.FollowerCore.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The decisions of a follower and its pager, without threads or servers. */
class FollowerCoreTest {

  private static final Bytes LARGE = Bytes.wrap(new byte[400_000]);

  private final FollowerCore<CacheEntry<KeyValue>> core =
      new FollowerCore<>(
          Pager.of(Get.prefix("k").request(), true),
          new Form<>(Bytes.EMPTY, CacheEntry::of, CacheEntry::isVersionOf, true),
          bytes -> {});
  private final NavigableMap<Bytes, KeyValue> store = new TreeMap<>();
  private SortedTree<CacheEntry<KeyValue>> content = SortedTree.empty();
  private final List<Commit<CacheEntry<KeyValue>>> commits = new ArrayList<>();
  private final List<Long> limits = new ArrayList<>();
  private long revision = 1;

  private KeyValue put(int number, Bytes value) {
    KeyValue stored = new KeyValue(Bytes.of("k" + number), value, 1, ++revision, 1, 0);
    store.put(stored.key(), stored);
    return stored;
  }

  private static KeyValue valueOf(CacheEntry<KeyValue> entry) {
    return entry == null ? null : entry.value;
  }

  private void fill(int count, Bytes value) {
    for (int i = 0; i < count; i++) {
      put(i, value);
    }
  }

  private GetResult page(Step<CacheEntry<KeyValue>> step) {
    RangeRequest request = ((Read) step.effect()).request();
    limits.add(request.getLimit());
    return PagerTest.read(store, request, revision);
  }

  private void load(boolean hasListeners) {
    commits.clear();
    limits.clear();
    Step<CacheEntry<KeyValue>> step = core.began(0);
    while (step.effect() instanceof Read) {
      step = core.pageRead(page(step), content, 0, hasListeners);
      if (step.commit() != null) {
        commits.add(step.commit());
        for (var each : step.commit().changes()) {
          SortedTree.Position<CacheEntry<KeyValue>> key = CacheEntry.at(each.key().toByteArray());
          assertEquals(content.find(key), each.before());
          content = content.with(key, each.after());
        }
      }
    }
    assertEquals(new Follow(revision), step.effect());
    assertEquals(
        List.copyOf(store.values()),
        content.slice(0, content.size()).stream().map(each -> each.value).toList());
  }

  @Test
  void aLoadCommitsExactlyTheDifferences() {
    long seed = Long.getLong("fuzz.seed", 161);
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    for (int round = 0; round < 200; round++) {
      for (int i = random.nextInt(60); i > 0; i--) {
        KeyValue stored = put(random.nextInt(80), Bytes.EMPTY);
        if (random.nextBoolean()) {
          store.remove(stored.key());
        }
      }
      load(false);
      assertEquals(1, commits.size());
      commits
          .get(0)
          .changes()
          .forEach(each -> assertNotEquals(valueOf(each.before()), valueOf(each.after())));
    }
  }

  @Test
  void aReloadRemovesTheKeysThatAnEmptyPageCovers() {
    fill(3_000, Bytes.wrap(new byte[100_000]));
    load(true);
    store.subMap(Bytes.of("k15"), Bytes.of("k7")).clear();
    load(true);
    assertEquals(2_110, commits.get(0).changes().size());
  }

  @Test
  void pagesFollowTheBytesInBothDirections() {
    fill(10_000, Bytes.EMPTY);
    load(false);
    assertEquals(List.of(16L, 256L, 4_096L), limits.subList(0, 3));
    store.clear();
    fill(30, LARGE);
    load(false);
    assertEquals(List.of(16L, 10L, 10L), limits);
  }

  @Test
  void onlyTheFirstLoadAndOneAfterAFullHeapCommitEarly() {
    fill(60, LARGE);
    load(false);
    assertFalse(commits.get(0).whole());
    assertTrue(commits.get(commits.size() - 1).whole());
    load(false);
    assertEquals(List.of(new Commit<CacheEntry<KeyValue>>(List.of(), 0, revision, true)), commits);
    fill(60, LARGE);
    load(false);
    assertEquals(1, commits.size());
    for (boolean hasListeners : List.of(true, false)) {
      core.failed(new UnavailableException("", new OutOfMemoryError()), false);
      fill(60, LARGE);
      load(hasListeners);
      assertEquals(hasListeners, commits.get(0).whole());
    }
  }

  @Test
  void aPageFromAfterARestoreIsNotUsed() {
    fill(1, Bytes.EMPTY);
    Step<CacheEntry<KeyValue>> step = core.pageRead(page(core.began(0)), content, 1, false);
    assertEquals(new Step<CacheEntry<KeyValue>>(null, new Retry(0, null)), step);
  }

  @Test
  void eachChangeOfABatchFollowsTheOneBeforeIt() {
    KeyValue first = put(1, Bytes.EMPTY);
    load(false);
    KeyValue second = put(1, Bytes.EMPTY);
    List<WatchEvent> events =
        List.of(
            new WatchEvent(WatchEvent.Type.DELETE, first, Optional.empty()),
            new WatchEvent(WatchEvent.Type.PUT, second, Optional.empty()));
    var changes = core.changed(events, revision, content).commit().changes();
    assertEquals(first, changes.get(0).before().value);
    assertNull(changes.get(1).before());
  }

  @Test
  void aReadThatHasWorkedOnceIsRepeatedUnlessItIsForbiddenOrHopeless() {
    RuntimeException noRoute = new InvalidRequestException("404", null);
    core.began(0);
    assertEquals(new End(noRoute), core.failed(noRoute, false).effect());
    load(false);
    core.began(0);
    assertInstanceOf(Retry.class, core.failed(noRoute, false).effect());
    assertInstanceOf(End.class, core.failed(noRoute, true).effect());
    assertInstanceOf(End.class, core.failed(new NotAllowedException("", null), false).effect());
  }

  @Test
  void loadsThatCompactionsKeepOvertakingAreReported() {
    RuntimeException compacted = new CompactedException("", 0, null);
    List<Boolean> reported = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      core.began(0);
      reported.add(((Retry) core.failed(compacted, false).effect()).failure() != null);
    }
    assertEquals(List.of(false, false, true), reported);
  }
}
