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

  /** Sends a complete response. */
  void answer(int httpStatus, String json);

  /**
   * Sends one line of a streamed response.
   *
   * @param httpStatus the status of the response; only that of the first line counts
   */
  void line(int httpStatus, String json);

  /** Ends a streamed response. */
  void end();
}
