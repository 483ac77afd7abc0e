package dev.balsa.jepsen.live;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Compare;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.NewTask;
import dev.balsa.client.recipes.Stm;
import dev.balsa.client.recipes.TaskRun;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** An application with an embedded member that adds its share of the tasks, and works on all. */
final class QueueInstance {

  static final int INSTANCES = 3;
  static final int TASKS = 100_000;
  static final String QUEUE = "queues/numbers";

  /** Each task puts its attempt here, under its number. */
  static final String RESULTS = "results/";

  private static final Duration TTL = Duration.ofSeconds(4);
  private static final int GROUPS = 100 * INSTANCES;
  private static final int TASKS_PER_COMMIT = 20;

  private final BalsaClient client;
  private final WorkQueue<Task> queue;

  record Task(int number) {

    /** One instance adds all tasks of a group, in the order of their numbers. */
    Optional<String> group() {
      return number % 5 == 0 ? Optional.of("group-" + number % GROUPS) : Optional.empty();
    }
  }

  private QueueInstance(BalsaClient client) {
    this.client = client;
    queue = WorkQueue.of(client, QUEUE, Task.class);
  }

  static String name(int index) {
    return "instance-" + index;
  }

  /** Takes its index, its directory, the addresses to join, and its peer and client ports. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int index = Integer.parseInt(arguments[0]);
    EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .directory(Path.of(arguments[1]))
            .join(arguments[2])
            .port(Integer.parseInt(arguments[3]))
            .clientPort(Integer.parseInt(arguments[4]))
            .startTimeout(Duration.ofMinutes(3))
            .start();
    QueueInstance instance = new QueueInstance(balsa.client());
    var unused = instance.queue.worker(32).instance(name(index)).ttl(TTL).start(instance::handle);
    instance.addShare(index);
    System.in.transferTo(OutputStream.nullOutputStream()); // until the test's JVM has ended
    Runtime.getRuntime().halt(0);
  }

  /** The put has no condition, so only the queue keeps it from being repeated. */
  private void handle(TaskRun<Task> task) {
    int number = task.value().number();
    String attempt = Integer.toString(task.attempt());
    if (number % 7 == 0) {
      Stm.with(client)
          .execute(
              tx -> {
                tx.put(RESULTS + number, attempt);
                task.finish(tx);
              });
    } else {
      var unused = task.finish(Txn.of(Put.of(RESULTS + number, attempt)));
    }
  }

  private void addShare(int index) throws InterruptedException {
    boolean more = true;
    while (more) {
      try {
        more = addSome(index);
      } catch (BalsaException outage) {
        System.out.println("adds again after " + outage);
        Thread.sleep(200); // as an application backs off
      }
    }
  }

  /** A cursor in the same commit tells a restarted instance where to go on. */
  private boolean addSome(int index) {
    String key = "cursors/" + index;
    Optional<KeyValue> cursor = client.kv().get(key).await();
    int next = cursor.map(stored -> Integer.parseInt(stored.valueText())).orElse(index);
    if (next >= TASKS) {
      return false;
    }
    Txn txn =
        Txn.when(Compare.modRevision(key).equalTo(cursor.map(KeyValue::modRevision).orElse(0L)));
    for (int i = 0; i < TASKS_PER_COMMIT && next < TASKS; i++, next += INSTANCES) {
      Task task = new Task(next);
      NewTask<Task> plain = NewTask.of(task);
      txn = txn.then(queue.addOp(task.group().map(plain::inGroup).orElse(plain)));
    }
    client.kv().commit(txn.then(Put.of(key, Integer.toString(next)))).await();
    return true;
  }
}
