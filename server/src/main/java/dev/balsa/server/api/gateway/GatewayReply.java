package dev.balsa.server.api.gateway;

import io.grpc.Attributes;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Receives the response to one gateway request. All methods but {@link #isReady} and {@link
 * #connection} are called on the {@link #executor}.
 */
public interface GatewayReply {

  /** Runs tasks in order, one at a time, on the connection's event loop. */
  ScheduledExecutorService executor();

  /** The attributes of the client's connection, such as its address. Any thread. */
  default Attributes connection() {
    return Attributes.EMPTY;
  }

  /** Whether a part of a response would be sent without being queued. Any thread. */
  boolean isReady();

  /** Stops reading the messages of a client that sends them one by one, or goes on. */
  default void pauseInput(boolean paused) {}

  /** Sends a complete response. */
  void answer(int httpStatus, String json);

  /**
   * Sends one line of a streamed response.
   *
   * @param httpStatus the status of the response; only that of the first line counts
   */
  void line(int httpStatus, String json);

  /** Announces the length of a line that follows in parts, without its line break. */
  default void beginLine(long jsonBytes) {}

  /**
   * Sends a part of a large message, with the status 200.
   *
   * @param last whether it completes the message
   * @param isLine whether the message is a line of a stream
   * @param sent runs when the socket has taken the part, or never will
   */
  void part(byte[] json, boolean last, boolean isLine, Runnable sent);

  /** Ends a streamed response. */
  void end();

  /** Ends a response in the middle of a message, so that the client sees that it is incomplete. */
  void abort();
}
