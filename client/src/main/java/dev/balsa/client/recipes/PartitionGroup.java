package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.env.KeyClaims;
import dev.balsa.client.env.RetriedFunction;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
 *         .run(partition -> {
 *           while (!Thread.interrupted()) {
 *             use(partition);
 *           }
 *         });
 * mailboxes.close();                                // and the other instances take over
 * }</pre>
 *
 * <p>An instance that loses its lease stops all of its partitions and joins again. A partition
 * whose work fails twice in a row moves to another instance. Use {@link PartitionGroups} to see the
 * owners.
 */
public final class PartitionGroup implements AutoCloseable {

  /** A single instance may own them all, and its lease must stay small enough to revoke. */
  private static final int MAX_PARTITIONS = 10_000;

  private final GroupThread thread;
  private final GroupKeys keys;

  /** The work on a partition. */
  @FunctionalInterface
  public interface Work {

    /**
     * Works on a partition until the thread, which is its own, is interrupted. The next owner waits
     * for the return, and writes under {@link Partition#held} succeed until then, so the work can
     * save its position. If the lease is lost, the work on all partitions is interrupted at once,
     * and {@link Partition#isHeld} is false.
     *
     * @throws Exception to have the work run again after a delay that doubles from 1 s to 5 min,
     *     from the second failure on another instance. Returning unasked counts as a failure.
     */
    void run(Partition partition) throws Exception;
  }

  /**
   * Starts and stops work that has threads of its own; prefer {@link Work}. The group's own thread
   * makes one call at a time, so a call that blocks delays all others on this instance, even after
   * a loss, when the next owners may be at work. So the work should end by itself once {@link
   * Partition#isHeld} is false, and {@link #stop} should not wait for anything then.
   */
  public interface Listener {

    /**
     * Starts the work on another thread, and returns. Exactly one call of {@link #stop} with the
     * same object follows. The thread is interrupted if the lease is lost meanwhile.
     *
     * @throws Exception to have the partition stopped, and started again after a delay that doubles
     *     from 1 s to 5 min, from the second failure on another instance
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

  private PartitionGroup(GroupThread thread, GroupKeys keys) {
    this.thread = thread;
    this.keys = keys;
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
    private Duration ttl = RecipeRules.DEFAULT_TTL;
    private @Nullable String instance;

    private Builder(BalsaClient client, String name, int partitions) {
      if (partitions < 1 || partitions > MAX_PARTITIONS) {
        throw new IllegalArgumentException(
            "a group has 1 to " + MAX_PARTITIONS + " partitions, not " + partitions);
      }
      this.client = Objects.requireNonNull(client, "client");
      this.name = RecipeRules.checkName(name);
      this.partitions = partitions;
    }

    /**
     * Sets how long an instance keeps its partitions after it died or lost contact; by default 10
     * s. Rounded up to whole seconds, and servers have a minimum.
     *
     * @throws IllegalArgumentException if the time is not positive
     */
    public Builder ttl(Duration ttl) {
      this.ttl = RecipeRules.checkTtl(ttl);
      return this;
    }

    /**
     * Sets the name of this instance in the group's status; by default {@code PID@HOST}.
     *
     * @throws IllegalArgumentException if the name is empty
     */
    public Builder instance(String instance) {
      this.instance = RecipeRules.checkName(instance);
      return this;
    }

    /** Joins the group, without waiting for the cluster, and runs the work for each partition. */
    public PartitionGroup run(Work work) {
      return join(new PartitionCalls.Target(Objects.requireNonNull(work, "work"), null));
    }

    /**
     * Joins the group, without waiting for the cluster. The listener may be called before this
     * returns.
     */
    public PartitionGroup start(Listener listener) {
      return join(new PartitionCalls.Target(null, Objects.requireNonNull(listener, "listener")));
    }

    private PartitionGroup join(PartitionCalls.Target target) {
      RetriedFunction.refuseWrite();
      KeyClaims.of(client).addRecipe("group", name, name + GroupKeys.INFIX);
      GroupThread thread = new GroupThread(client, name);
      GroupKeys keys =
          new GroupKeys(
              name, partitions, instance == null ? thread.environment.processName() : instance);
      PartitionGroup group = new PartitionGroup(thread, keys);
      Duration leaseTtl = ttl;
      thread.start(() -> GroupSession.run(thread, keys, leaseTtl, target));
      return group;
    }
  }

  /**
   * Returns the status as this instance sees it, without a request. While it has not joined, as in
   * an outage, it knows of no owner.
   */
  public GroupStatus status() {
    return Optional.ofNullable(thread.session())
        .flatMap(GroupSession::status)
        .orElseGet(() -> GroupStatus.withoutInstances(keys.name(), keys.partitions()));
  }

  /** Returns the partitions that this instance owns, as far as the client knows. */
  public List<Integer> owned() {
    GroupSession session = thread.session();
    return session == null ? List.of() : session.owned();
  }

  /**
   * Completes when this instance has joined the group; its partitions follow. Fails with an {@link
   * IllegalStateException} if the live instances have another number of partitions, and with the
   * client's exception in an outage or without permission. The instance then keeps trying until it
   * is closed, and another call of this method waits for the next attempt.
   */
  public CompletionStage<@Nullable Void> ready() {
    return thread.reporter.ready();
  }

  /** Begins to leave the group, without waiting. Call it on several before you close each. */
  public void shutdown() {
    RetriedFunction.refuseWrite();
    thread.shutdown();
  }

  /** Like {@link #close(Duration)}, with a timeout of 30 s. */
  @Override
  public void close() {
    if (!close(RecipeRules.CLOSE_TIMEOUT) && !thread.isCalledByWork()) {
      String message = "is still at work, and is handed over when that has ended";
      thread.reporter.log(System.Logger.Level.WARNING, message, null);
    }
  }

  /**
   * Leaves the group, and hands each partition over once its work has ended. After the timeout,
   * that continues in the background, and a {@link Listener#start} that has not returned is
   * interrupted. An interrupt of the caller has the effect of the timeout. Close the group before
   * its client.
   *
   * @return whether this instance has left; false, without waiting, if its own work calls this
   */
  public boolean close(Duration timeout) {
    RetriedFunction.refuseWrite();
    return thread.close(timeout);
  }
}
