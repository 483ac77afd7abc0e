package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.TaskLedger.QUEUE;
import static dev.balsa.jepsen.apps.TaskLedger.RECORDS;

import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.recipes.DeadLetter;
import dev.balsa.client.recipes.Stm;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.WorkQueues;
import dev.balsa.jepsen.apps.Actor.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** A thread that adds tasks in every way, cancels them, and retries or deletes dead letters. */
final class TaskProducer {

  private final Actor actor;
  private final AppRun run;
  private final TaskPlans plans;
  private final TaskLedger ledger;
  private final WorkQueue<TaskPlan> queue;

  TaskProducer(Actor actor, TaskPlans plans, TaskLedger ledger) {
    this.actor = actor;
    this.plans = plans;
    this.ledger = ledger;
    run = actor.application.run;
    queue = WorkQueue.of(actor.client, QUEUE, plans.codec(false));
  }

  void work() throws InterruptedException {
    while (actor.goesOn()) {
      switch (actor.random.nextInt(10)) {
        case 0 -> addWithoutWaiting();
        case 1, 2 -> addInTxn();
        case 3 -> addInStm();
        case 4 -> cancel();
        case 5 -> replace();
        case 6 -> handleDeadLetter();
        default -> add(plans.draw(actor.application, plans.drawGroup()));
      }
    }
  }

  /** Returns whether the addition was acknowledged. */
  boolean add(TaskPlan plan) {
    var report = ledger.adding(plan);
    Outcome<Boolean> outcome = actor.call("add " + plan, () -> queue.add(plan.toTask()));
    report.accept(outcome.value(), outcome.failure());
    return Boolean.TRUE.equals(outcome.value());
  }

  /** Returns one to four tasks, all of one group or of none. */
  private List<TaskPlan> drawSeveral() {
    String group = plans.drawGroup();
    return Stream.generate(() -> plans.draw(actor.application, group))
        .limit(actor.random.between(1, 4))
        .toList();
  }

  private void addWithoutWaiting() {
    List<TaskPlan> tasks = drawSeveral();
    var reports = tasks.stream().map(ledger::adding).toList();
    List<Outcome<Reply<Boolean>>> calls = new ArrayList<>();
    for (TaskPlan plan : tasks) {
      calls.add(actor.blocking("add " + plan, () -> queue.add(plan.toTask())));
    }
    long lastRevision = 0;
    for (int i = 0; i < tasks.size(); i++) {
      TaskPlan plan = tasks.get(i);
      Outcome<Reply<Boolean>> call = calls.get(i);
      Outcome<Boolean> outcome =
          call.failure() == null
              ? actor.call("the reply for " + plan, call::value)
              : new Outcome<>(null, call.failure());
      reports.get(i).accept(outcome.value(), outcome.failure());
      if (Boolean.TRUE.equals(outcome.value()) && plan.group() != null && !run.store.isRestored()) {
        long revision = ledger.addedAt(plan).orElse(lastRevision);
        if (revision < lastRevision) {
          run.violated("task-order", plan + " has overtaken an earlier call of its thread");
        }
        lastRevision = revision;
      }
    }
  }

  private void addInTxn() {
    List<TaskPlan> tasks = drawSeveral();
    var reports = tasks.stream().map(ledger::adding).toList();
    Outcome<TxnResult> outcome =
        actor.call(
            "a Txn with " + tasks,
            () -> {
              Txn txn = Txn.of();
              for (TaskPlan plan : tasks) {
                txn = txn.then(queue.addOp(plan.toTask()), Put.of(RECORDS + plan.name(), ""));
              }
              return actor.client.kv().commit(txn);
            });
    report(reports, outcome, (result, i) -> result.txn(2 * i).succeeded());
  }

  private void addInStm() {
    List<TaskPlan> tasks = drawSeveral();
    var reports = tasks.stream().map(ledger::adding).toList();
    Stm stm = anyStm(actor);
    Outcome<List<Boolean>> outcome =
        actor.blocking(
            "an Stm with " + tasks,
            () -> stm.run(tx -> tasks.stream().map(plan -> addWithRecord(tx, plan)).toList()));
    report(reports, outcome, List::get);
  }

  private boolean addWithRecord(Stm.Tx tx, TaskPlan plan) {
    tx.put(RECORDS + plan.name(), "");
    return queue.add(tx, plan.toTask());
  }

  static Stm anyStm(Actor actor) {
    return Stm.with(actor.client).isolation(actor.random.pick(List.of(Stm.Isolation.values())));
  }

  private static <T> void report(
      List<BiConsumer<Boolean, Throwable>> reports,
      Outcome<T> outcome,
      BiFunction<T, Integer, Boolean> resultOf) {
    for (int i = 0; i < reports.size(); i++) {
      Boolean result = outcome.failure() == null ? resultOf.apply(outcome.value(), i) : null;
      reports.get(i).accept(result, outcome.failure());
    }
  }

  private void cancel() {
    String id = plans.drawId();
    var report = ledger.cancelling(id);
    Outcome<Boolean> outcome = actor.blocking("cancel " + id, () -> queue.cancel(id));
    report.accept(outcome.value(), outcome.failure());
  }

  /** Passes an ID on within one commit. */
  private void replace() {
    TaskPlan plan = plans.draw(actor.application, plans.drawId(), plans.drawGroup());
    var reports = List.of(ledger.cancelling(plan.id()), ledger.adding(plan));
    Stm stm = anyStm(actor);
    Outcome<List<Boolean>> outcome =
        actor.blocking(
            "replace by " + plan,
            () -> stm.run(tx -> List.of(queue.cancel(tx, plan.id()), addWithRecord(tx, plan))));
    report(reports, outcome, List::get);
  }

  private void handleDeadLetter() {
    WorkQueues queues = WorkQueues.of(actor.client);
    List<DeadLetter> dead =
        actor.blocking("dead letters", () -> queues.deadLetters(QUEUE, null, 4)).value();
    if (dead == null || dead.isEmpty()) {
      return;
    }
    String uid = actor.random.pick(dead).uid();
    boolean deletes = actor.random.oneIn(3);
    actor.blocking(
        (deletes ? "delete " : "retry ") + uid,
        () -> {
          try {
            if (deletes) {
              ledger.deleting(uid);
              queues.delete(QUEUE, uid);
            } else {
              queues.retry(QUEUE, uid);
            }
          } catch (NoSuchElementException | IllegalStateException goneOrIdTaken) {
            actor.note("is refused: " + goneOrIdTaken.getMessage());
          }
          return true;
        });
  }
}
