package dev.balsa.server.api.wire;

/** A call whose transport can give up a response that the client does not read. Any thread. */
public interface ResponseSink {

  /** A number that changes whenever the client has taken another part of the response. */
  default long progress() {
    return 0;
  }

  /** Ends the call without a status, which would have to wait behind the unsent bytes. */
  void reset();
}
