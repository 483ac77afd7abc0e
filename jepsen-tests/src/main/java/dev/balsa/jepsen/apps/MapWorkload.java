package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;

import dev.balsa.client.MapCache;
import dev.balsa.client.MapIndex;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.jepsen.apps.MapFunction.Kind;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import dev.balsa.jepsen.sim.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Threads use a {@link SharedMap} with few keys, and {@link MapHistory} judges their calls. All
 * threads wake at the same moments, because only calls that overlap share a write or conflict.
 */
final class MapWorkload implements Workload {

  static final String PREFIX = "map/";

  private static final int MAX_UNAWAITED = 6;

  /** Enough records in flight to make a client's other writes wait, and so share a transaction. */
  private static final Map<String, String> BALLAST =
      IntStream.range(0, 8)
          .boxed()
          .collect(Collectors.toMap(String::valueOf, any -> "", (a, b) -> a, TreeMap::new));

  private final AppRun run;
  private final MapHistory history;
  private final List<String> ids;
  private final long periodNanos;
  private final Map<Application, MapCache<String>> caches = new LinkedHashMap<>();

  /** Finds the records of each cache by their letters, in the order of their lengths. */
  private final Map<Application, MapIndex<Integer, String>> indexes = new LinkedHashMap<>();

  /** The last version that the store has got; null before the first. */
  private Stored last;

  MapWorkload(AppRun run) {
    this.run = run;
    history = new MapHistory(run, PREFIX);
    SimRandom random = SimRandom.of(run.seed, "map");
    ids = IntStream.range(0, (int) random.between(3, 6)).mapToObj(i -> "k" + i).toList();
    periodNanos = random.logBetween(400, 2_000) * MILLI;
    run.store.listen(this::changed);
  }

  @Override
  public void start(Application application) {
    application.spawn("map-cache", this::loadCache);
    for (int i = 0; i < 2 + run.threads; i++) {
      application.spawn("map" + i, this::work);
    }
  }

  private static SharedMap<String> mapOf(Actor actor) {
    return actor.client.kv().map(PREFIX, ValueCodec.text());
  }

  private void loadCache(Actor actor) throws InterruptedException {
    do {
      MapCache<String> cache = actor.call("cache", mapOf(actor)::cache).value();
      if (cache != null) {
        var index =
            actor.blocking(
                "indexEach",
                () ->
                    cache.indexEach(
                        it -> it.chars().boxed().toList(), MapIndex.ascending(String::length)));
        if (index.failure() == null) {
          caches.put(actor.application, cache);
          indexes.put(actor.application, index.value());
          return;
        }
      }
    } while (actor.goesOn());
  }

  private void work(Actor actor) throws InterruptedException {
    MapCaller caller = new MapCaller(actor, mapOf(actor), history);
    while (awaitNextPeriod(actor)) {
      for (long left = actor.random.between(0, 3); left > 0 && !run.isStopping(); left--) {
        switch (actor.random.nextInt(11)) {
          case 0 -> caller.get(anyId(actor)).await();
          case 1 -> (actor.random.oneIn(3) ? caller.page(ids) : caller.get(anyId(actor))).await();
          case 2, 3 -> writeWithoutWaiting(actor, caller);
          case 4 -> writeAndReadCache(actor, caller);
          case 5 -> syncAndReadCache(actor, caller);
          default -> write(actor, caller, anyId(actor)).await();
        }
      }
    }
  }

  private boolean awaitNextPeriod(Actor actor) throws InterruptedException {
    actor.sleep(periodNanos - run.now() % periodNanos);
    return actor.application.isActive() && !run.isStopping();
  }

  /** Prefers the first key, so that updates meet there, and transactions have several keys. */
  private String anyId(Actor actor) {
    return actor.random.oneIn(3) ? ids.get(0) : actor.random.pick(ids);
  }

  private MapCaller.Pending<?> write(Actor actor, MapCaller caller, String id) {
    Duration ttl = actor.random.oneIn(4) ? Duration.ofSeconds(actor.random.between(2, 3)) : null;
    return switch (actor.random.nextInt(16)) {
      case 0, 1 -> caller.put(id, ttl);
      case 2 ->
          caller.putAll(
              ids.stream().filter(it -> it.equals(id) || actor.random.nextBoolean()).toList());
      case 3, 4 -> caller.putIfAbsent(id, ttl);
      case 5 -> caller.remove(id);
      case 6 -> caller.compute(id, Kind.REMOVE);
      case 7, 8 -> caller.compute(id, Kind.KEEP);
      case 9, 10 -> caller.compute(id, Kind.REJECT_SOME);
      default -> caller.compute(id, Kind.APPEND);
    };
  }

