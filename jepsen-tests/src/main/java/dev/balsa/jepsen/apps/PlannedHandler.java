package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.TaskLedger.RESULTS;

import dev.balsa.client.Compare;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.recipes.TaskRun;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import dev.balsa.jepsen.apps.TaskLedger.Claim;
import dev.balsa.jepsen.apps.TaskPlan.Behavior;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The handler of one worker. It works for a while, and then does what the task's plan says. */
final class PlannedHandler implements Worker.Handler<TaskPlan> {

  private final QueueWorkload workload;
  private final Actor actor;
  private final String instance;
  private final WorkQueue<TaskPlan> queue;
  private final AppRun run;
  private final TaskLedger ledger;

  PlannedHandler(QueueWorkload workload, Actor actor, String instance, WorkQueue<TaskPlan> queue) {
    this.workload = workload;
    this.actor = actor;
    this.instance = instance;
    this.queue = queue;
    run = actor.application.run;
    ledger = workload.ledger;
  }

  @Override
  public void handle(TaskRun<TaskPlan> task) throws IOException, InterruptedException {
    actor.note("begins %s of %s as %s".formatted(task, task.value(), instance));
    run.cluster.count(task.attempt() > 1 ? "attempts repeated" : "attempts");
    Optional<Claim> claim = begin(task);
    try {
      work(task, claim);
      end(task, claim);
    } catch (IOException | RuntimeException | InjectedError e) {
      if (!(e instanceof IOException) && !Actor.isDocumented(e)) {
        run.fail(e); // the worker would only repeat the task
      }
      failed(task, claim);
      throw e;
    }
  }

  /** Returns the attempt's claim. After a restore, another worker's may have replaced it. */
  private Optional<Claim> begin(TaskRun<TaskPlan> task) {
    TaskPlan plan = task.value();
    Optional<Claim> claim =
        ledger.claim(task.uid(), task.fence()).filter(it -> it.instance.equals(instance));
    if (claim.map(it -> it.hasBegun).orElse(true) && !run.store.isRestored()) {
      run.violated("two-holders", instance + " runs " + plan + " without a claim of its own");
    }
    claim.ifPresent(it -> it.hasBegun = true);
    if (task.attempt() < 1 || task.attempt() > ledger.maxAttempts()) {
      run.violated("task-attempts", plan + " has its attempt " + task.attempt());
    }
    long earlyMillis = plan.dueMillis() - actor.application.process.wallMillis();
    if (earlyMillis > 0 && !run.settings.has(AppFault.DATE)) {
      run.violated("task-early", plan + " starts " + earlyMillis + " ms before it is due");
    }
    return claim;
  }

  private static void failed(TaskRun<TaskPlan> task, Optional<Claim> claim) {
    if (task.isHeld()) {
      claim.ifPresent(it -> it.hasFailed = true);
    }
  }

  /** Some handlers ignore an interrupt for a while, and then go on as if nothing had happened. */
  private void work(TaskRun<TaskPlan> task, Optional<Claim> claim) throws InterruptedException {
    Holders holders = workload.holdersOf(task.value());
    long workerRevision = claim.map(it -> it.workerRevision).orElse(0L);
    var belief = holders.granted(actor.application, task.fence(), workerRevision, false);
    try {
      if (run.hasFaults() && actor.random.nextBoolean()) {
        holders.hold(actor, belief, Holders.Source.CLOCK, task::isHeld);
      } else if (task.isHeld()) {
        belief.confirm(Holders.Source.CLOCK);
      }
    } catch (InterruptedException e) {
      run.cluster.count("handlers interrupted");
      if (actor.random.nextBoolean()) {
        throw e;
      }
      actor.sleep(actor.random.logBetween(1, 5_000) * MILLI);
    }
  }

  private void end(TaskRun<TaskPlan> task, Optional<Claim> claim)
      throws IOException, InterruptedException {
    Behavior behavior = task.value().behavior();
    actor.application.mayThrow("the handler of a task");
    if (behavior == Behavior.THROWS || (run.hasFaults() && actor.random.oneIn(12))) {
      throw new IOException("the handler fails");
    } else if (behavior == Behavior.KILLS && run.hasFaults() && actor.application.isActive()) {
      run.cluster.count("tasks that kill");
      failed(task, claim);
      actor.application.kill();
      throw new ProcessEndedError();
    } else if (behavior == Behavior.FINISHES_IN_TXN || behavior == Behavior.FINISHES_IN_STM) {
      finish(task, behavior == Behavior.FINISHES_IN_STM);
      actor.application.mayThrow("a handler that has finished its task");
      return;
    } else if (behavior == Behavior.WAITS) {
      workload.awaitOthers(actor);
    }
    if (task.isHeld()) {
      ledger.returned(task.uid(), task.fence());
    }
  }

  /** It does not ask whether it still holds the task: the commit has to find that out. */
  private void finish(TaskRun<TaskPlan> task, boolean inStm) {
    TaskPlan plan = task.value();
    String key = RESULTS + plan.name();
    String result = "the result of %s by %s at %d".formatted(plan.name(), instance, task.fence());
    List<TaskPlan> followUps =
        run.hasFaults() && actor.random.oneIn(4)
            ? List.of(
                workload.plans.draw(actor.application, inStm ? plan.id() : null, plan.group()))
            : List.of();
    Supplier<List<Boolean>> commit =
        inStm
            ? () -> finishInStm(task, key, result, followUps)
            : () -> finishInTxn(task, Put.of(key, result), followUps);
    report(result, followUps.stream().map(ledger::adding).toList(), commit);
  }

  private List<Boolean> finishInStm(
      TaskRun<TaskPlan> task, String key, String result, List<TaskPlan> followUps) {
    return TaskProducer.anyStm(actor)
        .run(
            tx -> {
              task.finish(tx);
              tx.put(key, result);
              return followUps.stream().map(next -> queue.add(tx, next.toTask())).toList();
            });
  }

  private List<Boolean> finishInTxn(TaskRun<TaskPlan> task, Put result, List<TaskPlan> followUps) {
    if (actor.random.oneIn(8)) {
      // Its condition is false, so the task must stay.
      TxnResult unused = task.finish(Txn.when(Compare.exists("nothing")).then(result));
    }
    Txn txn = Txn.of(result);
    for (TaskPlan next : followUps) {
      txn = txn.then(queue.addOp(next.toTask()));
    }
    TxnResult done = task.finish(txn);
    return followUps.stream().map(_ -> done.txn(1).succeeded()).toList();
  }

  private void report(
      String result,
      List<BiConsumer<Boolean, Throwable>> additions,
      Supplier<List<Boolean>> commit) {
    BooleanSupplier spansBackup = run.store.spansBackup();
    List<Boolean> added;
    try {
      added = commit.get();
    } catch (RuntimeException e) {
      if (spansBackup.getAsBoolean()) {
        ledger.effects.spannedBackup(result);
      }
      ledger.effects.reported(result, e);
      additions.forEach(each -> each.accept(null, e));
      throw e;
    }
    ledger.effects.reported(result, null);
    additions.forEach(each -> each.accept(added.getFirst(), null));
  }
}
