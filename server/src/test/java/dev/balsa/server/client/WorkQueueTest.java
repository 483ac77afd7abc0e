package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.DeadLetter;
import dev.balsa.client.recipes.NewTask;
import dev.balsa.client.recipes.QueueStatus;
import dev.balsa.client.recipes.Stm;
import dev.balsa.client.recipes.TaskRun;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.WorkQueues;
import dev.balsa.client.recipes.Worker;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.cluster.Relay;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tasks are added once, run at least once, and are held by one worker at a time. */
@Timeout(120)
class WorkQueueTest extends OnAQueue {

  private static void block() throws InterruptedException {
    new CountDownLatch(1).await();
  }

  private List<DeadLetter> awaitDead(int count) {
    return Eventually.value(
        "dead letters",
        () -> WorkQueues.of(client).deadLetters(NAME, null, 10),
        dead -> dead.size() == count);
  }

  private void revokeWorkers() {
    keys("state/workers/").forEach(each -> client.leases().revoke(each.lease()).await());
  }

  @Test
  void twoWorkersRunMoreTasksThanTheyKeepInMemoryOnceEach() throws Exception {
    List<String> values = IntStream.range(0, 1_200).mapToObj(n -> "t" + n).sorted().toList();
    values.stream().map(queue::add).toList().forEach(Reply::await);
    start(quick(queue, 32), _ -> {});
    start(quick(elsewhere(Duration.ZERO), 32), _ -> {});
    awaitEmpty();
    assertEquals(values, started.stream().sorted().toList());
  }

  @Test
  void aTaskIsAddedOnlyIfItsTransactionCommits() throws Exception {
    client.kv().commit(Txn.when(Compare.exists("no")).then(queue.addOp("refused"))).await();
    Stm stm = Stm.with(client);
    assertThrows(
        ArithmeticException.class,
        () ->
            stm.execute(
                tx -> {
                  queue.add(tx, "thrown");
                  throw new ArithmeticException();
                }));
    assertThrows(IllegalStateException.class, () -> stm.run(_ -> queue.add("beside the tx")));
    Txn twice = Txn.of(Put.of("order", "1"), queue.addOp("txn"));
    client.kv().commit(twice).await();
    client.kv().commit(twice).await();
    stm.execute(tx -> queue.add(tx, "stm"));
    start(quick(queue, 1), _ -> {});
    awaitEmpty();
    assertEquals(List.of("txn", "stm"), List.copyOf(started));
  }

  @Test
  void anIdIsTakenUntilItsTaskIsDoneOrCancelled() throws Exception {
    NewTask<String> task = NewTask.of("a").withId("größe/#job/%");
    assertTrue(queue.add(task.dueAt(Instant.MAX)).await());
    assertFalse(queue.add(task).await());
    assertFalse(client.kv().commit(Txn.of(queue.addOp(task))).await().txn(0).succeeded());
    assertEquals(false, Stm.with(client).run(tx -> queue.add(tx, task)));
    assertTrue(queue.cancel("größe/#job/%"));
    assertFalse(queue.cancel("größe/#job/%"));
    awaitEmpty();

    CountDownLatch end = new CountDownLatch(1);
    start(quick(queue, 2), _ -> end.await());
    assertEquals(true, Stm.with(client).run(tx -> queue.add(tx, task) && !queue.add(tx, task)));
    assertEquals("a", started.take());
    assertFalse(queue.add(task).await());
    assertFalse(queue.cancel("größe/#job/%"), "it is running");
    end.countDown();
    awaitEmpty();
    assertTrue(queue.add(task).await());
  }

  @Test
  void anIdHoldsAtTheWeakestIsolation() {
    NewTask<String> task = NewTask.of("a").withId("id");
    WorkQueue<String> other = elsewhere(Duration.ZERO);
    boolean added =
        Stm.with(client)
            .isolation(Stm.Isolation.READ_COMMITTED)
            .run(
                tx -> {
                  boolean free = queue.add(tx, task);
                  CompletableFuture.runAsync(() -> other.add(task).await()).join();
                  return free;
                });
    assertFalse(added);
    assertEquals(1, queue.status().backlog());
  }

  @Test
  void onlyADelayedTaskDependsOnTheClockOfTheWorker() throws Exception {
    queue.add(NewTask.of("later").dueIn(HOUR)).await();
    start(quick(queue, 1), _ -> {});
    elsewhere(Duration.ofDays(1)).add("now").await();
    assertEquals("now", started.take());
    Instant due = Instant.now().plusMillis(50);
    queue.add(NewTask.of("soon").dueAt(due)).await();
    assertEquals("soon", started.take());
    assertFalse(Instant.now().isBefore(due));
    assertEquals(1, queue.status().delayed());
  }

