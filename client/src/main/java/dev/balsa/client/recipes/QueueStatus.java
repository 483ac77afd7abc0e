package dev.balsa.client.recipes;

import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A {@link WorkQueue} at one revision.
 *
 * @param backlog the tasks that wait for a worker, or for their turn in a group
 * @param delayed the tasks that wait only for their due time, or for their next attempt
 * @param running the tasks that workers hold
 * @param deadLetters the tasks that have used up their attempts
 * @param oldestDueAge how long the next task to start has been due; zero if none waits for a worker
 * @param unreadable the UID of that task, if a worker has found that it cannot read its value
 * @param workers the names of their instances
 */
public record QueueStatus(
    String name,
    long backlog,
    long delayed,
    long running,
    long deadLetters,
    Duration oldestDueAge,
    Optional<String> unreadable,
    List<String> workers) {

  /** Copies the list. */
  public QueueStatus {
    workers = List.copyOf(workers);
  }

  static QueueStatus read(TaskStore store) {
    TaskKeys keys = store.keys();
    long now = store.nowMillis();
    Txn counts =
        Txn.of(
            Get.prefix(keys.values()).countOnly(),
            Get.prefix(keys.later()).countOnly(),
            Get.range(keys.laterUpTo(now)).limit(1),
            Get.prefix(keys.ready()).limit(1),
            Get.prefix(keys.running("")).limit(1),
            Get.prefix(keys.dead("")).countOnly(),
            Get.prefix(keys.worker("")));
    TxnResult found = store.client().kv().commit(counts).await();
    List<String> workers = found.get(6).kvs().stream().map(KeyValue::valueText).sorted().toList();
    long delayed = found.get(1).count() - found.get(2).count();
    // Only a worker takes back the tasks of one that has died.
    long running = workers.isEmpty() ? 0 : found.get(4).count();
    long dead = found.get(5).count();
    Optional<TaskState> oldest =
        (workers.isEmpty() ? Stream.of(2, 3, 4) : Stream.of(2, 3))
            .map(found::get)
            .flatMap(each -> each.first().stream())
            .map(TaskState::parse)
            .min(Comparator.comparingLong(TaskState::dueMillis));
    return new QueueStatus(
        keys.name(),
        Math.max(0, found.get(0).count() - delayed - running - dead),
        delayed,
        running,
        dead,
        Duration.ofMillis(oldest.map(task -> Math.max(0, now - task.dueMillis())).orElse(0L)),
        oldest.filter(task -> !task.unreadableBy().isEmpty()).map(TaskState::uid),
        workers);
  }
}
