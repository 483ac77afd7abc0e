package dev.balsa.server.api.wire;

import dev.balsa.server.api.audit.JsonLine;
import java.util.function.Consumer;

/**
 * A message that need not fit into memory. gRPC sends the length of a message first, so it is read
 * twice: to measure it, and then piece by piece, as fast as the client takes it.
 *
 * <p>Its methods are called on background threads, one at a time, and may wait for the disk. An
 * exception ends the call.
 */
public non-sealed interface PiecewiseMessage extends Response, AutoCloseable {

  /** The usual size of a piece; one that ends with a large value is longer. */
  int PIECE_BYTES = 256 << 10;

  /** The result of {@link #measure} while there is more to measure. */
  long UNMEASURED = -1;

  /**
   * Measures a few megabytes more.
   *
   * @param maxBytes measuring may stop beyond this size, because the message is refused then
   * @return the size of the message, or {@link #UNMEASURED}; 0 if a stream has nothing to send
   */
  long measure(long maxBytes);

  /**
   * The next bytes of the measured message; called until the pieces add up to its size. A piece may
   * end inside a submessage, but only between two fields.
   */
  WireMessage next();

  /**
   * Makes {@link #measure} show all fields of the message, in any order but with the elements of a
   * list together. Only messages of streams support this.
   */
  default void showFields(Consumer<WireMessage> observer) {
    throw new UnsupportedOperationException("not a message of a stream");
  }

  /** The number of keys or events in the measured message, for which a parser creates objects. */
  default long entries() {
    return 0;
  }

  /** Two pieces in the transport, one that is being read, and room for a large value. */
  @Override
  default long memoryBytes() {
    return 8L * PIECE_BYTES;
  }

  /** Frees what has been read already, to read it again later. Only before {@link #measure}. */
  default void dropReadAhead() {}

  @Override
  default void describe(JsonLine line) {}

  /** Called once, when the message was sent or given up. */
  @Override
  void close();
}
