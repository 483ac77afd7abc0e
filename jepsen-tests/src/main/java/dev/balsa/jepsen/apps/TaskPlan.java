package dev.balsa.jepsen.apps;

import dev.balsa.client.recipes.NewTask;
import java.time.Instant;

/**
 * A task of {@link QueueWorkload}, and what its handler does. The queue stores only its name.
 *
 * @param number rises in the order in which tasks are passed to the queue
 * @param id null for none
 * @param group null for none
 * @param dueMillis 0 if it is due at once
 * @param newFormat whether old instances cannot read it
 */
record TaskPlan(
    int number, String id, String group, long dueMillis, boolean newFormat, Behavior behavior) {

  /** How an attempt ends, unless a fault comes first. */
  enum Behavior {
    RETURNS,
    FINISHES_IN_TXN,
    FINISHES_IN_STM,
    THROWS,
    /** As a task that exhausts the heap does. */
    KILLS,
    /** Returns when the workload says so. */
    WAITS
  }

  String name() {
    return "task-" + number;
  }

  NewTask<TaskPlan> toTask() {
    NewTask<TaskPlan> task = NewTask.of(this);
    task = id == null ? task : task.withId(id);
    task = group == null ? task : task.inGroup(group);
    return dueMillis == 0 ? task : task.dueAt(Instant.ofEpochMilli(dueMillis));
  }

  @Override
  public String toString() {
    return name() + (id == null ? "" : " with " + id) + (group == null ? "" : " in " + group);
  }
}
