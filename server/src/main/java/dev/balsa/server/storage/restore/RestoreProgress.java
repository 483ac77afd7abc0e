package dev.balsa.server.storage.restore;

import java.util.function.LongConsumer;

/** Receives the progress of long steps. */
@FunctionalInterface
public interface RestoreProgress {

  /** The unit of steps that read a file. */
  String BYTES = "bytes";

  /** Shows nothing. */
  RestoreProgress NONE = (work, unit, total) -> done -> {};

  /** A running step, which accepts the amount done so far. */
  @FunctionalInterface
  interface Step extends LongConsumer, AutoCloseable {
    @Override
    default void close() {}
  }

  /**
   * Begins a step.
   *
   * @param work the activity, one word
   * @param total the amount of work in that unit; 0 if unknown
   */
  Step begin(String work, String unit, long total);
}
