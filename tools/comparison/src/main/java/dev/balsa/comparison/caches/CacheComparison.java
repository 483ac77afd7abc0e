package dev.balsa.comparison.caches;

import com.hazelcast.core.HazelcastInstance;
import dev.balsa.client.BalsaClient;
import dev.balsa.comparison.process.WorkDirectory;
import dev.balsa.comparison.table.MedianTable;
import dev.balsa.comparison.users.RecordCount;
import dev.balsa.comparison.users.User;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Measures the caches, and prints a table in Markdown. */
public final class CacheComparison {

  private static final String USAGE =
      """
      usage: run caches [--records COUNT]
        --records  in each cache, 1000 or more; default: 200000
      With the default, it takes about three minutes and 6 GB of memory.""";

  private static final int WARM_UP_ROUNDS = 2;
  private static final int ROUNDS = 7;
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
  private static final int READ_IDS = 4_096;
  private static final int WRITES_AT_ONCE = 1_000;

  /** Beside the readers, this many records change in each interval. */
  private static final int CHANGES = 10;

  private static final long CHANGE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final int records;
  private final ExecutorService readers;
  private final Random random = new Random(1);
  private final MedianTable table = new MedianTable();
  private final Map<String, Cache> caches = new LinkedHashMap<>();
  private final int[] readNumbers;
  private int version = 100;

  private CacheComparison(int records, ExecutorService readers) {
    this.records = records;
    this.readers = readers;
    readNumbers = random.ints(READ_IDS, 0, records).toArray();
  }

  /** Exits with 2 if the arguments are wrong. */
  public static void main(String[] args) throws IOException {
    OptionalInt count = RecordCount.parse(args, 200_000);
    if (count.isEmpty()) {
      boolean asked = List.of(args).contains("--help");
      (asked ? System.out : System.err).println(USAGE);
      System.exit(asked ? 0 : 2);
    }
    int records = count.getAsInt();
    WorkDirectory work = WorkDirectory.create();
    HazelcastInstance hazelcast = HazelcastCache.startMember();
    try (EmbeddedBalsa member =
            EmbeddedBalsa.builder().directory(work.folder("balsa")).listen().start();
        BalsaClient client = member.clientBuilder().requestTimeout(User.LOAD_TIMEOUT).build();
        ExecutorService readers = Executors.newFixedThreadPool(2)) {
      BalsaCaches balsa = new BalsaCaches(client);
      balsa.store(records);
      CacheComparison comparison = new CacheComparison(records, readers);
      comparison.weigh(member.endpoints().getFirst());
      comparison.time(kind -> kind.load(balsa, hazelcast, records));
      System.out.println(comparison.table);
    } finally {
      hazelcast.shutdown();
    }
    work.finish(false);
  }

  private void weigh(String endpoint) throws IOException {
    for (CacheKind kind : CacheKind.values()) {
      table.add("bytes a record", kind.title, CacheMemory.bytesPerRecord(kind, records, endpoint));
    }
  }

  private void time(Function<CacheKind, Cache> loader) {
    for (CacheKind kind : CacheKind.values()) {
      loader.apply(kind).close(); // for the JIT compiler
    }
    for (CacheKind kind : CacheKind.values()) {
      System.gc(); // so that no system pays for the garbage of another
      long began = System.nanoTime();
      caches.put(kind.title, loader.apply(kind));
      table.add("the load, µs a record", kind.title, (System.nanoTime() - began) / 1e3 / records);
    }
    requireEqualPages();
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      MedianTable results = round < 0 ? new MedianTable() : table;
      caches.forEach((name, cache) -> measure(name, cache, results));
    }
    caches.values().forEach(Cache::close);
  }

  private void requireEqualPages() {
    List<List<User>> pages =
        caches.values().stream()
            .filter(Cache.Indexed.class::isInstance)
            .map(each -> ((Cache.Indexed) each).page(User.tenant(0)))
            .distinct()
            .toList();
    if (pages.size() != 1 || pages.getFirst().size() != Cache.Indexed.PAGE) {
      throw new IllegalStateException("the systems disagree on a page: " + pages);
    }
  }

  private void measure(String name, Cache cache, MedianTable results) {
    String[] keys =
        Arrays.stream(readNumbers).mapToObj(it -> cache.key(User.id(it))).toArray(String[]::new);
    readAll(cache, keys); // fills a near cache
    results.add("a read by ID, ns", name, read(cache, keys));
    results.add("the same, two readers while changes arrive", name, readBesideChanges(cache, keys));
    results.add("a write, µs", name, write(cache) / 1e3);
    if (cache instanceof Cache.Indexed indexed) {
      double nanos = repeat(() -> indexed.page(User.tenant(random.nextInt(User.TENANTS))));
      results.add("a page of " + Cache.Indexed.PAGE + ", µs", name, nanos / 1e3);
    }
  }

  private static double read(Cache cache, String[] keys) {
    return repeat(() -> readAll(cache, keys)) / keys.length;
  }

  /** The caches throw unless they find the record, so the compiler cannot drop a read. */
  private static void readAll(Cache cache, String[] keys) {
    for (String key : keys) {
      cache.get(key);
    }
  }

  private double readBesideChanges(Cache cache, String[] keys) {
    var one = CompletableFuture.supplyAsync(() -> read(cache, keys), readers);
    var other = CompletableFuture.supplyAsync(() -> read(cache, keys), readers);
    for (long due = System.nanoTime(); !one.isDone() || !other.isDone(); ) {
      cache.write(changes(CHANGES));
      due += CHANGE_INTERVAL_NANOS;
      LockSupport.parkNanos(due - System.nanoTime());
    }
    return (one.join() + other.join()) / 2;
  }

  private double write(Cache cache) {
    long nanos = 0;
    long written = 0;
    while (nanos < TURN_NANOS) {
      Map<String, User> changed = changes(WRITES_AT_ONCE);
      long began = System.nanoTime();
      cache.write(changed);
      nanos += System.nanoTime() - began;
      written += changed.size();
    }
    return (double) nanos / written;
  }

  private Map<String, User> changes(int count) {
    version++;
    Map<String, User> changed = new HashMap<>();
    for (int i = 0; i < count; i++) {
      User user = User.of(random.nextInt(records), version);
      changed.put(user.id(), user);
    }
    return changed;
  }

  /** Returns the mean time of a task in one turn. */
  private static double repeat(Runnable task) {
    long began = System.nanoTime();
    for (long count = 1; ; count++) {
      task.run();
      long nanos = System.nanoTime() - began;
      if (nanos >= TURN_NANOS) {
        return (double) nanos / count;
      }
    }
  }
}
