package dev.balsa.client.engine.call;

/**
 * Something that waits in the {@link RequestQueue}. Only the {@link DispatchCore} changes it.
 *
 * <p>Code tells the two kinds apart without a switch. It may first run on a full heap, and a switch
 * that the JDK fails to link stays broken.
 */
abstract sealed class Entry permits Call, Reservation {

  /** Whether it counts towards the limits of the queue. */
  final boolean limited;

  final int bytes;

  /** What it counts while it has room. */
  final long weight;

  /** The time from which its timeout runs. */
  long sinceNanos;

  Room room = Room.NONE;

  // Its place in an EntryList; all null if it is in none.
  EntryList list;
  Entry previous;
  Entry next;

  /** What an entry has of the room for requests in flight. */
  enum Room {
    NONE,
    AWAITED,
    TAKEN
  }

  Entry(boolean limited, int bytes, long weight) {
    this.limited = limited;
    this.bytes = bytes;
    this.weight = weight;
  }
}
