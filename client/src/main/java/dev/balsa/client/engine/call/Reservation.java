package dev.balsa.client.engine.call;

/**
 * Room for work whose requests are built only when its turn has come. They are then sent {@link
 * Request#unlimited}, and those that are sent at once take the reservation's place in the order.
 */
public final class Reservation extends Entry {

  final Holder holder;

  /** The work. It is called under no monitor of the engine, but on any thread. */
  public interface Holder {

    /**
     * Begins the work, which has to end with {@link Dispatcher#release}.
     *
     * @param sinceNanos the time from which its timeout runs
     */
    void admitted(long sinceNanos);

    /** Ends the work, because the queue is full or a step has thrown. It has no room then. */
    void failed(Throwable cause);
  }

  /**
   * Creates a reservation for {@link Dispatcher#reserve}.
   *
   * @param factor how many times the bytes count while it has room, up to an eighth of all room
   */
  public Reservation(int bytes, int factor, Holder holder) {
    super(
        true,
        bytes,
        Math.max(bytes, Math.min((long) factor * bytes, RequestQueue.MAX_IN_FLIGHT_BYTES / 8)));
    this.holder = holder;
  }
}
