package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads the events of one revision in parts, for a revision that may not fit into memory. It stays
 * readable until the reader is closed, although the store is compacted meanwhile. Thread-safe.
 */
public final class RevisionReader implements AutoCloseable {
  /** The position after the last part. */
  public static final long END = -1;

  /** A part covers about this many stored bytes, whether they are in its range or not. */
  private static final int PART_BYTES = 32 << 10;

  /**
   * Consecutive events, perhaps none.
   *
   * @param next where the following part begins; {@link #END} if there is none
   */
  public record Part(List<Event> events, long next) {}

  private final PinnedRevision pin;
  private final long revision;

  private RevisionReader(PinnedRevision pin, long revision) {
    this.pin = pin;
    this.revision = revision;
  }

  /**
   * Opens a revision, also a compacted one as long as its removal has not begun; null if it has.
   *
   * @param withPrevious whether the versions that its events replaced are needed, too
   */
  public static RevisionReader open(View view, long revision, boolean withPrevious) {
    PinnedRevision pin = view.pin(withPrevious ? revision - 1 : revision);
    return pin.lost ? null : new RevisionReader(pin, revision);
  }

  /**
   * Reads a part of the events in a range.
   *
   * @param from 0, or the {@link Part#next} of the part before
   * @throws MvccException as for {@link PinnedRevision#read}
   */
  public Part events(KeyRange range, long from) {
    return unremoved(view -> scan(view.backend(), range, from));
  }

  /**
   * Reads the version that an event replaced; null if there was none.
   *
   * @throws MvccException as for {@link PinnedRevision#read}
   */
  public KeyValue previous(Event event) {
    return unremoved(view -> view.previousUnlessRemoved(event));
  }

  /** A scan does not notice missing versions, so it is repeated if a removal has overtaken it. */
  @SuppressWarnings("ReferenceEquality")
  private <T> T unremoved(Function<View, T> step) {
    while (true) {
      Backend before = pin.read(View::backend);
      T result = pin.read(step);
      if (pin.read(View::backend) == before) {
        return result;
      }
    }
  }

  private Part scan(Backend backend, KeyRange range, long from) {
    List<Event> events = new ArrayList<>();
    long[] next = {END};
    long[] bytes = {0};
    backend.scan(
        Space.KEY,
        RevisionKey.of(revision, from, false),
        RevisionKey.of(revision + 1, 0, false),
        (key, value) -> {
          if (bytes[0] >= PART_BYTES) {
            next[0] = RevisionKey.sub(key);
            return false;
          }
          bytes[0] += key.length + value.length;
          KeyValue kv = KeyValue.parse(value);
          if (kv.isKeyIn(range)) {
            events.add(HistoryReader.eventOf(key, kv));
          }
          return true;
        });
    return new Part(events, next[0]);
  }

  @Override
  public void close() {
    pin.close();
  }
}
