package example.scheduler;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.Partition;
import dev.balsa.client.recipes.PartitionGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A thread for each queue that this instance owns. A job moves from {@code queue/} to {@code
 * started/} before it runs, so it never runs twice; one whose instance dies in between stays there
 * for an operator to see.
 */
final class Workers implements PartitionGroup.Listener {

  private final BalsaClient client;
  private final String instance;
  private final LongSupplier intervalMillis;
  private final Map<Integer, Worker> workers = new HashMap<>();

  private record Worker(Thread thread, CountDownLatch stop) {}

  Workers(BalsaClient client, String instance, LongSupplier intervalMillis) {
    this.client = client;
    this.instance = instance;
    this.intervalMillis = intervalMillis;
  }

  @Override
  public void start(Partition queue) {
    CountDownLatch stop = new CountDownLatch(1);
    Thread thread = new Thread(() -> work(queue, stop), "queue-" + queue.number());
    workers.put(queue.number(), new Worker(thread, stop));
    thread.start();
    System.out.println("took queue " + queue.number());
  }

  /** It does not interrupt the thread, which may have just taken a job. */
  @Override
  public void stop(Partition queue) throws InterruptedException {
    Worker worker = workers.remove(queue.number());
    worker.stop().countDown();
    worker.thread().join();
    System.out.println("gave up queue " + queue.number());
  }

  private void work(Partition queue, CountDownLatch stop) {
    try {
      do {
        runJobs(queue);
      } while (!stop.await(intervalMillis.getAsLong(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void runJobs(Partition queue) {
    String prefix = "queue/" + queue.number() + "/";
    try {
      for (KeyValue queued : client.kv().get(Get.prefix(prefix).limit(100)).await().kvs()) {
        String job = queued.keyText().substring(prefix.length());
        // An owner that was paused and replaced fails the first condition.
        Txn start =
            Txn.when(queue.held(), Compare.exists(prefix + job))
                .then(Delete.key(prefix + job), Put.of("started/" + job, instance));
        if (client.kv().commit(start).await().succeeded()) {
          System.out.println("ran " + job);
        }
      }
    } catch (BalsaException e) {
      System.out.println("cannot work on queue " + queue.number() + ": " + e.getMessage());
    }
  }
}
