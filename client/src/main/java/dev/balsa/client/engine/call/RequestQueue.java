package dev.balsa.client.engine.call;

/**
 * The one place in which requests wait, in the order of their arrival. Part of the {@link
 * DispatchCore}; no method needs memory.
 *
 * <p>The queue has two sections. The entries at the front have room among the requests in flight,
 * and wait for the {@link SendCondition}. Those behind them wait for room, which they get in order.
 * A retry, or a request that needs no room, joins the end of the front section. Only a write whose
 * token was refused returns to its place.
 *
 * <p>Waiting for room does not use up a timeout while servers answer other requests: the timeout
 * runs from the last response to any of them.
 */
final class RequestQueue {

  static final int MAX_IN_FLIGHT = 1_024;
  static final long MAX_IN_FLIGHT_BYTES = 16 << 20;

  /** Bounds the requests that need no room while no server is connected. */
  private static final int MAX_IN_FRONT = 10_000;

  private final EntryList entries = new EntryList();

  /** The beginning of the second section; null if that is empty. */
  private Entry firstHeld;

  /** The second section. If it is full, callers have to wait, too. */
  final Backlog held = new Backlog();

  private int inFlight;
  private int reservationsInFlight;
  private long inFlightBytes;
  private long lastResponseNanos;

  /** Any thread may read it. */
  private volatile boolean roomLeft = true;

  RequestQueue(long nowNanos) {
    lastResponseNanos = nowNanos;
  }

  /** Null if the queue is empty. */
  Entry first() {
    return entries.first();
  }

  /** Whether the limits allow another request; they may just have changed for other threads. */
  boolean hasRoom() {
    return roomLeft;
  }

  /** Whether only the end of a reservation can make room for the entries that wait for it. */
  boolean awaitsReservations() {
    return firstHeld != null && reservationsInFlight == inFlight && nextToAdmit() == null;
  }

  boolean isFrontFull() {
    return entries.size() - held.entries() >= MAX_IN_FRONT;
  }

  /** Adds an entry that needs room. */
  void hold(Entry entry) {
    entries.insertBefore(null, entry);
    firstHeld = firstHeld == null ? entry : firstHeld;
    entry.room = Entry.Room.AWAITED;
    held.add(1, entry.bytes);
  }

  /** Adds an entry that has room or needs none. */
  void addToFront(Entry entry) {
    entries.insertBefore(firstHeld, entry);
  }

  /** Puts a write that has been sent back, ahead of the unsent writes that came after it. */
  void returnToPlace(Call<?, ?> write) {
    Entry successor = entries.first();
    while (successor != firstHeld
        && !(successor instanceof Call<?, ?> other
            && other.isUnsentWrite()
            && other.place > write.place)) {
      successor = successor.next;
    }
    write.returned = true;
    entries.insertBefore(successor, write);
  }

  /** Returns the first entry without room if it fits now; otherwise null. */
  Entry nextToAdmit() {
    boolean fits =
        firstHeld != null
            && (inFlight == 0
                || (inFlight < MAX_IN_FLIGHT
                    && inFlightBytes + firstHeld.weight <= MAX_IN_FLIGHT_BYTES));
    return fits ? firstHeld : null;
  }

  /** Returns the time from which the timeout of an entry runs if it gets room now. */
  long timeoutStart(Entry entry) {
    return lastResponseNanos - entry.sinceNanos > 0 ? lastResponseNanos : entry.sinceNanos;
  }

  /** Gives room to the first entry without any, or to one that was sent without waiting. */
  void admit(Entry entry) {
    stopHolding(entry);
    entry.room = Entry.Room.TAKEN;
    count(entry, 1);
  }

  /** Whether an unsent write waits ahead of this entry. */
  boolean hasUnsentWriteBefore(Entry entry) {
    for (Entry each = entry.previous; each != null; each = each.previous) {
      if (each instanceof Call<?, ?> call && call.isUnsentWrite()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Forgets an entry that has ended, wherever it is, and frees its room.
   *
   * @param responded whether a server has responded to it
   */
  void release(Entry entry, boolean responded, long nowNanos) {
    if (entry.room == Entry.Room.TAKEN) {
      count(entry, -1);
      lastResponseNanos = responded ? nowNanos : lastResponseNanos;
    }
    stopHolding(entry);
    entry.room = Entry.Room.NONE;
    EntryList.unlink(entry);
  }

  private void stopHolding(Entry entry) {
    if (entry.room == Entry.Room.AWAITED) {
      firstHeld = firstHeld == entry ? entry.next : firstHeld;
      held.add(-1, -entry.bytes);
    }
  }

  private void count(Entry entry, int sign) {
    inFlight += sign;
    reservationsInFlight += entry instanceof Reservation ? sign : 0;
    inFlightBytes += sign * entry.weight;
    boolean left = inFlight < MAX_IN_FLIGHT && inFlightBytes < MAX_IN_FLIGHT_BYTES;
    if (roomLeft != left) {
      roomLeft = left;
    }
  }
}
