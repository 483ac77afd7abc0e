package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import dev.balsa.client.recipes.NewTask;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code queue}. */
@BalsaTest(ports = true)
@Timeout(120)
class QueueCommandTest {

  private static final String NAME = "größe";

  private EmbeddedBalsa balsa;
  private WorkQueue<String> queue;

  @BeforeEach
  void remember(EmbeddedBalsa started) {
    balsa = started;
    queue = WorkQueue.of(balsa.client(), NAME, String.class);
  }

  private Output assertPrints(int exitCode, String expected, String line) {
    Output output =
        new Ctl(balsa.endpoints().get(0)).balsactl("", ("queue " + line).split(" ", -1));
    assertTrue((output.out() + output.err()).matches("(?s).*" + expected + ".*"), output::toString);
    assertEquals(exitCode, output.exit(), output::toString);
    return output;
  }

  private List<String> uids(String flags) {
    String json = assertPrints(0, "", "dead-letters größe -w json " + flags).out();
    return JsonParser.parseString(json).getAsJsonArray().asList().stream()
        .map(each -> each.getAsJsonObject().get("uid").getAsString())
        .toList();
  }

  private void bury(List<NewTask<String>> tasks) {
    tasks.stream().map(queue::add).toList().forEach(added -> assertTrue(added.await()));
    Worker.Handler<String> fail =
        _ -> {
          throw new IOException("no\u001b[2J\nprinter");
        };
    try (Worker _ = queue.worker(8).attempts(1).instance("a").start(fail)) {
      Eventually.equal((long) tasks.size(), () -> queue.status().deadLetters());
    }
  }

  @Test
  void anOperatorFindsTheErrorsAndRetriesOrDeletesTheDeadLetters() {
    assertPrints(1, "no queue größe has tasks or workers; see balsactl queue list", "status größe");
    bury(List.of(NewTask.of("1").withId("x").inGroup("g"), NewTask.of("2"), NewTask.of("3")));
    queue.add(NewTask.of("later").withId("x").dueIn(Duration.ofDays(1))).await();
    assertPrints(0, "größe \\| +0 \\| +- \\| +1 \\| +0 \\| +3 \\| +0 ", "list gr");
    assertPrints(0, "Dead letters: 3.*no live worker.*queue dead-letters", "status größe");
    assertPrints(0, "\"delayed\":1,.*\"dead_letters\":3", "status größe -w json");
    assertPrints(
        0,
        "ID: +x\nGroup: +g\n.* on a, attempt 1\n.*no\\\\x1b\\[2J\\\\\\w+printer",
        "dead-letters größe");
    assertPrints(0, "no\\\\x1b\\[2J", "dead-letters größe -w table");

    List<String> uids = uids("--limit 0");
    assertPrints(0, "continue with --after " + uids.get(1), "dead-letters größe --limit 2");
    assertEquals(uids.subList(2, 3), uids("--after " + uids.get(1)));

    assertPrints(UserError.BAD_ARGS, "either UIDs or --all", "delete größe");
    assertPrints(UserError.BAD_ARGS, "either UIDs or --all", "delete größe --all " + uids.get(0));
    assertPrints(1, "Deleted 1 task of größe.*or waiting task 7", "delete größe 7 " + uids.get(2));
    assertPrints(1, "Retried 1 task of .*has the ID of the dead letter", "retry größe --all");
    assertEquals(uids.subList(0, 1), uids("--limit 1"));
    assertPrints(0, "Deleted 1 task of größe", "delete größe --all");

    List<String> ran = new CopyOnWriteArrayList<>();
    try (Worker _ = queue.work(1, task -> ran.add(task.value()))) {
      balsa.faults().advanceClock(Duration.ofDays(1));
    }
    assertEquals(List.of("2", "later"), ran);
  }

  @Test
  void theStatusNamesATaskThatNoWorkerCanReadSoThatItCanBeDeleted() {
    queue.add("no number").await();
    try (Worker _ = WorkQueue.of(balsa.client(), NAME, Long.class).work(1, _ -> {})) {
      String uid = Eventually.present("an unreadable task", () -> queue.status().unreadable());
      assertPrints(0, "Unreadable: +" + uid, "status größe");
      assertPrints(0, "Deleted 0 tasks", "delete größe --all");
      assertPrints(0, "Deleted 1 task", "delete größe " + uid);
      assertEquals(0, queue.status().backlog());
    }
  }

  @Test
  @Tag("extended")
  void retryingSeveralPagesKeepsTheOrderOfAGroup() {
    List<String> values = IntStream.range(0, 510).mapToObj(Integer::toString).toList();
    bury(values.stream().map(each -> NewTask.of(each).inGroup("g")).toList());
    assertEquals(510, uids("--limit 0").stream().distinct().count());
    assertPrints(0, "Retried 510 tasks", "retry größe --all");
    List<String> ran = new CopyOnWriteArrayList<>();
    try (Worker _ = queue.work(8, task -> ran.add(task.value()))) {
      Eventually.equal(values, () -> ran);
    }
  }
}
