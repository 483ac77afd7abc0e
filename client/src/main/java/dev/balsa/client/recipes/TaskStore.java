package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Reply;
import dev.balsa.client.Txn;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.RetriedFunction;
import dev.balsa.client.env.SharedWrites;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** The changes of a queue that need no worker, whatever the type of its values. Thread-safe. */
record TaskStore(BalsaClient client, TaskKeys keys) {

  /** More than the keys and states of an addition usually take. */
  private static final int STATE_BYTES = 512;

  private static final Instant LAST = Instant.ofEpochMilli(TaskKeys.LAST_MILLIS);

  /** Orders the tasks that a client adds in one revision. */
  private record Sequence(AtomicLong last) {}

  long nowMillis() {
    return JobHost.now(ClientEnvironment.of(client)).toEpochMilli();
  }

  TaskState describe(NewTask<?> task) {
    long now = nowMillis();
    Instant due = task.due.apply(Instant.ofEpochMilli(now));
    long millis =
        due.isAfter(LAST)
            ? TaskKeys.LAST_MILLIS
            : due.isBefore(Instant.EPOCH) ? 0 : due.plusNanos(999_999).toEpochMilli();
    return TaskState.of(newUid(now), task.id, task.group).dueAt(millis, now);
  }

  /** Begins with the time, so that tasks of the same age are neighbours in the store's index. */
  private String newUid(long nowMillis) {
    long number =
        ClientEnvironment.shared(client, Sequence.class, () -> new Sequence(new AtomicLong()))
            .last()
            .updateAndGet(last -> Math.max(last + 1, nowMillis << 10));
    long random = ClientEnvironment.of(client).uniqueNumber();
    return TaskKeys.hex(number).substring(2) + TaskKeys.hex(random).substring(4);
  }

  private TaskState stamped(TaskState task) {
    return task.stamped(SharedWrites.of(client).newestRevision());
  }

  /** Shares a commit with the client's other writes, but stays behind those of its group or ID. */
  Reply<Boolean> add(TaskState task, Bytes value) {
    RetriedFunction.refuseWrite();
    String order =
        task.group()
            .map(keys::group)
            .or(() -> task.id().map(keys::id))
            .orElseGet(() -> keys.value(task.uid()));
    return (Reply<Boolean>)
        SharedWrites.of(client)
            .submit(order, value.size() + STATE_BYTES, () -> adding(task, value));
  }

  /** The application may commit an operation twice. */
  Txn addOp(TaskState task, Bytes value) {
    return adding(task, value).and(Compare.absent(keys.value(task.uid())));
  }

  private Txn adding(TaskState unstamped, Bytes value) {
    TaskState task = stamped(unstamped);
    Txn add = keys.enqueue(task).put(keys.value(task.uid()), value).when();
    Txn unique = task.id().map(id -> add.and(Compare.absent(keys.id(id)))).orElse(add);
    return keys.markerIfFirst(task).map(unique::then).orElse(unique);
  }

  boolean add(Stm.Tx tx, TaskState task, Bytes value) {
    Attempt attempt = attempt(tx);
    boolean added = enqueue(attempt, task);
    if (added) {
      attempt.putBytes(Bytes.of(keys.value(task.uid())), value, 0);
    }
    return added;
  }

  /** Returns false if the ID of the task is taken. */
  boolean enqueue(Attempt attempt, TaskState unstamped) {
    if (unstamped.id().flatMap(id -> read(attempt, keys.id(id))).isPresent()) {
      return false;
    }
    TaskState task = stamped(unstamped);
    keys.enqueue(task).applyTo(attempt);
    keys.markerIfFirst(task)
        .ifPresent(marker -> attempt.includeUnlessWritten(keys.entry(task), marker));
    return true;
  }

  /** Removes the task that a key describes, unless it is running. */
  boolean cancel(Attempt attempt, String key) {
    Optional<TaskState> waiting =
        read(attempt, key)
            .filter(task -> !task.isMarker() && read(attempt, keys.running(task.uid())).isEmpty());
    waiting.ifPresent(task -> keys.cancel(task, nowMillis()).applyTo(attempt));
    waiting.flatMap(keys::endTurnIfItHasIt).ifPresent(attempt::include);
    return waiting.isPresent();
  }

  Attempt attempt(Stm.Tx tx) {
    return Attempt.of(tx, client.kv());
  }

  Optional<TaskState> read(Attempt attempt, String key) {
    Bytes bytes = Bytes.of(key);
    return attempt.getGuarded(bytes).map(value -> TaskState.parse(bytes, value));
  }
}
