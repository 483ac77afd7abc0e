package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.DeadLetter;
import dev.balsa.client.recipes.NewTask;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.WorkQueues;
import dev.balsa.client.recipes.Worker;
import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The work queues on the page of jobs, in a real browser. */
@Tag("extended")
class ConsoleQueuesTest extends ConsoleFixture {

  private static final String NAME = "queues/<i>größe";
  private static final String ODD = "<b>ä/#%\"";

  private WorkQueue<String> queue(String name) {
    return WorkQueue.of(balsa.client(), name, String.class);
  }

  private List<String> bury(String name, List<NewTask<String>> tasks) {
    WorkQueue<String> queue = queue(name);
    tasks.forEach(each -> assertTrue(queue.add(each).await()));
    Worker.Handler<String> fail =
        _ -> {
          throw new IOException("no <b>mail</b> server");
        };
    try (Worker _ = queue.worker(1).attempts(1).instance("4711@app-1").start(fail)) {
      // It also waits until the worker has removed the markers of the groups.
      balsa.faults().advanceClock(Duration.ZERO);
    }
    List<DeadLetter> dead = WorkQueues.of(balsa.client()).deadLetters(name, null, 100);
    assertEquals(tasks.size(), dead.size());
    return dead.stream().map(DeadLetter::uid).toList();
  }

  private static List<NewTask<String>> plain(int count) {
    return IntStream.range(0, count).mapToObj(i -> NewTask.of("task " + i)).toList();
  }

  /** Returns the keys and values of a queue, without what differs from run to run. */
  private List<String> stored(String name, List<String> uids) {
    return balsa.client().kv().get(Get.prefix(name + "/#queue/")).await().kvs().stream()
        .map(each -> each.keyText().substring(name.length()) + " " + each.valueText())
        .map(
            line ->
                uids.stream()
                    .reduce(line, (text, uid) -> text.replace(uid, "U" + uids.indexOf(uid))))
        .map(line -> line.replaceAll("[0-9a-f]{13,16}", "N"))
        .toList();
  }

  private void press(String verb, String uid) throws IOException {
    browser.see(".dead-letter", uid);
    browser.click(".dead-letter:has(a[href$='" + uid + "']) button", verb + "…");
    browser.answer(verb);
  }

  @Test
  void retryAndDeleteLeaveTheSameKeysAsTheJavaClient() throws Exception {
    List<NewTask<String>> tasks =
        List.of(
            NewTask.of("a").withId(ODD).inGroup(ODD),
            NewTask.of("b").inGroup(ODD),
            NewTask.of("c").withId("7"),
            NewTask.of("d"));
    List<String> uids = bury(NAME, tasks);
    List<String> twins = bury("twin", tasks);
    twins.subList(0, 3).forEach(uid -> WorkQueues.of(balsa.client()).retry("twin", uid));
    WorkQueues.of(balsa.client()).delete("twin", twins.get(3));

    open("jobs");
    browser.see(".work-queues td", NAME);
    browser.see(".dead-letter", "with the ID " + ODD + " in the group " + ODD);
    browser.see(".dead-letter", "on 4711@app-1: java.io.IOException: no <b>mail</b> server");
    for (String uid : uids) {
      press(uid.equals(uids.getLast()) ? "Delete" : "Retry", uid);
      browser.miss(uid);
    }
    assertEquals(stored("twin", twins), stored(NAME, uids));
    assertEquals(List.of(), browser.complaints());

    List<String> ran = new CopyOnWriteArrayList<>();
    try (Worker _ = queue(NAME).work(1, task -> ran.add(task.value() + task.attempt()))) {
      Eventually.equal(3, ran::size);
    }
    assertEquals(List.of("a1", "b1"), ran.stream().filter(each -> !each.equals("c1")).toList());
  }

  @Test
  void aTakenIdOrAnotherOperatorsRetryChangesNothing() throws Exception {
    String uid = bury(NAME, List.of(NewTask.of("a").withId(ODD))).getFirst();
    queue(NAME).add(NewTask.of("b").withId(ODD)).await();
    open("jobs");
    press("Retry", uid);
    browser.see("dialog", "Another task in the queue has the ID of this one.");
    browser.answer("Cancel");

    browser.click("button", "Delete…");
    assertTrue(queue(NAME).cancel(ODD));
    WorkQueues.of(balsa.client()).retry(NAME, uid);
    browser.answer("Delete");
    browser.see("dialog", "This task is no longer a dead letter.");
    assertEquals(1, queue(NAME).status().backlog());
  }

  /** Leaves a screenshot in the build directory. */
  @Test
  void aReadOnlyConsoleShowsTheCountsAndAllDeadLettersButNoWorkerAsALock() throws Exception {
    start("balsa-console", "read-only");
    List<String> uids = bury("queues/deliveries", plain(7));
    plain(3).forEach(each -> queue("queues/deliveries").add(each).await());
    queue("queues/deliveries").add(NewTask.of("later").dueIn(Duration.ofDays(1))).await();
    queue("queues/numbers").add("no number").await();
    try (Worker _ = WorkQueue.of(balsa.client(), "queues/numbers", Long.class).work(1, _ -> {})) {
      open("jobs");
      browser.see("A worker cannot read the task");
      String row = browser.see(".work-queues tr", "queues/deliveries");
      assertTrue(row.matches("\\S+\\s+3\\s+\\d+ s\\s+1\\s+0\\s+7\\s+no worker\\s*"), row);
      browser.click("button", "Show more of the other 2 dead letters");
      browser.see(".dead-letter", uids.getLast());
      assertEquals(0, browser.count("button", "Retry"));
      var image =
          browser.devTools("Page.captureScreenshot", Map.of()).getAsJsonObject().get("data");
      Files.write(
          Path.of("target/console-queues.png"), Base64.getDecoder().decode(image.getAsString()));
      open("locks");
      browser.see("No locks or elections");
    }
  }

  /** The search stops after 200,000 keys, so a scan would need a call that continues it. */
  @Test
  void theSearchForJobsSkipsTheTasksAlsoForAUserWithFewPermissions() throws Exception {
    for (int batch = 0; batch < 2_010; batch++) {
      Op[] values =
          IntStream.range(100 * batch, 100 * batch + 100)
              .mapToObj(i -> Put.of("m/#queue/values/" + i, ""))
              .toArray(Op[]::new);
      balsa.client().kv().commit(Txn.of(values)).await();
    }
    for (String job : List.of("a", "m", "z")) {
      balsa.client().kv().put(job + "/#job/record", "").await();
    }
    open("jobs");
    browser.see("3 jobs, 0 partition groups and 1 work queue.");
    browser.see(".work-queues td", "201\u202f000");
    browser.run(
        """
        const send = window.fetch;
        window.continued = 0;
        window.fetch = (url, init) => {
          if (String(url).endsWith('/balsa/tree') && JSON.parse(init.body).from) window.continued++;
          return send(url, init);
        }""");
    browser.type("input[type=search]", "m\n");
    browser.see("1 job, 0 partition groups and 1 work queue.");
    assertEquals(0, browser.run("return window.continued").getAsInt());

    letAnn(Auth.Access.READ, KeyRange.prefix("m/#queue/"));
    open("keys");
    logIn("ann");
    open("jobs");
    browser.see("0 jobs, 0 partition groups and 1 work queue among the keys that you may read");
  }
}
