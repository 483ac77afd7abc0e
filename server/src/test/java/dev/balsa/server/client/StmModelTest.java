package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.recipes.Stm;
import dev.balsa.client.recipes.Stm.Isolation;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.testkit.BalsaTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Random transactions of two clients, compared with a map that applies them one at a time. */
@BalsaTest(shared = true)
class StmModelTest {

  private static final int KEYS = 5;
  private static final String ABSENT = "absent";

  /** One run of a function, and the last revision that was acknowledged before its call. */
  private record Run(
      Isolation level, long notBefore, Map<String, String> reads, Map<String, String> writes) {}

  private final Queue<Run> runs = new ConcurrentLinkedQueue<>();
  private final NavigableMap<Long, Run> commits = new ConcurrentSkipListMap<>();
  private final AtomicLong acknowledged = new AtomicLong();

  @Test
  void everyRunSeesWhatItsIsolationLevelPromises(EmbeddedBalsa balsa) throws Exception {
    long seed = Long.getLong("fuzz.seed", 1);
    System.out.println("seed " + seed);
    try (BalsaClient other = balsa.clientBuilder().build();
        BalsaClient main = balsa.clientBuilder().build();
        ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> workers = new ArrayList<>();
      for (int i = 0; i < 24; i++) {
        Random random = new Random(100 * seed + i);
        BalsaClient used = i < 2 ? other : main;
        String name = "t" + i;
        workers.add(threads.submit(() -> work(used, random, name)));
      }
      for (Future<?> each : workers) {
        each.get();
      }
    }
    NavigableMap<Long, Map<String, String>> model = new TreeMap<>(Map.of(0L, Map.of()));
    commits.forEach(
        (revision, run) -> {
          Map<String, String> state = new HashMap<>(model.lastEntry().getValue());
          assertTrue(run.level == Isolation.READ_COMMITTED || has(state, run.reads), run::toString);
          state.putAll(run.writes);
          model.put(revision, state);
        });
    for (Run run : runs) {
      var states = model.tailMap(model.floorKey(run.notBefore)).values();
      boolean oneRevision = run.level.name().startsWith("SERIALIZABLE");
      assertTrue(!oneRevision || states.stream().anyMatch(it -> has(it, run.reads)), run::toString);
      run.reads.forEach(
          (key, value) ->
              assertTrue(
                  states.stream().anyMatch(it -> has(it, Map.of(key, value))), run::toString));
    }
    assertTrue(commits.size() > 100);
    model.lastEntry().getValue().forEach((key, value) -> assertEquals(value, stored(balsa, key)));
  }

  private static String stored(EmbeddedBalsa balsa, String key) {
    return balsa.client().kv().get(key).await().map(it -> it.valueText()).orElse(ABSENT);
  }

  private static boolean has(Map<String, String> state, Map<String, String> reads) {
    return reads.entrySet().stream()
        .allMatch(read -> read.getValue().equals(state.getOrDefault(read.getKey(), ABSENT)));
  }

  private void work(BalsaClient client, Random random, String name) {
    List<Isolation> levels = List.of(Isolation.values());
    for (int call = 0; call < 20; call++) {
      Isolation level = levels.get(random.nextInt(levels.size()));
      long steps = random.nextLong();
      String value = name + "/" + call;
      long notBefore = acknowledged.get();
      Stm.Committed<Run> committed =
          Stm.with(client)
              .isolation(level)
              .commit(
                  tx -> {
                    Run run = new Run(level, notBefore, new HashMap<>(), new HashMap<>());
                    runs.add(run);
                    play(tx, new Random(steps), value, run);
                    return run;
                  });
      if (!committed.value().writes.isEmpty()) {
        commits.put(committed.revision(), committed.value());
        acknowledged.accumulateAndGet(committed.revision(), Math::max);
      }
    }
  }

  private static void play(Stm.Tx tx, Random random, String value, Run run) {
    for (int step = random.nextInt(5); step >= 0; step--) {
      String key = "k" + random.nextInt(KEYS);
      int choice = random.nextInt(10);
      if (choice < 6) {
        String found = tx.get(key).orElse(ABSENT);
        if (run.writes.containsKey(key)) {
          assertEquals(run.writes.get(key), found);
        } else {
          String first = run.reads.putIfAbsent(key, found);
          assertTrue(first == null || first.equals(found) || run.level == Isolation.READ_COMMITTED);
        }
      } else if (choice < 9) {
        tx.put(key, value);
        run.writes.put(key, value);
      } else {
        tx.delete(key);
        run.writes.put(key, ABSENT);
        tx.put(value, ""); // so that the commit has a revision of its own
      }
    }
  }
}
