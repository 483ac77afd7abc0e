package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.env.KeyClaims;
import java.util.Objects;
import java.util.function.Function;

/**
 * A durable queue of tasks, which the workers of all instances share. Every task runs at least
 * once, and on one worker at a time. Thread-safe; it needs no setup and no closing.
 *
 * <pre>{@code
 * WorkQueue<Delivery> deliveries = WorkQueue.of(client, "queues/deliveries", Delivery.class);
 * deliveries.add(delivery).await();
 * Worker worker = deliveries.work(32, task -> send(task.value()));
 * }</pre>
 *
 * <p>Tasks start roughly in the order of their due times. Those of a {@linkplain NewTask#inGroup
 * group} run one at a time, in the order of the commits that have added them, whatever the clocks
 * say. In one commit, and for calls of {@link #add(NewTask)} that you do not await, the order of
 * one client's calls counts.
 *
 * <p>On Balsa, the number of waiting tasks changes neither a worker's memory nor its speed. etcd
 * visits all of a group's keys for each of its tasks, and all waiting tasks for each page that a
 * worker reads. Use {@link WorkQueues} to list and steer queues.
 *
 * @param <V> the type of the tasks' values
 */
public final class WorkQueue<V> {

  private final TaskStore store;
  private final SharedMap<V> values;

  private WorkQueue(BalsaClient client, String name, Function<String, SharedMap<V>> map) {
    TaskKeys keys = new TaskKeys(RecipeRules.checkName(name));
    KeyClaims.of(Objects.requireNonNull(client, "client")).addRecipe("queue", name, keys.prefix());
    store = new TaskStore(client, keys);
    values = map.apply(keys.values());
  }

  /**
   * Returns the queue with a name. Its values are stored as JSON, as those of a {@linkplain
   * dev.balsa.client.Kv#map(String, Class) map} are.
   *
   * @param name the same on all instances; the queue's keys begin with it and {@code /#queue/}
   * @throws IllegalArgumentException if the name is empty or lies inside a map, or if the class
   *     would not read back
   */
  public static <V> WorkQueue<V> of(BalsaClient client, String name, Class<V> type) {
    return new WorkQueue<>(client, name, prefix -> client.kv().map(prefix, type));
  }

  /** Like {@link #of(BalsaClient, String, Class)}, with a format of your own. */
  public static <V> WorkQueue<V> of(BalsaClient client, String name, ValueCodec<V> codec) {
    return new WorkQueue<>(client, name, prefix -> client.kv().map(prefix, codec));
  }

  /** Returns the name. */
  public String name() {
    return store.keys().name();
  }

  /** Like {@link #add(NewTask)}, for a task without options. */
  public Reply<Boolean> add(V value) {
    return add(NewTask.of(value));
  }

  /**
   * Adds a task, and returns false if another one has its ID. As with every write, that takes
   * effect {@linkplain dev.balsa.client.Kv exactly once}. A client's additions share commits, and
   * wait for room, as the writes of a {@link SharedMap} do. But each waits for the one before it in
   * its group; to add many to one group, put them into transactions.
   */
  public Reply<Boolean> add(NewTask<? extends V> task) {
    TaskState state = store.describe(task);
    return store.add(state, encode(state, task));
  }

  /** Like {@link #add(Stm.Tx, NewTask)}, for a task without options. */
  public boolean add(Stm.Tx tx, V value) {
    return add(tx, NewTask.of(value));
  }

  /**
   * Adds a task when an {@link Stm} of this queue's client commits, and returns false if another
   * one has its ID. It counts as up to four keys towards the limit of a transaction.
   */
  public boolean add(Stm.Tx tx, NewTask<? extends V> task) {
    TaskState state = store.describe(task);
    return store.add(tx, state, encode(state, task));
  }

  /** Like {@link #addOp(NewTask)}, for a task without options. */
  public Txn addOp(V value) {
    return addOp(NewTask.of(value));
  }

  /**
   * Returns the addition of a task, for a {@link Txn}. If another task has its ID, the rest of your
   * transaction still takes effect, and the result of this operation has not succeeded. A
   * transaction with two tasks of the same ID is refused.
   *
   * <pre>{@code
   * client.kv().commit(Txn.of(orders.putOp(id, order), deliveries.addOp(delivery))).await();
   * }</pre>
   *
   * <p>The operation stands for one task: if you commit it again while that is in the queue, it
   * adds nothing. Commit it soon after you have made it: for each task of a group, a worker reads
   * the keys of all that were made before that one was committed.
   */
  public Txn addOp(NewTask<? extends V> task) {
    TaskState state = store.describe(task);
    return store.addOp(state, encode(state, task));
  }

  private Bytes encode(TaskState state, NewTask<? extends V> task) {
    return values.encode(state.uid(), task.value);
  }

  /**
   * Removes the task with an ID, and waits for that.
   *
   * @return false if there is no such task, or if it is running
   */
  public boolean cancel(String id) {
    return Stm.with(store.client()).run(tx -> cancel(tx, id));
  }

  /** Like {@link #cancel(String)}, when an {@link Stm} of this queue's client commits. */
  public boolean cancel(Stm.Tx tx, String id) {
    return store.cancel(store.attempt(tx), store.keys().id(id));
  }

  /** Reads the status from the store. */
  public QueueStatus status() {
    return QueueStatus.read(store);
  }

  /**
   * Starts a worker with default settings on this instance, without waiting for the cluster.
   *
   * @param concurrency how many tasks it runs at once, each on a thread of its own
   */
  public Worker work(int concurrency, Worker.Handler<V> handler) {
    return worker(concurrency).start(handler);
  }

  /**
   * Returns a builder for a worker.
   *
   * @param concurrency how many tasks it runs at once, each on a thread of its own
   * @throws IllegalArgumentException if that is not between 1 and 10,000
   */
  public Worker.Builder<V> worker(int concurrency) {
    return new Worker.Builder<>(store, values, concurrency);
  }
}
