package example.scheduler;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Compare;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.client.recipes.Partition;
import java.util.Optional;
import java.util.UUID;

/**
 * Every instance submits jobs to twelve queues, and runs the jobs of its share of the queues. All
 * instances follow the key {@code settings/interval-ms}.
 */
public final class Scheduler implements AutoCloseable {

  /** The number of queues, each of which is a partition. */
  public static final int QUEUES = 12;

  private static final long DEFAULT_INTERVAL_MILLIS = 2_000;

  private final BalsaClient client;
  private final String instance;
  private final KeyRangeCache settings;
  private volatile boolean closed;

  /** Loads the settings, and follows their changes. */
  public Scheduler(BalsaClient client, String instance) {
    this.client = client;
    this.instance = instance;
    settings = KeyRangeCache.follow(client, KeyRange.prefix("settings/"));
    settings.ready().toCompletableFuture().join(); // until then, stored settings seem absent
    settings.listen(
        (key, before, after) -> System.out.println("interval is " + interval() + " ms"));
  }

  /** Runs the jobs of a queue until the thread is interrupted. */
  public void work(Partition queue) throws InterruptedException {
    new Workers(client, instance, this::interval).work(queue);
  }

  private long interval() {
    try {
      return configuredInterval();
    } catch (BalsaException cacheHasEnded) {
      return DEFAULT_INTERVAL_MILLIS;
    }
  }

  private long configuredInterval() {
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
      int queue = Math.floorMod(job.hashCode(), QUEUES);
      client.kv().put("queue/" + queue + "/" + job, instance).await();
      System.out.println("submitted " + job);
    } catch (BalsaException e) {
      System.out.println("cannot submit " + job + ": " + e.getMessage());
    }
  }

  /** Records how many jobs have started. It runs on one instance for each due time. */
  public void report(JobRun run) {
    Optional<KeyValue> error = client.kv().get("settings/report-error").await();
    if (error.isPresent()) {
      throw new IllegalStateException(error.get().valueText());
    }
    String key = "reports/" + run.due();
    long started = client.kv().get(Get.prefix("started/").countOnly()).await().count();
    // A repeated run finds the report, if the earlier one got that far.
    Txn write = Txn.when(run.held(), Compare.absent(key)).then(Put.of(key, Long.toString(started)));
    if (client.kv().commit(write).await().succeeded()) {
      System.out.println("reported " + run.due());
    }
  }

  @Override
  public void close() {
    closed = true;
    settings.close();
  }
}