  @Test
  void aTaskThatKeepsFailingBecomesADeadLetterThatCanBeRetriedOrDeleted() throws Exception {
    start(
        quick(queue, 1).attempts(3).instance("a"),
        task -> {
          throw new IOException("refused in attempt " + task.attempt() + " \ud800");
        });
    queue.add(NewTask.of("a").withId("id")).await();
    DeadLetter dead = awaitDead(1).getFirst();
    assertEquals(3, started.size());
    assertEquals("java.io.IOException: refused in attempt 3 ?", dead.error());
    assertEquals(
        List.of(Optional.of("id"), 3, "a"), List.of(dead.id(), dead.attempts(), dead.instance()));
    assertEquals("\"a\"", client.kv().get(dead.valueKey()).await().orElseThrow().valueText());

    WorkQueues queues = WorkQueues.of(client);
    assertTrue(queue.add(NewTask.of("b").withId("id").dueIn(HOUR)).await(), "the ID is free");
    assertThrows(IllegalStateException.class, () -> queues.retry(NAME, dead.uid()));
    assertTrue(queue.cancel("id"));
    queues.retry(NAME, dead.uid());
    awaitDead(1);
    assertEquals(6, started.size());
    queues.delete(NAME, dead.uid());
    assertThrows(NoSuchElementException.class, () -> queues.delete(NAME, dead.uid()));
    awaitEmpty();
  }

  @Test
  void aTaskThatWaitsForItsNextAttemptCanBeCancelled() throws Exception {
    start(
        quick(queue, 1).backoff(HOUR, HOUR),
        _ -> {
          throw new IOException();
        });
    queue.add(NewTask.of("a").withId("id").inGroup("g")).await();
    Eventually.equal(1L, () -> queue.status().delayed());
    assertTrue(queue.cancel("id"));
    awaitEmpty();
  }

  @Test
  void aTaskThatIsFinishedInItsOwnTransactionIsNotRepeated() throws Exception {
    BlockingQueue<Throwable> secondFinish = new LinkedBlockingQueue<>();
    start(
        quick(queue, 1),
        task -> {
          Put result = Put.of("result", task.value());
          assertFalse(task.finish(Txn.when(Compare.exists("no")).then(result)).succeeded());
          assertTrue(task.finish(Txn.of(result)).succeeded());
          secondFinish.add(assertThrows(RuntimeException.class, () -> task.finish(Txn.of(result))));
          throw new IOException("too late");
        });
    queue.add("a").await();
    assertInstanceOf(TaskRun.NotHeldException.class, secondFinish.take());
    awaitEmpty();
    assertEquals(1, client.kv().get("result").await().orElseThrow().version());
    assertEquals(1, started.size());
  }

  @Test
  void aHandlerThatIgnoresAFalseConditionOfItsFinishHasFailed() {
    start(quick(queue, 1).attempts(1), task -> task.finish(Txn.when(Compare.exists("no"))));
    queue.add("a").await();
    assertTrue(awaitDead(1).getFirst().error().contains("a condition of its finish was false"));
  }

  @Test
  void anStmCanFinishATaskAndAddTheNextWithItsId() throws Exception {
    start(
        quick(queue, 2),
        task ->
            Stm.with(client)
                .execute(
                    tx -> {
                      task.finish(tx);
                      if (task.value().length() < 3) {
                        queue.add(tx, NewTask.of(task.value() + "+").withId("id").inGroup("g"));
                      }
                    }));
    queue.add(NewTask.of("a").withId("id").inGroup("g")).await();
    assertEquals(List.of("a", "a+", "a++"), next(3));
    awaitEmpty();
  }

  @Test
  void aWorkerThatLosesItsLeaseIsInterruptedAndFencedAndItsAttemptsCount() throws Exception {
    BlockingQueue<TaskRun<String>> runs = new LinkedBlockingQueue<>();
    start(
        quick(queue, 1).attempts(1),
        task -> {
          runs.add(task);
          block();
        });
    queue.add("a").await();
    TaskRun<String> first = runs.take();
    revokeWorkers();
    TaskRun<String> second = runs.take();
    assertEquals(List.of(first.uid(), 2), List.of(second.uid(), second.attempt()));
    assertTrue(second.fence() > first.fence() && second.isHeld() && !first.isHeld());
    assertThrows(TaskRun.NotHeldException.class, () -> first.finish(Txn.of(Put.of("late", ""))));
    assertThrows(Stm.ConditionFailedException.class, () -> Stm.with(client).execute(first::finish));
    revokeWorkers();
    assertTrue(awaitDead(1).getFirst().error().contains("cut short"));
  }

  @Test
  void theTasksOfAnInstanceThatHasDiedGoToAWorkerThatStartsLater() throws Exception {
    try (BalsaClient dying = BalsaClient.connect(server.endpoints())) {
      start(quick(WorkQueue.of(dying, NAME, String.class), 1), _ -> block());
      queue.add("a").await();
      assertEquals("a", started.take());
    }
    revokeWorkers();
    assertEquals(1, queue.status().backlog());
    assertTrue(queue.status().oldestDueAge().isPositive());
    start(quick(queue, 1), _ -> {});
    assertEquals("a", started.take());
    awaitEmpty();
  }

