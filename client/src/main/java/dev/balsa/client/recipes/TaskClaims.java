package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.OpResult;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.recipes.StepBatches.Step;
import dev.balsa.client.recipes.TaskWindow.Candidate;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Claims tasks for a worker's session, and gives the first task of a group its turn. A claim moves
 * a task from {@code due} to {@code running}, and counts the attempt, so that it is counted even if
 * the worker dies. Used only by the worker's thread.
 */
final class TaskClaims {

  /** Is told of each task that a claim has won. */
  interface Winner {
    void won(TaskState task, long fence, Optional<KeyValue> value);
  }

  private final WorkerSettings<?> settings;
  private final TaskKeys keys;
  private final String self;
  private final PendingRequests requests;
  private final StepBatches batches;
  private final LongSupplier nowMillis;
  private final Winner winner;

  /** A claim that arrived after the worker's key had gone would never be taken back. */
  private final Compare alive;

  /** The tasks that this session may hold: from its claim until the store has their outcome. */
  private final Set<String> uids = new HashSet<>();

  private int pending;

  TaskClaims(
      WorkerSettings<?> settings,
      String self,
      PendingRequests requests,
      StepBatches batches,
      LongSupplier nowMillis,
      Winner winner) {
    this.settings = settings;
    this.self = self;
    this.requests = requests;
    this.batches = batches;
    this.nowMillis = nowMillis;
    this.winner = winner;
    keys = settings.store().keys();
    alive = Compare.exists(keys.worker(self));
  }

  /** Returns for how many claims a thread has to stay free. */
  int pending() {
    return pending;
  }

  boolean mayHold(String uid) {
    return uids.contains(uid);
  }

  void released(String uid) {
    uids.remove(uid);
  }

  void begin(Candidate candidate) {
    TaskState state = candidate.state();
    pending++;
    if (state.isMarker()) {
      String group = keys.group(state.group().orElseThrow());
      GroupHead.find(settings.store().client(), requests, group, head -> replace(candidate, head));
    } else {
      claim(
          state,
          new KeyChanges().delete(candidate.key().utf8()),
          Txn.when(unchanged(candidate), alive));
    }
  }

  private static Compare unchanged(Candidate candidate) {
    return Compare.modRevision(KeyRange.key(candidate.key())).equalTo(candidate.revision());
  }

  /** Replaces a marker by the first task of its group, unless a task has the turn. */
  private void replace(Candidate marker, Optional<KeyValue> first) {
    KeyChanges changes = new KeyChanges().delete(marker.key().utf8());
    Txn guard = Txn.when(unchanged(marker), alive);
    if (first.isPresent()) {
      KeyValue member = first.get();
      TaskState task;
      try {
        task = TaskState.parse(member);
      } catch (IllegalStateException stray) { // stops only its group
        pending--;
        requests.failed(stray, () -> {});
        return;
      }
      String turn = keys.turn(marker.state().group().orElseThrow());
      // If the task has gone, it has left another marker, and so will the one that has the turn.
      guard =
          guard
              .and(Compare.modRevision(KeyRange.key(member.key())).equalTo(member.modRevision()))
              .and(Compare.absent(turn))
              .orElse(guard.then(Delete.key(marker.key())));
      changes.put(turn, Bytes.of(task.uid()));
      if (task.isDue(nowMillis.getAsLong()) && !mayHold(task.uid())) {
        claim(task, changes, guard);
        return;
      }
      changes.put(keys.entry(task), task.json());
    }
    batches.add(new Step(changes, guard.then(changes.ops()), _ -> pending--));
  }

  private void claim(TaskState waiting, KeyChanges changes, Txn guard) {
    TaskState task = waiting.claimedBy(self, settings.instance());
    uids.add(task.uid());
    String key = keys.running(task.uid());
    Get value = Get.key(keys.value(task.uid()));
    changes.put(key, task.json());
    batches.add(
        new Step(
            changes,
            guard.then(changes.ops()).then(value),
            txn -> txn.orElse(Get.key(key), value),
            result -> answered(task, result)));
  }

  private void answered(TaskState task, TxnResult result) {
    pending--;
    List<OpResult> results = result.results();
    if (result.succeeded()) {
      winner.won(task, result.revision(), result.get(results.size() - 1).first());
      return;
    }
    // Only a repetition reads here: the transaction before it may have won.
    Optional<KeyValue> running =
        results.size() < 2 ? Optional.empty() : result.get(results.size() - 2).first();
    running
        .filter(it -> TaskState.parse(it).worker().equals(self))
        .ifPresentOrElse(
            own ->
                winner.won(
                    TaskState.parse(own),
                    own.modRevision(),
                    result.get(results.size() - 1).first()),
            () -> released(task.uid()));
  }
}
