package dev.balsa.comparison.queues;

import java.util.function.Consumer;

/** A queue of strings in one instance. */
interface TaskSystem {

  /** Adds a task, and waits until that is durable. */
  void add(String value);

  void work(int threads, Consumer<String> handler);

  /** Returns the number of tasks that are due or running, on all instances. */
  long unfinished();
}
