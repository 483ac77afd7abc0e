package dev.balsa.mvcc;

import dev.balsa.mvcc.MvccException.Kind;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps the history from one revision on readable for a slow reader, although the store is
 * compacted meanwhile. Unlike a {@link View}, it does not keep the index of its time in memory.
 * Thread-safe.
 */
public final class PinnedRevision implements AutoCloseable {

  private final RevisionPins pins;
  private final Supplier<View> newest;
  private final long revision;

  /** Null until a removal has overtaken the reader. Written by {@link RevisionPins}. */
  volatile RevisionPins.Frozen frozen;

  /** Whether the revision can no longer be read. Written likewise. */
  volatile boolean lost;

  PinnedRevision(RevisionPins pins, Supplier<View> newest, long revision) {
    this.pins = pins;
    this.newest = newest;
    this.revision = revision;
  }

  long revision() {
    return revision;
  }

  /**
   * Reads from a view in which the pinned revision and the later ones up to the time of the pin are
   * not compacted.
   *
   * @param step must not keep the view; it is repeated if it fails because the store has changed
   * @throws MvccException COMPACTED if the revision was removed before it was pinned, if keeping it
   *     has come to take too much heap, or if an installed snapshot lacks it; or what the step
   *     throws
   */
  public <T> T read(Function<View, T> step) {
    View source = source();
    while (true) {
      try {
        return step.apply(source.readableFrom(revision));
      } catch (MissingVersionException missing) {
        source = sourceAfter(source, missing.asCorruption());
      } catch (MvccException failure) {
        source = sourceAfter(source, failure);
      }
    }
  }

  private View source() {
    View view = newest.get(); // first: if the pin is untouched afterwards, nothing was removed
    RevisionPins.Frozen kept = frozen;
    if (lost) {
      throw new MvccException(
          Kind.COMPACTED, "revision " + revision + " has been compacted while it was being read");
    }
    return kept == null ? view : kept.view();
  }

  @SuppressWarnings("ReferenceEquality")
  private View sourceAfter(View failed, MvccException failure) {
    View source = source();
    if (source.backend() == failed.backend()) {
      throw failure;
    }
    return source;
  }

  /** Idempotent. */
  @Override
  public void close() {
    pins.remove(this);
  }
}
