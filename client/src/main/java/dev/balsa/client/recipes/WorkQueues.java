package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Shows and steers the {@link WorkQueue work queues} of all instances, from any client. The methods
 * wait for the store. Thread-safe.
 *
 * <pre>{@code
 * WorkQueues queues = WorkQueues.of(client);
 * for (DeadLetter each : queues.deadLetters("queues/deliveries", null, 100)) {
 *   queues.retry("queues/deliveries", each.uid());
 * }
 * }</pre>
 */
public final class WorkQueues {

  private static final int PAGE_KEYS = 5_000;

  private final BalsaClient client;

  private WorkQueues(BalsaClient client) {
    this.client = Objects.requireNonNull(client, "client");
  }

  /** Returns the queues that this client can reach. */
  public static WorkQueues of(BalsaClient client) {
    return new WorkQueues(client);
  }

  private TaskStore store(String name) {
    return new TaskStore(client, new TaskKeys(name));
  }

  /** Returns the status of a queue; empty if it has neither tasks nor workers. */
  public Optional<QueueStatus> status(String name) {
    return Optional.of(QueueStatus.read(store(name)))
        .filter(it -> it.backlog() + it.delayed() + it.deadLetters() + it.workers().size() > 0);
  }

  /**
   * Returns the queues whose names begin with a prefix, in the order of their names. It reads the
   * keys with that prefix, without their values, and skips those of tasks.
   */
  public List<QueueStatus> list(String prefix) {
    return RecipeNames.find(client, prefix, TaskKeys.INFIX).stream()
        .flatMap(name -> status(name).stream())
        .toList();
  }

  /**
   * Returns a page of a queue's dead letters, roughly in the order in which they were added.
   *
   * @param afterUid the last one of the previous page; null for the first page
   * @throws IllegalArgumentException if the limit is not positive
   */
  public List<DeadLetter> deadLetters(String name, @Nullable String afterUid, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("the limit of a page must be at least 1: " + limit);
    }
    TaskKeys keys = new TaskKeys(name);
    Bytes from = Bytes.of(keys.dead(afterUid == null ? "" : afterUid + "\0"));
    Get page = Get.range(KeyRange.between(from, Bytes.of(keys.dead("")).afterPrefix()));
    return client.kv().get(page.limit(limit)).await().kvs().stream()
        .map(TaskState::parse)
        .map(
            task ->
                new DeadLetter(
                    task.uid(),
                    task.id(),
                    task.group(),
                    task.attempts(),
                    task.error(),
                    Instant.ofEpochMilli(task.errorMillis()),
                    task.instance(),
                    keys.value(task.uid())))
        .toList();
  }

  /**
   * Adds a dead letter to its queue again, with all its attempts, and at the end of its group.
   *
   * @throws NoSuchElementException if the queue has no such dead letter
   * @throws IllegalStateException if another task has its ID by now
   */
  public void retry(String name, String uid) {
    TaskStore store = store(name);
    String key = store.keys().dead(uid);
    Stm.with(client)
        .execute(
            tx -> {
              Attempt attempt = store.attempt(tx);
              TaskState dead =
                  store.read(attempt, key).orElseThrow(() -> missing("dead letter", name, uid));
              long now = store.nowMillis();
              TaskState fresh =
                  TaskState.of(uid, dead.id().orElse(null), dead.group().orElse(null));
              if (!store.enqueue(attempt, fresh.dueAt(now, now))) {
                throw new IllegalStateException(
                    "another task in the queue %s has the ID of the dead letter %s; retry it when that one is done"
                        .formatted(name, uid));
              }
              tx.delete(key);
            });
  }

  /**
   * Deletes a dead letter, or a task that waits for a worker or its due time, such as one that no
   * worker can read. To find the latter, it reads the keys of the waiting tasks.
   *
   * @throws NoSuchElementException if the queue has no such task, or if it is running or waits for
   *     its first turn in a group, even as the only one
   */
  public void delete(String name, String uid) {
    TaskStore store = store(name);
    if (!Stm.with(client).run(tx -> deleteDead(store, tx, uid)) && !deleteWaiting(store, uid)) {
      throw missing("dead letter or waiting task", name, uid);
    }
  }

  private static boolean deleteDead(TaskStore store, Stm.Tx tx, String uid) {
    String key = store.keys().dead(uid);
    boolean exists = tx.modRevision(key) > 0;
    if (exists) {
      tx.delete(key);
      tx.delete(store.keys().value(uid));
    }
    return exists;
  }

  private boolean deleteWaiting(TaskStore store, String uid) {
    Get waiting = Get.prefix(store.keys().due()).keysOnly();
    for (KeyValue each : client.kv().scan(waiting, PAGE_KEYS).await()) {
      String key = each.keyText();
      if (key.substring(key.lastIndexOf('/') + 1).equals(uid)
          && Stm.with(client).run(tx -> store.cancel(store.attempt(tx), key))) {
        return true;
      }
    }
    return false;
  }

  private static NoSuchElementException missing(String kind, String name, String uid) {
    return new NoSuchElementException("the queue %s has no %s %s".formatted(name, kind, uid));
  }
}