  @Test
  void aBusyWorkerKeepsNoTaskFromAnIdleOne() throws Exception {
    IntStream.range(0, 6).forEach(n -> queue.add("t" + n).await());
    start(quick(queue, 2), _ -> block());
    assertEquals(Set.of("t0", "t1"), Set.copyOf(next(2)));
    start(quick(elsewhere(Duration.ZERO), 4), _ -> block());
    assertEquals(Set.of("t2", "t3", "t4", "t5"), Set.copyOf(next(4)));
    assertEquals(6, queue.status().running());
  }

  @Test
  void closingLetsATaskEndAndHandsBackTheRestWithoutCountingTheAttempt() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    Worker worker =
        start(
            quick(queue, 2),
            task -> {
              try {
                (task.value().equals("short") ? end : new CountDownLatch(1)).await();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // and returns with its work undone
              }
            });
    queue.add("short").await();
    queue.add("long").await();
    next(2);
    worker.shutdown();
    end.countDown();
    Eventually.equal(1L, () -> queue.status().running());
    worker.close(Duration.ZERO);
    CompletableFuture<Integer> attempt = new CompletableFuture<>();
    start(quick(queue, 1), task -> attempt.complete(task.attempt()));
    assertEquals(List.of("long", 1), List.of(started.take(), attempt.get()));
  }

  @Test
  void anUnreadableTaskWaitsForAWorkerThatCanReadItAndStopsOnlyItsGroup() throws Exception {
    ValueCodec<String> old =
        ValueCodec.ofText(text -> text, json -> String.valueOf(Integer.parseInt(json, 1, 2, 10)));
    queue.add(NewTask.of("new").inGroup("g")).await();
    queue.add(NewTask.of("1").inGroup("g")).await();
    queue.add(NewTask.of("2").inGroup("h")).await();
    start(quick(WorkQueue.of(client, NAME, old), 1).attempts(1), _ -> {});
    assertEquals("2", started.take());
    Eventually.until("it is marked", () -> queue.status().unreadable().isPresent());
    start(quick(queue, 1), task -> assertEquals(1, task.attempt()));
    assertEquals(List.of("new", "1"), next(2));
    awaitEmpty();
  }

  @Test
  void anOperatorSeesTheQueuesAndCanDeleteAWaitingTask() {
    queue.add(NewTask.of("a").dueAt(Instant.now().minus(HOUR))).await();
    queue.add(NewTask.of("b").dueIn(HOUR)).await();
    WorkQueue.of(client, NAME + "/inner", String.class).add("c").await();
    WorkQueues queues = WorkQueues.of(client);
    List<QueueStatus> all = queues.list("");
    assertEquals(List.of(NAME, NAME + "/inner"), all.stream().map(QueueStatus::name).toList());
    assertEquals(List.of(1L, 1L), List.of(all.get(0).backlog(), all.get(0).delayed()));
    assertEquals(1, all.get(0).oldestDueAge().toHours());
    keys("values/").forEach(each -> queues.delete(NAME, each.keyText().replaceAll(".*/", "")));
    assertEquals(Optional.empty(), queues.status(NAME));
  }

  @Test
  void aStrayKeyStopsNoTask() throws Exception {
    client.kv().put(NAME + "/#queue/state/due/ready/0", "{}").await();
    client.kv().put(NAME + "/#queue/state/running/0", "?").await();
    queue.add(NewTask.of("damaged").inGroup("g")).await();
    Bytes member = keys("state/groups/").getFirst().key();
    client.kv().delete(Delete.key(member)).await();
    client.kv().put(member, Bytes.of("?")).await();
    closedLater(quick(queue, 1).start(task -> started.add(task.value())));
    queue.add("a").await();
    assertEquals("a", started.take());
  }

  @Test
  void aQueueMayNotLieInsideAMap() {
    var unused = client.kv().map("orders/", String.class);
    assertThrows(
        IllegalArgumentException.class, () -> WorkQueue.of(client, "orders/q", String.class));
    assertThrows(IllegalArgumentException.class, () -> client.kv().map("queues/", String.class));
  }

  @Test
  @Tag("extended")
  void lostResponsesCostNoAttempt() throws Exception {
    String endpoint = server.endpoints()[0];
    Relay relay =
        closedLater(new Relay(Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1))));
    BalsaClient behind = closedLater(BalsaClient.connect(relay.endpoint()));
    List<String> values = IntStream.range(0, 600).mapToObj(n -> "t" + n).sorted().toList();
    values.stream().map(queue::add).toList().forEach(Reply::await);
    start(
        quick(WorkQueue.of(behind, NAME, String.class), 8).attempts(1),
        task -> {
          if (task.value().endsWith("00")) {
            relay.drop();
          }
        });
    awaitEmpty();
    assertEquals(values, started.stream().sorted().toList());
  }
}
