package dev.balsa.jepsen.apps;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Compare;
import dev.balsa.client.DeleteResult;
import dev.balsa.client.Header;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.PutResult;
import dev.balsa.client.Reply;
import dev.balsa.client.Txn;
import dev.balsa.client.env.Recovery;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import dev.balsa.jepsen.sim.SimRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Plain puts, transactions and deletes on two keys. Each takes effect at most once, and its result
 * tells what it did. The value of a put is its name.
 */
final class WriteWorkload implements Workload {

  private static final String FIRST_KEY = "writes/first";
  private static final String SECOND_KEY = "writes/second";

  private final AppRun run;
  private final SimRandom random;
  private final Effects effects;
  private final PipelinedWrites pipelined;

  /** What each write did; twice only if a restore has undone it. Only accessed by key. */
  private final Map<String, List<Applied>> applied = new HashMap<>();

  private int writes;

  /** The deletes that may have removed a key, less the keys that were removed. */
  private int spareDeletes;

  private record Change(String key, long revision, Optional<String> previous) {}

  private record Applied(Change change, BooleanSupplier survives) {}

  WriteWorkload(AppRun run) {
    this.run = run;
    random = SimRandom.of(run.seed, "writes");
    effects = new Effects(run);
    pipelined = new PipelinedWrites(run);
    run.store.listen(this::changed);
  }

  @Override
  public void start(Application application) {
    for (int i = 0; i <= run.threads; i++) {
      application.spawn("writer" + i, this::work);
    }
    application.spawn("pipeline", pipelined::work);
  }

  private void work(Actor actor) throws InterruptedException {
    while (actor.goesOn()) {
      var unused = actor.call("write " + writes, () -> send(actor.client));
    }
  }

  /** Sends the next write, and checks its outcome. */
  Reply<?> send(BalsaClient client) {
    String name = "write " + writes++;
    Put first = Put.of(FIRST_KEY, name).returningPrevious();
    Put second = Put.of(SECOND_KEY, name).returningPrevious();
    return switch (random.nextInt(3)) {
      case 0 ->
          follow(
              name, client.kv().put(first), result -> change(FIRST_KEY, result.header(), result));
      case 1 ->
          follow(
              name,
              client.kv().commit(Txn.when(Compare.absent(FIRST_KEY)).then(first).orElse(second)),
              result ->
                  change(
                      result.succeeded() ? FIRST_KEY : SECOND_KEY, result.header(), result.put(0)));
      default -> delete(client);
    };
  }

  private static Change change(String key, Header header, PutResult put) {
    return new Change(key, header.revision(), put.previous().map(KeyValue::valueText));
  }

  private <T> Reply<T> follow(String name, Reply<T> reply, Function<T, Change> claim) {
    return check(
        reply,
        (result, failure) -> {
          effects.reported(name, failure);
          if (failure == null) {
            Change claimed = claim.apply(result);
            List<Change> real = applied.get(name).stream().map(Applied::change).toList();
            if (!real.contains(claimed)) {
              run.violated("write-result", name + " returns " + claimed + ", but did " + real);
            }
          }
        });
  }

  private Reply<DeleteResult> delete(BalsaClient client) {
    spareDeletes++;
    return check(
        client.kv().delete(FIRST_KEY),
        (result, failure) -> {
          if (failure == null && result.deleted() == 0) {
            useDelete();
          }
        });
  }

  /** A future would hide what the check throws. */
  private <T> Reply<T> check(Reply<T> reply, BiConsumer<T, Throwable> check) {
    Recovery.whenDone(
        reply, (result, failure) -> run.after(0, () -> check.accept(result, failure)), run::fail);
    return reply;
  }

  private void useDelete() {
    if (--spareDeletes < 0 && run.nemesis.restoredNanos() < 0) {
      run.violated("write-twice", "more keys were deleted than the results of the deletes say");
    }
  }

  private void changed(Stored before, Stored after) {
    if (after == null) {
      if (before.key().equals(FIRST_KEY)) {
        useDelete();
      }
    } else if (after.key().equals(FIRST_KEY) || after.key().equals(SECOND_KEY)) {
      List<Applied> earlier = applied.computeIfAbsent(after.value(), any -> new ArrayList<>());
      if (earlier.stream().anyMatch(each -> each.survives().getAsBoolean())) {
        run.violated("write-twice", after.value() + " has taken effect twice");
      }
      var change =
          new Change(after.key(), after.revision(), Optional.ofNullable(before).map(Stored::value));
      earlier.add(new Applied(change, run.store.survives()));
      effects.happened(after.value());
    }
  }
}
