package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.MapCall.ABSENT;
import static dev.balsa.jepsen.apps.MapCall.REMOVED;

import dev.balsa.client.MapCache;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Makes one thread's calls of a map, and records them with what their outcomes say. */
final class MapCaller {

  /** Begins the value of a record with a time to live. */
  static final String EXPIRING = "t";

  /** One object, so that the search takes removals of unknown outcome for interchangeable. */
  @SuppressWarnings("UnnecessaryLambda")
  private static final UnaryOperator<String> REMOVAL = old -> MapCall.exists(old) ? REMOVED : null;

  private final Actor actor;
  private final SharedMap<String> map;
  private final MapHistory history;

  /** A call that the thread has made, and not awaited yet. */
  final class Pending<T> {
    /** One for each key. */
    final List<MapCall> calls;

    private final String what;
    private final Actor.Outcome<Reply<T>> sent;
    private final Consumer<Actor.Outcome<T>> interpreter;
    private boolean cancelled;

    private Pending(
        List<MapCall> calls, Supplier<Reply<T>> request, Consumer<Actor.Outcome<T>> interpreter) {
      this.calls = calls;
      this.interpreter = interpreter;
      what = calls.get(0).what;
      sent = actor.blocking(what, request::get);
    }

    void cancel() {
      cancelled = sent.failure() == null && sent.value().cancel(true);
    }

    void await() {
      Actor.Outcome<T> outcome =
          sent.failure() == null
              ? actor.call("await of " + what, sent::value)
              : new Actor.Outcome<>(null, sent.failure());
      Throwable failure = outcome.failure();
      for (MapCall call : calls) {
        history.end(call);
        call.denied = Effects.rulesOutEffect(failure);
        call.result = failure == null ? "returns" : "fails with " + failure;
      }
      interpreter.accept(outcome);
      AppRun run = actor.application.run;
      if (failure instanceof CancellationException
          && !cancelled
          && !run.settings.has(AppFault.CANCEL)) {
        run.violated("write-result", what + " ends as cancelled, but its caller has waited");
      }
    }
  }

  MapCaller(Actor actor, SharedMap<String> map, MapHistory history) {
    this.actor = actor;
    this.map = map;
    this.history = history;
  }

  private MapCall begin(String id, String what) {
    return history.begin(id, actor.name + " " + what + " on " + id);
  }

  private <T> Pending<T> send(
      List<MapCall> calls, Supplier<Reply<T>> request, Consumer<T> onResult) {
    return new Pending<>(
        calls,
        request,
        outcome -> {
          if (outcome.failure() == null) {
            onResult.accept(outcome.value());
          }
        });
  }

  Pending<?> get(String id) {
    MapCall call = begin(id, "get");
    return send(List.of(call), () -> map.get(id), value -> call.read(value.orElse(ABSENT)));
  }

  /** Reads these keys, which are all that the map can have, as one page. */
  Pending<?> page(List<String> ids) {
    List<MapCall> calls = ids.stream().map(id -> begin(id, "page")).toList();
    return send(
        calls,
        () -> map.page(null, ids.size()),
        page -> {
          Map<String, String> values = new TreeMap<>();
          page.entries().forEach(each -> values.put(each.id(), each.value()));
          calls.forEach(call -> call.read(values.getOrDefault(call.id, ABSENT)));
        });
  }

  /**
   * @param ttl null for none
   */
  Pending<?> put(String id, Duration ttl) {
    MapCall call = beginPut(id, "put", history.newName(ttl == null ? "p" : EXPIRING));
    return send(
        List.of(call),
        () -> ttl == null ? map.put(id, call.written) : map.put(id, call.written, ttl),
        revision -> {
          call.reported = call.possible;
          call.revision = revision;
          call.result = "returns revision " + revision;
        });
  }

  Pending<?> putAll(List<String> ids) {
    List<MapCall> calls = new ArrayList<>();
    Map<String, String> records = new TreeMap<>();
    for (String id : ids) {
      records.put(id, history.newName("a"));
      calls.add(beginPut(id, "putAll", records.get(id)));
    }
    return send(
        calls, () -> map.putAll(records), none -> calls.forEach(it -> it.reported = it.possible));
  }

  private MapCall beginPut(String id, String method, String value) {
    MapCall call = begin(id, method + " " + value);
    call.written = value;
    call.possible = old -> old.equals(REMOVED) ? null : value;
    return call;
  }

  /**
   * @param ttl null for none
   */
  Pending<?> putIfAbsent(String id, Duration ttl) {
    String value = history.newName(ttl == null ? "i" : EXPIRING);
    MapCall call = begin(id, "putIfAbsent " + value);
    call.written = value;
    call.possible = old -> old.equals(ABSENT) ? value : null;
    return send(
        List.of(call),
        () -> ttl == null ? map.putIfAbsent(id, value) : map.putIfAbsent(id, value, ttl),
        created -> {
          if (created) {
            call.changed(ABSENT, value);
          } else {
            call.reported = old -> MapCall.exists(old) ? old : null;
            call.readOnly = true;
            call.result = "returns false";
          }
        });
  }

  Pending<?> remove(String id) {
    MapCall call = begin(id, "remove");
    call.possible = REMOVAL;
    return send(
        List.of(call),
        () -> map.remove(id),
        removed -> {
          if (removed) {
            call.reported = REMOVAL;
            call.result = "returns true";
          } else {
            call.read(ABSENT);
          }
        });
  }

  Pending<?> compute(String id, MapFunction.Kind kind) {
    String name = history.newName("c");
    MapFunction function = new MapFunction(kind, name, actor.application);
    MapCall call = begin(id, "compute " + name + " " + kind);
    call.possible = function::possibleResult;
    return new Pending<>(
        List.of(call), () -> map.compute(id, function), outcome -> function.report(call, outcome));
  }

  /** Reads a key from a cache after a sync, which makes that read linearizable. */
  void readSynced(String id, MapCache<String> cache) {
    MapCall read = begin(id, "cache after sync");
    read.fromCache = true;
    boolean synced = actor.call("sync", cache::sync).failure() == null;
    var outcome = synced ? actor.blocking("a read of the cache", () -> cache.get(id)) : null;
    history.end(read);
    if (synced && outcome.failure() == null) {
      read.read(outcome.value().orElse(ABSENT));
    }
  }

  /** Reads the key of a write that has succeeded from a cache that has waited for that write. */
  void readOwnWrite(MapCall write, MapCache<String> cache) {
    if (actor.call("awaitOwnWrites", cache::awaitOwnWrites).failure() == null) {
      MapCall read = history.beginReadAfter(write, actor.name + " cache after " + write.what);
      var outcome = actor.blocking("a read of the cache", () -> cache.get(write.id));
      history.end(read);
      if (outcome.failure() == null) {
        read.read(outcome.value().orElse(ABSENT));
      }
    }
  }
}
