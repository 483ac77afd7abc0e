package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Spreads a fixed number of partitions over the live instances of an application. A partition has
 * one owner at a time, the shares differ by one at most, and a join or leave moves only the
 * partitions that the instance gets or had. Thread-safe.
 *
 * <pre>{@code
 * PartitionGroup mailboxes =
 *     PartitionGroup.builder(client, "groups/mailboxes", 64)
 *         .start(new PartitionGroup.Listener() {
 *           public void start(Partition partition) { use(partition); }
 *           public void stop(Partition partition) { stopWith(partition); }
 *         });
 * mailboxes.close();                                // and the other instances take over
 * }</pre>
 *
 * <p>An instance that loses its lease stops all of its partitions and joins again.
 */
public final class PartitionGroup implements AutoCloseable {

  /** A single instance may own them all, and its lease must stay small enough to revoke. */
  private static final int MAX_PARTITIONS = 10_000;

  private final RecipeThread thread;

  /**
   * Starts and stops the work on partitions. The group's own thread makes one call at a time, so a
   * call that blocks delays all others on this instance.
   */
  public interface Listener {

    /**
     * Starts the work on another thread, and returns. Exactly one call of {@link #stop} with the
     * same object follows. The thread is interrupted if the lease is lost meanwhile.
     *
     * @throws Exception to have the partition stopped, and started again after a delay that doubles
     *     from 1 s to 5 min
     */
    void start(Partition partition) throws Exception;

    /**
     * Stops the work, and returns when it has ended. The next owner waits for that, and writes
     * under {@link Partition#held} still succeed, unless the partition was lost: then {@link
     * Partition#isHeld} is false. The group never interrupts this call.
     *
     * @throws Exception which is logged; the partition counts as stopped
     */
    void stop(Partition partition) throws Exception;
  }

  private PartitionGroup(RecipeThread thread) {
    this.thread = thread;
  }

  /**
   * Returns a builder for this instance's part in a group.
   *
   * @param name the same on all instances; the group's keys begin with it and {@code /#group/}
   * @param partitions the same on all instances, from 1 to 10,000
   * @throws IllegalArgumentException if the name is empty or the number is out of range
   */
  public static Builder builder(BalsaClient client, String name, int partitions) {
    return new Builder(client, name, partitions);
  }

  /** The settings of an instance in a group. Not thread-safe. */
  public static final class Builder {
    private final BalsaClient client;
    private final String name;
    private final int partitions;
    private Duration ttl = RecipeThread.DEFAULT_TTL;

    private Builder(BalsaClient client, String name, int partitions) {
      if (partitions < 1 || partitions > MAX_PARTITIONS) {
        throw new IllegalArgumentException(
            "a group has 1 to " + MAX_PARTITIONS + " partitions, not " + partitions);
      }
      this.client = Objects.requireNonNull(client, "client");
      this.name = RecipeThread.checkName(name);
      this.partitions = partitions;
    }

    /**
     * Sets how long an instance keeps its partitions after it died or lost contact; by default 10
     * s. Rounded up to whole seconds, and servers have a minimum.
     *
     * @throws IllegalArgumentException if the time is not positive
     */
    public Builder ttl(Duration ttl) {
      this.ttl = RecipeThread.checkTtl(ttl);
      return this;
    }

    /**
     * Joins the group, without waiting for the cluster. The listener may be called before this
     * returns.
     */
    public PartitionGroup start(Listener listener) {
      Objects.requireNonNull(listener, "listener");
      RecipeThread thread = new RecipeThread(client, PartitionGroup.class, "group " + name);
      PartitionGroup group = new PartitionGroup(thread);
      GroupKeys keys = new GroupKeys(name, partitions);
      Duration leaseTtl = ttl;
      thread.start(() -> GroupSession.run(thread, keys, leaseTtl, listener));
      return group;
    }
  }

  /**
   * Completes when this instance has joined the group; its partitions follow. Fails with an {@link
   * IllegalStateException} if the live instances have another number of partitions, and with the
   * client's exception in an outage or without permission. The instance then keeps trying until it
   * is closed, and another call of this method waits for the next attempt.
   */
  public CompletionStage<@Nullable Void> ready() {
    return thread.ready();
  }

  /** Like {@link #close(Duration)}, with a timeout of 30 s. */
  @Override
  public void close() {
    thread.close();
  }

  /**
   * Leaves the group, and hands each partition over once the listener has stopped it. After the
   * timeout, that continues in the background, and a {@link Listener#start} that has not returned
   * is interrupted. An interrupt of the caller has the effect of the timeout. Close the group
   * before its client.
   *
   * @return whether this instance has left; false, without waiting, if the listener calls this
   */
  public boolean close(Duration timeout) {
    return thread.close(timeout);
  }
}
