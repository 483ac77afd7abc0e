package dev.balsa.server.api.wire;

/** A call whose transport can send one message in pieces. Any thread, one at a time. */
public interface PieceSink extends ResponseSink {

  /**
   * Sends the next bytes of a message. The call's headers have been sent, and no other message is
   * sent before this one is complete.
   *
   * @param offset where the piece begins in the message
   * @param size the length of the whole message
   * @param sent runs when the socket has taken the piece, or never will
   */
  void sendPiece(WireMessage piece, long offset, long size, Runnable sent);

  /**
   * Announces the next message of a stream, before it is measured.
   *
   * @return to be run when the message has been passed on or given up
   */
  default Runnable expect(PiecewiseMessage message) {
    return () -> {};
  }

  /** Whether a whole message takes several times its size in this transport. */
  default boolean prefersPieces() {
    return false;
  }
}
