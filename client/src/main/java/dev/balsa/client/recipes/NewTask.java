package dev.balsa.client.recipes;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A task with options, to add to a {@link WorkQueue}. Immutable: each method returns a new
 * instance.
 *
 * <pre>{@code
 * reminders.add(NewTask.of(reminder).withId("order-7").dueIn(Duration.ofDays(3))).await();
 * }</pre>
 *
 * @param <V> the type of its value
 */
public final class NewTask<V> {

  private static final Duration MAX_DELAY = Duration.ofMillis(TaskKeys.LAST_MILLIS);

  final V value;
  final @Nullable String id;
  final @Nullable String group;

  /** Gives the due time for the time of the addition. */
  final UnaryOperator<Instant> due;

  private NewTask(
      V value, @Nullable String id, @Nullable String group, UnaryOperator<Instant> due) {
    this.value = value;
    this.id = id;
    this.group = group;
    this.due = due;
  }

  /** Returns a task that is due at once. */
  public static <V> NewTask<V> of(V value) {
    return new NewTask<>(Objects.requireNonNull(value, "value"), null, null, now -> now);
  }

  /**
   * Gives the task an ID. While it waits or runs, no other task with this ID is added. The ID is
   * free again once the task is done, cancelled or a dead letter.
   *
   * @throws IllegalArgumentException if the ID is empty, or longer than 256 bytes in UTF-8
   */
  public NewTask<V> withId(String id) {
    return new NewTask<>(value, TaskState.checkName("ID", id), group, due);
  }

  /**
   * Puts the task into a group. It then starts only after all tasks that were added to the group
   * before it have ended, even if they are due later.
   *
   * @throws IllegalArgumentException if the name is empty, or longer than 256 bytes in UTF-8
   */
  public NewTask<V> inGroup(String group) {
    return new NewTask<>(value, id, TaskState.checkName("group", group), due);
  }

  /** Keeps the task from starting before a time, by the worker's clock. */
  public NewTask<V> dueAt(Instant time) {
    Objects.requireNonNull(time, "time");
    return new NewTask<>(value, id, group, _ -> time);
  }

  /** Like {@link #dueAt}, counted from when the task is passed to its queue. */
  public NewTask<V> dueIn(Duration delay) {
    Duration bounded =
        delay.isNegative() ? Duration.ZERO : delay.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : delay;
    return new NewTask<>(value, id, group, now -> now.plus(bounded));
  }
}
