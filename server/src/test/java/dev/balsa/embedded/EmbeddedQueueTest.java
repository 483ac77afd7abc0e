package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyRange;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Put;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.NewTask;
import dev.balsa.client.recipes.QueueStatus;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A work queue with a test's clock, a full store and a narrow user. */
@Timeout(120)
class EmbeddedQueueTest {

  private static final Duration HOUR = Duration.ofHours(1);

  private final List<String> ran = new CopyOnWriteArrayList<>();

  @Test
  void advancingTheClockRunsTheTasksAndRetriesThatBecameDue() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().breakable().start()) {
      WorkQueue<String> queue = WorkQueue.of(balsa.client(), "q", String.class);
      try (Worker _ =
          queue
              .worker(2)
              .backoff(HOUR, HOUR)
              .start(
                  task -> {
                    ran.add(task.value() + task.attempt());
                    if (task.value().equals("flaky") && task.attempt() == 1) {
                      throw new IOException();
                    }
                  })) {
        queue.add(NewTask.of("flaky").inGroup("g").dueIn(HOUR)).await();
        queue.add(NewTask.of("next").inGroup("g")).await();
        balsa.faults().advanceClock(HOUR);
        assertEquals(List.of("flaky1"), ran);
        balsa.faults().advanceClock(HOUR);
        assertEquals(List.of("flaky1", "flaky2", "next1"), ran);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"quota-backend-bytes", "balsa-heap-share-bytes"})
  @Tag("extended")
  void aFullStoreRefusesTasksButRetriesAndFinishesThoseThatItHas(String limit) {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .flag(limit, "4000000")
            .flag("auto-compaction-retention", "0")
            .start()) {
      BalsaClient client = balsa.client();
      WorkQueue<String> queue = WorkQueue.of(client, "q", String.class);
      for (String value : List.of("dead", "flaky")) {
        queue.add(NewTask.of(value + " ".repeat(20_000)).withId(value).inGroup("g")).await();
      }
      for (int length : List.of(20_000, 500, 0)) {
        assertThrows(
            RetryLaterException.class,
            () -> {
              while (true) {
                client.kv().put("fill/" + UUID.randomUUID() + "x".repeat(length), "").await();
              }
            });
      }
      // Recent writes are overestimated, so a few may still fit. The reserve would take thousands.
      WorkQueue<String> other = WorkQueue.of(client, "other", String.class);
      assertThrows(
          RetryLaterException.class,
          () -> {
            for (int i = 0; i < 200; i++) {
              other.add("one more").await();
            }
          });
      Duration brief = Duration.ofMillis(1);
      try (Worker _ =
          queue
              .worker(1)
              .attempts(2)
              .backoff(brief, brief)
              .start(
                  task -> {
                    ran.add(task.value().strip());
                    if (task.attempt() == 1 || task.value().startsWith("dead")) {
                      throw new IOException("\0".repeat(9_000));
                    }
                    task.finish(Txn.of(Put.of("receipt", "sent")));
                  })) {
        Eventually.equal(List.of("dead", "dead", "flaky", "flaky"), () -> ran);
      }
      assertEquals("sent", client.kv().get("receipt").await().orElseThrow().valueText());
      QueueStatus status = queue.status();
      assertEquals(List.of(0L, 1L), List.of(status.backlog(), status.deadLetters()));
    }
  }

  @Test
  @Tag("extended")
  void resultsThatAreLargerThanTheirTasksLeaveRoomForLocks() {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .flag("quota-backend-bytes", "4000000")
            .flag("auto-compaction-retention", "0")
            .start()) {
      BalsaClient client = balsa.client();
      WorkQueue<String> queue = WorkQueue.of(client, "q", String.class);
      for (int i = 0; i < 1_000; i++) {
        queue.add("small").await();
      }
      Worker worker =
          queue.work(
              1,
              task -> {
                Txn result = Txn.of(Put.of("receipts/" + task.uid(), "x".repeat(8_000)));
                Txn finishing = result.then(Delete.key("q/#queue/state/running/none"));
                try {
                  client.kv().commit(finishing).await();
                } catch (RetryLaterException full) {
                  ran.add("refused");
                  task.finish(result);
                }
              });
      Eventually.until("a result is refused", () -> !ran.isEmpty());
      for (int i = 0; i < 100; i++) {
        client.locks().acquire("lock-" + i, HOUR).await();
      }
      worker.close(Duration.ZERO);
      assertEquals(
          List.of(0L, 0L), List.of(queue.status().deadLetters(), queue.status().delayed()));
    }
  }

  @Test
  @Tag("extended")
  void aWorkerTellsOfAMissingPermissionAndNeedsOnlyThatForItsPrefix() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      for (String name : List.of("root", "ada")) {
        balsa.client().auth().addUser(name, "secret").await();
        balsa.client().auth().addRole(name).await();
        balsa.client().auth().grantRole(name, name).await();
      }
      balsa.client().auth().enable().await();
      try (BalsaClient root = balsa.clientBuilder().user("root", "secret").build();
          BalsaClient ada = balsa.clientBuilder().user("ada", "secret").namespace("shop/").build();
          Worker worker = WorkQueue.of(ada, "q", String.class).work(1, it -> ran.add(it.value()))) {
        var refusal =
            assertThrows(CompletionException.class, worker.ready().toCompletableFuture()::join);
        assertEquals(NotAllowedException.class, refusal.getCause().getClass());
        KeyRange prefix = KeyRange.prefix("shop/q/#queue/");
        root.auth().allow("ada", new Auth.Grant(Auth.Access.READ_WRITE, prefix)).await();
        WorkQueue.of(ada, "q", String.class).add(NewTask.of("a").withId("1").inGroup("g")).await();
        Eventually.equal(List.of("a"), () -> ran);
      }
    }
  }
}
