package dev.balsa.client.recipes;

import dev.balsa.client.Compare;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import java.util.Optional;

/**
 * One attempt at a task of a {@link WorkQueue}. Thread-safe.
 *
 * @param <V> the type of the task's value
 */
public interface TaskRun<V> {

  /** Returns the value that was added. */
  V value();

  /**
   * Returns the name that the queue has given the task. It is the same in every attempt, and no
   * other task has it, so it can serve as an idempotency key.
   */
  String uid();

  /** Returns the ID of {@link NewTask#withId}. */
  Optional<String> id();

  /** Returns the group of {@link NewTask#inGroup}. */
  Optional<String> group();

  /**
   * Returns the number of this attempt, from 1. One that a closing worker has handed back does not
   * count, so even a first attempt may repeat work.
   */
  int attempt();

  /** Returns a condition for transactions that is true while this attempt holds the task. */
  Compare held();

  /**
   * Returns the fencing token: a number that is greater for every later attempt at this task, and
   * for every later task of its group.
   */
  long fence();

  /**
   * Returns whether the handler may continue, as far as the client knows. Once this has returned
   * false, it stays false, and an unfinished task is repeated even if the handler returns normally.
   */
  boolean isHeld();

  /**
   * Commits a transaction that also finishes the task, and waits for it. So its writes take effect
   * exactly once. The task is then done, whatever the handler does afterwards, and the next task of
   * its group may start.
   *
   * <p>If a condition of the transaction is false, its {@code orElse} runs, and the task is not
   * finished yet. Then try again, or pass {@code Txn.of()} to finish it without a result. If the
   * handler just returns, its attempt has failed.
   *
   * <p>A full embedded store admits the transaction if no value exceeds 8 KiB, while its reserve
   * lasts. Otherwise this waits for room.
   *
   * <p>To add a task with the ID of this one, use {@link #finish(Stm.Tx)}.
   *
   * @throws NotHeldException if this attempt no longer holds the task
   */
  TxnResult finish(Txn txn);

  /**
   * Finishes the task when an {@link Stm} of the queue's client commits. If this attempt no longer
   * holds the task by then, the {@code Stm} throws {@link Stm.ConditionFailedException}. The ID of
   * the task is free for the rest of the function. Unlike {@link #finish(Txn)}, it does not wait
   * for room: if a full store refuses the result, the attempt fails.
   */
  void finish(Stm.Tx tx);

  /** Thrown when a task was finished before, or is to be repeated. Nothing was written. */
  final class NotHeldException extends InvalidRequestException {

    private static final long serialVersionUID = 1L;

    NotHeldException(String uid) {
      super(
          "this attempt no longer holds the task %s: it has finished it, or its worker has lost its lease"
              .formatted(uid),
          null);
    }
  }
}
