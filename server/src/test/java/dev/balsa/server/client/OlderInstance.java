package dev.balsa.server.client;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.Partition;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * An instance with a job and a group, for a class loader with the previous release's client. So its
 * signatures have only types of the JDK.
 */
public final class OlderInstance implements AutoCloseable {

  static final long PERIOD_MILLIS = 200;
  static final int PARTITIONS = 7;

  private final BalsaClient client;
  private final ScheduledJob job;
  private final PartitionGroup group;

  /**
   * Starts the instance, and waits until it has joined.
   *
   * @param owns told of each partition that starts or stops
   */
  public OlderInstance(String endpoint, Consumer<Instant> ran, BiConsumer<Integer, Boolean> owns) {
    client = BalsaClient.connect(endpoint);
    job =
        ScheduledJob.builder(client, "job", JobSchedule.every(Duration.ofMillis(PERIOD_MILLIS)))
            .missed(MissedRuns.ALL)
            .start(run -> ran.accept(run.due()));
    group =
        PartitionGroup.builder(client, "g", PARTITIONS)
            .start(
                new PartitionGroup.Listener() {
                  @Override
                  public void start(Partition partition) {
                    owns.accept(partition.number(), true);
                  }

                  @Override
                  public void stop(Partition partition) {
                    owns.accept(partition.number(), false);
                  }
                });
    job.ready().toCompletableFuture().join();
    group.ready().toCompletableFuture().join();
  }

  @Override
  public void close() {
    job.close();
    group.close();
    client.close();
  }
}
