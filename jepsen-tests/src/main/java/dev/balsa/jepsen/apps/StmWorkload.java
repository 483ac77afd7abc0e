package dev.balsa.jepsen.apps;

import dev.balsa.client.recipes.Stm;
import dev.balsa.client.recipes.Stm.Isolation;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Threads move money between three accounts in transactions, which read them in any order. Each
 * account counts its changes, and each transfer leaves a receipt.
 */
final class StmWorkload implements Workload {

  private static final String ACCOUNT = "stm/account/";
  private static final String RECEIPT = "stm/receipt/";
  private static final List<Isolation> LEVELS =
      List.of(Isolation.SERIALIZABLE_SNAPSHOT, Isolation.SERIALIZABLE, Isolation.REPEATABLE_READS);

  private final AppRun run;
  private final Effects effects;

  private int transfers;

  private record Account(long changes, long balance) {
    static final Account NEW = new Account(0, 0);

    static Account of(String value) {
      String[] parts = value.split(" ", -1);
      return new Account(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    String plus(long amount) {
      return (changes + 1) + " " + (balance + amount);
    }
  }

  StmWorkload(AppRun run) {
    this.run = run;
    effects = new Effects(run);
    run.store.listen(this::check);
  }

  @Override
  public void start(Application application) {
    for (int i = 0; i < run.threads + 2; i++) {
      application.spawn("stm" + i, this::work);
    }
  }

  private void work(Actor actor) throws InterruptedException {
    while (actor.goesOn()) {
      String receipt = RECEIPT + transfers++;
      Isolation level = actor.random.pick(LEVELS);
      List<String> keys = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        keys.add(actor.random.nextInt(keys.size() + 1), ACCOUNT + i);
      }
      List<String> read = keys.subList(0, 2 + actor.random.nextInt(2));
      List<Account> atCall = read.stream().map(this::stored).toList();
      boolean writes = !actor.random.oneIn(5);
      BooleanSupplier spansBackup = run.store.spansBackup();
      Stm stm = Stm.with(actor.client).isolation(level);
      Actor.Blocking<Long> transfer =
          () ->
              stm.execute(
                  tx -> {
                    List<Account> seen = read.stream().map(key -> read(tx, key)).toList();
                    checkReads(level, atCall, seen);
                    dawdle(actor);
                    if (writes) {
                      tx.put(read.get(0), seen.get(0).plus(-1));
                      tx.put(read.get(1), seen.get(1).plus(1));
                      tx.put(receipt, "");
                    }
                  });
      Throwable failure = actor.blocking(receipt, transfer).failure();
      if (spansBackup.getAsBoolean()) {
        effects.spannedBackup(receipt);
      }
      if (writes) {
        effects.reported(receipt, failure);
      }
    }
  }

  private static Account read(Stm.Tx tx, String key) {
    return tx.get(key).map(Account::of).orElse(Account.NEW);
  }

  private Account stored(String key) {
    return run.store.under(key).stream()
        .map(each -> Account.of(each.value()))
        .findFirst()
        .orElse(Account.NEW);
  }

  /** Now and then a function is slow, or throws. */
  private static void dawdle(Actor actor) {
    if (actor.random.oneIn(10)) {
      try {
        actor.sleep(actor.shortTime().toNanos());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    actor.application.mayThrow("the function of a transaction");
  }

  /** A restore takes values back, and may repeat the revisions that a commit compares. */
  private void checkReads(Isolation level, List<Account> atCall, List<Account> seen) {
    if (run.store.isRestored()) {
      return;
    }
    for (int i = 0; i < seen.size(); i++) {
      if (seen.get(i).changes() < atCall.get(i).changes()) {
        run.violated("stm-stale", "a function read " + seen + ", called after " + atCall);
      }
    }
    if (level != Isolation.REPEATABLE_READS
        && seen.size() == 3
        && seen.stream().mapToLong(Account::balance).sum() != 0) {
      run.violated("stm-snapshot", "no revision has the accounts " + seen);
    }
  }

  private void check(Stored before, Stored after) {
    if (after != null && after.key().startsWith(RECEIPT)) {
      effects.happened(after.key());
      if (before != null && !run.store.isRestored()) {
        run.violated("write-twice", after.key() + " was committed twice");
      }
    } else if (after != null && after.key().startsWith(ACCOUNT) && !run.store.isRestored()) {
      Account old = before == null ? Account.NEW : Account.of(before.value());
      if (Account.of(after.value()).changes() != old.changes() + 1) {
        run.violated("stm-update-lost", after.key() + " went from " + old + " to " + after.value());
      }
    }
  }
}
