package dev.balsa.server.platform.env;

/**
 * The kinds of a member's own background work. Each kind has its own thread, so that neither client
 * requests nor another kind can delay it.
 */
public enum BackgroundTask {
  /** Makes the store durable, so that older log entries can be removed; takes a second or two. */
  FLUSHING,

  /** Reads the log for members that lag, a few megabytes at a time. */
  REPLICATING,

  /** Reads previous values for watchers, a few megabytes at a time. */
  WATCHING,

  /** Saves what speeds up the next start; the time it takes grows with the number of keys. */
  SAVING,

  /** Frees the space of deleted data; the time it takes grows with the size of the store. */
  MERGING,

  /**
   * Hashes the revisions that a compaction is about to remove; the time it takes grows with the
   * number of keys.
   */
  HASHING,

  /**
   * Writes caches and logs to disk and frees the space of old log segments, in small steps, each of
   * which takes milliseconds.
   */
  SYNCING
}
