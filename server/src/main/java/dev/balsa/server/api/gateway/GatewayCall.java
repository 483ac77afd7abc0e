package dev.balsa.server.api.gateway;

/** A gateway request in progress. Its methods are called on the reply's executor. */
public interface GatewayCall {

  /** The connection is writable again. */
  void writable();

  /**
   * Passes a further message from the client; only for calls that were opened without their
   * messages. An invalid message, or one too many, ends the call.
   */
  void message(String json);

  /** Whether the call may still keep one of these messages in memory. */
  boolean keepsMessages();

  /** The client has disconnected. */
  void cancelled();
}
