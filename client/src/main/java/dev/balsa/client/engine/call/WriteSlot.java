package dev.balsa.client.engine.call;

import dev.balsa.api.WriteId;

/**
 * A slot of the cluster's retry cache, as of its latest write.
 *
 * <p>A copy of this process, such as a restored checkpoint or a cloned VM, has the same slots. Two
 * properties of the sequence numbers make it safe that both go on with them:
 *
 * <ul>
 *   <li>The low bits are drawn anew for each write, so the copies never send the same ID. The
 *       cluster refuses the one that falls behind, which then takes new slots.
 *   <li>The high bits count the writes, and keep up with the ticket's position. So a write whose
 *       ticket is newer than a record has the higher sequence. Otherwise a copy could follow an
 *       evicted record with a lower sequence, and a late attempt would be executed again.
 * </ul>
 *
 * @param firstPosition that of the ticket with which the slot began
 * @param unrecorded how many writes in a row may have left no record, this one included
 */
record WriteSlot(WriteId id, long firstPosition, int unrecorded) {

  private static final int RANDOM_BITS = 36;
  private static final long MAX_COUNT = Long.MAX_VALUE >>> RANDOM_BITS;

  /** A record advances the position by one, so a slot may count this many writes for each. */
  private static final int COUNTS_PER_POSITION = 4;

  /** Begins a slot. The ticket's own slot is unique, and the random number hides it from others. */
  static WriteSlot first(WriteId ticket, long random) {
    WriteId id =
        new WriteId(ticket.epoch(), ticket.position(), ticket.slot() ^ random, sequence(1, random));
    return new WriteSlot(id, ticket.position(), 1);
  }

  /** Returns the slot for its next write, or a new one if this one cannot go on. */
  WriteSlot next(WriteId ticket, long random) {
    long passed = ticket.position() - firstPosition;
    long count = Math.max(id.sequence() >>> RANDOM_BITS, COUNTS_PER_POSITION * passed) + 1;
    if (id.epoch() != ticket.epoch()
        || id.position() > ticket.position()
        || unrecorded == COUNTS_PER_POSITION
        || count > MAX_COUNT) {
      return first(ticket, random);
    }
    WriteId next = new WriteId(id.epoch(), ticket.position(), id.slot(), sequence(count, random));
    return new WriteSlot(next, firstPosition, unrecorded + 1);
  }

  /** Returns the slot after its write has succeeded. */
  WriteSlot recorded() {
    return new WriteSlot(id, firstPosition, 0);
  }

  private static long sequence(long count, long random) {
    return count << RANDOM_BITS | (random & ((1L << RANDOM_BITS) - 1));
  }
}
