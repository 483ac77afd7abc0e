package dev.balsa.server.member.tasks;

/** Work that a member repeats, such as automatic compaction. */
@FunctionalInterface
public interface PeriodicTask {

  /**
   * Begins a run, on the node agent. Must not block: work on other threads goes through the {@link
   * TaskRun}, which delays the next run until that work has ended.
   */
  void run(TaskRun run);
}