  /**
   * Sends several writes, and may cancel one. Those of one key have to keep their order, and those
   * of different keys share transactions.
   */
  private void writeWithoutWaiting(Actor actor, MapCaller caller) throws InterruptedException {
    String id = actor.random.nextBoolean() ? anyId(actor) : null;
    List<MapCaller.Pending<?>> writes = new ArrayList<>();
    Map<String, MapCall> latest = new TreeMap<>();
    SharedMap<String> others = actor.client.kv().map("map-ballast/", ValueCodec.text());
    var ballast = actor.blocking("putAll of ballast", () -> others.putAll(BALLAST));
    for (long left = actor.random.between(2, MAX_UNAWAITED); left > 0; left--) {
      MapCaller.Pending<?> next = write(actor, caller, id == null ? anyId(actor) : id);
      next.calls.forEach(call -> call.predecessor = latest.put(call.id, call));
      writes.add(next);
    }
    if (actor.random.oneIn(4)) {
      actor.sleep(actor.random.logBetween(1, 20_000) * 1_000);
      actor.random.pick(writes).cancel();
    }
    writes.forEach(MapCaller.Pending::await);
    if (ballast.failure() == null) {
      var unused = actor.call("await of ballast", ballast::value);
    }
  }

  private void writeAndReadCache(Actor actor, MapCaller caller) {
    MapCache<String> cache = caches.get(actor.application);
    MapCaller.Pending<?> write = write(actor, caller, anyId(actor));
    write.await();
    MapCall call = actor.random.pick(write.calls);
    if (cache != null && call.reported != null && !call.readOnly) {
      run.cluster.count("map reads of own writes");
      caller.readOwnWrite(call, cache);
    }
  }

  private void syncAndReadCache(Actor actor, MapCaller caller) {
    MapCache<String> cache = caches.get(actor.application);
    if (cache != null) {
      run.cluster.count("map reads after a sync");
      caller.readSynced(anyId(actor), cache);
    }
  }

  private void changed(Stored before, Stored after) {
    if (after == null || !after.key().startsWith(PREFIX)) {
      return;
    }
    // Updates only append, so the first word still tells whether the record was put with a TTL.
    if (after.value().startsWith(MapCaller.EXPIRING) != (after.lease() != 0)) {
      run.violated("map-ttl", after + " has '" + after.value() + "' and lease " + after.lease());
    }
    if (before != null && after.value().matches(before.value() + " \\w+ .+")) {
      run.cluster.count("map writes with several updates");
    }
    if (last != null && last.revision() == after.revision() && after.value().contains(" ")) {
      run.cluster.count("map updates in shared transactions");
    }
    last = after;
  }

  @Override
  public Optional<Unmet> unmet() {
    Map<String, String> stored = new TreeMap<>();
    run.store
        .under(PREFIX)
        .forEach(each -> stored.put(each.key().substring(PREFIX.length()), each.value()));
    return caches.keySet().stream()
        .filter(Application::isActive)
        .flatMap(each -> difference(each, stored).stream())
        .map(what -> new Unmet("cache-differs", what + ", but the store has " + stored))
        .findFirst();
  }

  private Optional<String> difference(Application application, Map<String, String> stored) {
    String name = "the map's cache in " + application.name;
    try {
      Map<String, String> cached = caches.get(application).snapshot();
      return cached.equals(stored)
          ? misplaced(indexes.get(application), stored).map(it -> name + " indexes " + it)
          : Optional.of(name + " has " + cached);
    } catch (RuntimeException unreadable) {
      return Optional.of(name + " throws " + unreadable);
    }
  }

  /** Returns a look-up in an index whose result is not that of the stored records. */
  private static Optional<String> misplaced(
      MapIndex<Integer, String> index, Map<String, String> stored) {
    for (int letter : "acipt 123".chars().toArray()) {
      for (int length : List.of(0, 4, 9)) {
        List<String> found = index.atLeast(length).get(letter);
        List<String> expected =
            stored.values().stream()
                .filter(it -> it.indexOf(letter) >= 0 && it.length() >= length)
                .sorted(Comparator.comparingInt(String::length))
                .toList();
        if (!found.equals(expected)) {
          return Optional.of("%s under '%c' from length %d".formatted(found, letter, length));
        }
      }
    }
    return Optional.empty();
  }

  /** An update of each key shows that no fault has left the client's queue of that key stuck. */
  @Override
  public void checkWhenQuiet(Actor actor) {
    MapCaller caller = new MapCaller(actor, mapOf(actor), history);
    ids.forEach(id -> caller.compute(id, Kind.APPEND).await());
  }

  @Override
  public void checkHistory() {
    history.judge();
  }
}
