package example.scheduler;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Leadership;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.client.recipes.LeaderWork;
import java.util.UUID;

/**
 * Every instance submits jobs, and the leader runs them. A job moves from {@code queue/} to {@code
 * started/} before it runs, so it never runs twice; one whose leader dies in between stays there
 * for an operator to see. All instances follow the key {@code settings/interval-ms}.
 */
public final class Scheduler implements AutoCloseable {

  private static final long DEFAULT_INTERVAL_MILLIS = 2_000;

  private final BalsaClient client;
  private final String instance;
  private final KeyRangeCache settings;
  private final LeaderWork leader;
  private volatile boolean closed;

  /** Starts to follow the settings and to campaign for leadership. */
  public Scheduler(BalsaClient client, String instance) {
    this.client = client;
    this.instance = instance;
    settings = KeyRangeCache.follow(client, KeyRange.prefix("settings/"));
    settings.listen(
        (key, before, after) -> System.out.println("interval is " + interval() + " ms"));
    leader = LeaderWork.start(client, "scheduler", instance, this::lead);
  }

  private long interval() {
    return settings
        .get("settings/interval-ms")
        .map(KeyValue::valueText)
        .filter(text -> text.matches("[1-9][0-9]{0,8}"))
        .map(Long::parseLong)
        .orElse(DEFAULT_INTERVAL_MILLIS);
  }

  /** Submits a job in each interval, until this is closed or the thread is interrupted. */
  public void submitJobs() {
    try {
      while (!closed) {
        submit(UUID.randomUUID().toString());
        Thread.sleep(interval());
      }
    } catch (InterruptedException stopping) {
      System.out.println("stopping");
    }
  }

  private void submit(String job) {
    try {
      client.kv().put("queue/" + job, instance).await();
      System.out.println("submitted " + job);
    } catch (BalsaException e) {
      System.out.println("cannot submit " + job + ": " + e.getMessage());
    }
  }

  private void lead(Leadership leadership) throws InterruptedException {
    System.out.println("leading");
    while (true) {
      for (KeyValue queued : client.kv().get(Get.prefix("queue/").limit(100)).await().kvs()) {
        String job = queued.keyText().substring("queue/".length());
        // A leader that was paused and replaced fails the first condition.
        Txn start =
            Txn.when(leadership.held(), Compare.exists("queue/" + job))
                .then(Delete.key("queue/" + job), Put.of("started/" + job, instance));
        if (client.kv().commit(start).await().succeeded()) {
          System.out.println("ran " + job);
        }
      }
      Thread.sleep(interval());
    }
  }

  /** Resigns, so that another instance leads at once. */
  @Override
  public void close() {
    closed = true;
    leader.close();
    settings.close();
  }
}
