package dev.balsa.jepsen.apps;

import dev.balsa.client.KeyRange;
import dev.balsa.client.Kv;
import dev.balsa.client.recipes.KeyRangeCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Threads put and delete keys. Every application has a cache of them, and a copy that a listener of
 * the cache keeps; both must become equal to the store.
 */
final class CacheWorkload implements Workload {

  private static final String PREFIX = "data/";
  private static final int KEYS = 12;

  private record Follower(Application application, KeyRangeCache cache, Map<String, String> copy) {}

  private final AppRun run;
  private final Effects effects;
  private final List<Follower> followers = new ArrayList<>();
  private int writes;

  CacheWorkload(AppRun run) {
    this.run = run;
    effects = new Effects(run);
    run.store.listen(
        (before, after) -> {
          if (after != null && after.key().startsWith(PREFIX)) {
            effects.happened(after.value());
          }
        });
  }

  @Override
  public void start(Application application) {
    application.spawn("cache", this::work);
  }

  private void work(Actor actor) throws InterruptedException {
    actor.persistWhileOpen(() -> follow(actor.application));
    Kv kv = actor.client.kv();
    while (actor.goesOn()) {
      String key = PREFIX + actor.random.nextInt(KEYS);
      String write = "write " + writes++;
      switch (actor.random.nextInt(5)) {
        case 0 -> actor.call("delete", () -> kv.delete(key));
        case 1 -> {
          Duration ttl = Duration.ofSeconds(actor.random.between(2, 4));
          effects.reported(write, actor.call(write, () -> kv.put(key, write, ttl)).failure());
        }
        default -> effects.reported(write, actor.call(write, () -> kv.put(key, write)).failure());
      }
    }
  }

  private void follow(Application application) {
    KeyRangeCache cache = KeyRangeCache.follow(application.client, KeyRange.prefix(PREFIX));
    Map<String, String> copy = new TreeMap<>();
    application.expect("the first load of a cache", cache.ready());
    cache.listen(
        (key, before, after) -> {
          copy.compute(key.utf8(), (any, old) -> after.map(kv -> kv.valueText()).orElse(null));
          application.mayThrow("a listener of a cache");
        });
    followers.add(new Follower(application, cache, copy));
  }

  @Override
  public Optional<Unmet> unmet() {
    Map<String, String> stored = new TreeMap<>();
    run.store.under(PREFIX).forEach(each -> stored.put(each.key(), each.value()));
    return followers.stream()
        .filter(each -> each.application().isActive())
        .flatMap(each -> difference(each, stored).stream())
        .map(what -> new Unmet("cache-differs", what + ", but the store has " + stored))
        .findFirst();
  }

  private static Optional<String> difference(Follower follower, Map<String, String> stored) {
    String name = follower.application().name;
    if (follower.cache().revision() == 0) { // a read would wait, which this thread must not
      return Optional.of("the cache of " + name + " has not loaded");
    }
    Map<String, String> cached = new TreeMap<>();
    try {
      follower.cache().snapshot().forEach((key, kv) -> cached.put(key.utf8(), kv.valueText()));
    } catch (RuntimeException unreadable) {
      return Optional.of("the cache of " + name + " throws " + unreadable);
    }
    if (!cached.equals(stored)) {
      return Optional.of("the cache of " + name + " has " + cached);
    }
    return follower.copy().equals(stored)
        ? Optional.empty()
        : Optional.of("the listener of " + name + " has " + follower.copy());
  }
}
