package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;

import dev.balsa.client.Kv;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Threads compete for keys with {@code putIfAbsent}, and write keys and counters that expire. Each
 * call must say truly whether it has won, and nothing may expire early.
 */
final class ExpiryWorkload implements Workload {

  private static final String PREFIX = "expiring/";
  private static final String COUNTER = PREFIX + "counter";

  /** The number of calls after which other keys are used. */
  private static final int CALLS_PER_KEY = 8;

  private final AppRun run;
  private final Effects effects;

  /** When each write and each counter may expire; only accessed by key. */
  private final Map<String, Long> earliestEnd = new HashMap<>();

  private int calls;

  ExpiryWorkload(AppRun run) {
    this.run = run;
    effects = new Effects(run);
    run.store.listen(this::changed);
  }

  @Override
  public void start(Application application) {
    for (int i = 0; i < run.threads; i++) {
      application.spawn("expiry" + i, this::work);
    }
  }

  private void work(Actor actor) throws InterruptedException {
    Kv kv = actor.client.kv();
    while (actor.goesOn()) {
      String write = "write " + calls;
      int round = calls++ / CALLS_PER_KEY;
      Duration ttl = Duration.ofSeconds(actor.random.between(2, 3));
      long end = run.now() + (long) (ttl.toNanos() * (1 - 2 * run.cluster.maxDrift()));
      BooleanSupplier spansBackup = run.store.spansBackup();
      switch (actor.random.nextInt(4)) {
        case 0 -> {
          earliestEnd.put(write, Long.MAX_VALUE);
          claimed(write, actor.call(write, () -> kv.putIfAbsent(PREFIX + round, write)));
        }
        case 1 -> {
          earliestEnd.put(write, end);
          claimed(write, actor.call(write, () -> kv.putIfAbsent(PREFIX + round, write, ttl)));
        }
        case 2 -> {
          earliestEnd.put(write, end);
          var put = actor.call(write, () -> kv.put(PREFIX + "put" + round, write, ttl));
          effects.reported(write, put.failure());
        }
        default -> {
          earliestEnd.merge(COUNTER + round, end, Math::min);
          actor.call("increment", () -> kv.counter(COUNTER + round, ttl).incrementAndGet());
        }
      }
      if (spansBackup.getAsBoolean()) {
        effects.spannedBackup(write);
      }
    }
  }

  private void claimed(String write, Actor.Outcome<Boolean> outcome) {
    if (Boolean.FALSE.equals(outcome.value())) {
      effects.denied(write, "has returned false");
    } else {
      effects.reported(write, outcome.failure());
    }
  }

  private void changed(Stored before, Stored after) {
    Stored stored = after == null ? before : after;
    if (!stored.key().startsWith(PREFIX)) {
      return;
    }
    boolean isCell = stored.key().startsWith(COUNTER);
    String owner = isCell ? stored.key().substring(0, stored.key().indexOf('#')) : stored.value();
    if (after == null) {
      long earliest = earliestEnd.get(owner);
      // After an outage, a wall clock that is ahead ends keys early, but only those that expire.
      boolean excused =
          earliest != Long.MAX_VALUE
              && run.settings.has(AppFault.CLUSTER)
              && run.cluster.mayHaveWrongDates();
      if (run.now() < earliest && !excused && !run.nemesis.hasRevoked(before.lease())) {
        long end = earliest / MILLI;
        run.violated(
            "expired-early", before + " of " + owner + " should last until " + end + " ms");
      }
    } else if (!isCell) {
      effects.happened(owner);
    } else if (after.lease() == 0
        || run.store.under(owner + "#/").stream().anyMatch(cell -> cell.lease() != after.lease())) {
      run.violated("counter-splits", "the keys of " + owner + " do not expire together");
    }
  }
}
