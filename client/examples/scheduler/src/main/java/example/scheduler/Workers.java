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
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;

/**
 * The work on a queue that this instance owns. A job moves from {@code queue/} to {@code started/}
 * before it runs, so it never runs twice; one whose instance dies in between stays there for an
 * operator to see.
 */
record Workers(BalsaClient client, String instance, LongSupplier intervalMillis) {

  /** Runs on a thread of its own until that is interrupted. */
  void work(Partition queue) throws InterruptedException {
    System.out.println("took queue " + queue.number());
    try {
      while (true) {
        runJobs(queue);
        Thread.sleep(intervalMillis.getAsLong());
      }
    } finally {
      System.out.println("gave up queue " + queue.number());
    }
  }

  private void runJobs(Partition queue) {
    String prefix = "queue/" + queue.number() + "/";
    try {
      for (KeyValue queued : client.kv().get(Get.prefix(prefix).limit(100)).await().kvs()) {
        if (Thread.currentThread().isInterrupted()) {
          return;
        }
        String job = queued.keyText().substring(prefix.length());
        // An owner that was paused and replaced fails the first condition.
        Txn start =
            Txn.when(queue.held(), Compare.exists(prefix + job))
                .then(Delete.key(prefix + job), Put.of("started/" + job, instance));
        // Unlike await, join outlasts an interrupt, so a hand-over drops no job that was taken.
        if (client.kv().commit(start).join().succeeded()) {
          System.out.println("ran " + job);
        }
      }
    } catch (BalsaException | CompletionException e) {
      System.out.println("cannot work on queue " + queue.number() + ": " + e.getMessage());
    }
  }
}
