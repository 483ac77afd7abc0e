package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Delete;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.NewTask;
import dev.balsa.client.recipes.Stm;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.WorkQueues;
import dev.balsa.client.recipes.Worker;
import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The tasks of a group run one at a time, in the order in which they were added. */
@Timeout(120)
class TaskGroupTest extends OnAQueue {

  private static NewTask<String> in(String group, String value) {
    return NewTask.of(value).inGroup(group);
  }

  @Test
  void theOrderIsThatOfTheCommitsWhateverTheClocksAndWhenTheTasksWereMade() throws Exception {
    List<Txn> madeEarly =
        IntStream.range(0, 9).mapToObj(n -> queue.addOp(in("g", "" + n))).toList();
    WorkQueue<String> behind = elsewhere(HOUR.negated());
    queue.add(in("g", "a")).await();
    behind.add(in("g", "b")).await();
    client.kv().commit(Txn.of(queue.addOp(in("g", "c")), queue.addOp(in("g", "d")))).await();
    madeEarly.reversed().forEach(each -> client.kv().commit(each).await());
    Stm.with(client).execute(tx -> List.of("e", "f").forEach(it -> queue.add(tx, in("g", it))));
    start(quick(queue, 4), _ -> {});
    assertEquals("abcd876543210ef", String.join("", next(15)));
    awaitEmpty();
  }

  @Test
  void additionsThatAreNotAwaitedKeepTheirOrderAmongSeveralWorkers() throws Exception {
    Set<String> busy = ConcurrentHashMap.newKeySet();
    Worker.Handler<String> alone =
        task -> {
          assertTrue(busy.add(task.group().orElseThrow()));
          client.kv().get("anything").await();
          busy.remove(task.group().orElseThrow());
        };
    start(quick(queue, 4).attempts(1), alone);
    start(quick(elsewhere(Duration.ZERO), 4).attempts(1), alone);
    List<String> groups = List.of("a", "a/b", "a%2Fb");
    List<Reply<Boolean>> added = new ArrayList<>();
    for (int n = 0; n < 20; n++) {
      for (String group : groups) {
        added.add(queue.add(in(group, group + " " + n)));
      }
    }
    added.forEach(Reply::await);
    awaitEmpty();
    for (String group : groups) {
      assertEquals(
          IntStream.range(0, 20).mapToObj(n -> group + " " + n).toList(),
          started.stream().filter(value -> value.startsWith(group + " ")).toList());
    }
  }

  @Test
  void aFailingTaskHoldsBackOnlyItsGroupUntilItIsADeadLetter() throws Exception {
    CountDownLatch otherHasRun = new CountDownLatch(1);
    client.kv().commit(Txn.of(queue.addOp(in("g", "bad")), queue.addOp(in("g", "next")))).await();
    start(
        quick(queue, 2).attempts(3),
        task -> {
          if (task.value().equals("bad")) {
            otherHasRun.await();
            throw new IOException();
          }
        });
    assertEquals("bad", started.take());
    queue.add(in("h", "other")).await();
    assertEquals("other", started.take());
    otherHasRun.countDown();
    assertEquals(List.of("bad", "bad", "next"), next(3));
    Eventually.equal(1, () -> WorkQueues.of(client).deadLetters(NAME, null, 9).size());
  }

  @Test
  void cancellingTheFirstTaskLetsItsGroupGoOn() throws Exception {
    start(quick(queue, 2), _ -> {});
    queue.add(in("g", "first").withId("1").dueIn(HOUR)).await();
    queue.add(in("g", "second").withId("2")).await();
    queue.add(in("g", "third")).await();
    queue.add("other").await();
    assertEquals("other", started.take());
    assertTrue(queue.cancel("2") && queue.cancel("1"));
    assertEquals("third", started.take());
    awaitEmpty();
  }

  @Test
  void aTaskThatIsAddedInTheCommitThatEmptiesItsGroupRuns() throws Exception {
    start(
        quick(queue, 2),
        task -> {
          if (task.value().equals("first")) {
            task.finish(Txn.of(queue.addOp(in("g", "second"))));
          }
        });
    queue.add(in("g", "first")).await();
    assertEquals(List.of("first", "second"), next(2));
    awaitEmpty();
  }

  @Test
  void tasksThatWereCopiedFromAStoreWithHigherRevisionsStayFirst() throws Exception {
    queue.add(in("g", "copied")).await();
    KeyValue member = keys("state/groups/").getFirst();
    String stamp = member.keyText().replaceAll(".*/g/(\\w+)/.*", "$1");
    String high = "7" + stamp.substring(1);
    Put copy =
        Put.of(member.keyText().replace(stamp, high), member.valueText().replace(stamp, high));
    client.kv().commit(Txn.of(Delete.key(member.key()), copy)).await();
    IntStream.range(0, 6).forEach(n -> queue.add(in("g", "" + n)).await());
    start(quick(queue, 2), _ -> {});
    assertEquals("copied012345", String.join("", next(7)));
    awaitEmpty();
  }

  @Test
  void aGroupGoesOnAfterItsKeysWerePutBackAsTheyOnceWere() throws Exception {
    List.of("a", "b").forEach(value -> queue.add(in("g", value)).await());
    List<KeyValue> before = keys("");
    Worker failing =
        start(
            quick(queue, 1).backoff(HOUR, HOUR),
            _ -> {
              throw new IOException();
            });
    Eventually.equal(1L, () -> queue.status().delayed());
    failing.close();
    keys("").stream()
        .filter(now -> before.stream().noneMatch(then -> then.key().equals(now.key())))
        .forEach(added -> client.kv().delete(Delete.key(added.key())).await());
    before.forEach(each -> client.kv().put(each.key(), each.value()).await());
    start(quick(queue, 1), _ -> {});
    assertEquals(List.of("a", "a", "b"), next(3));
    awaitEmpty();
  }

  @Test
  void anStmCanCancelATaskThatItHasAdded() {
    Stm.with(client)
        .execute(
            tx -> {
              queue.add(tx, in("g", "cancelled").withId("1"));
              queue.add(tx, in("g", "kept"));
              assertTrue(queue.cancel(tx, "1"));
            });
    start(quick(queue, 2), _ -> {});
    awaitEmpty();
    assertEquals(List.of("kept"), List.copyOf(started));
  }
}
