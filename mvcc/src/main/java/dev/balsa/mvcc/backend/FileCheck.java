package dev.balsa.mvcc.backend;

import java.io.IOException;

/**
 * One pass over stored files that verifies their checksums while they are in use. It works in small
 * steps, so that the caller sets the pace. Belongs to one thread at a time.
 */
public interface FileCheck extends AutoCloseable {
  /** The check of a backend without files. */
  FileCheck NONE = () -> false;

  /**
   * Verifies the next few records.
   *
   * @return false when the pass is complete
   * @throws dev.balsa.mvcc.MvccException CORRUPT for damage; CLOSED if the backend was closed
   */
  boolean step() throws IOException;

  /** Completes the pass as fast as possible; throws like {@link #step}. */
  default void finish() throws IOException {
    while (step()) {
      // it throws at the first damaged block
    }
  }

  @Override
  default void close() throws IOException {}
}
