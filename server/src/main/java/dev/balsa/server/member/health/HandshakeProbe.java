package dev.balsa.server.member.health;

import java.net.URI;
import java.util.function.Consumer;

/** Opens a new TLS connection to a peer, only to see whether that works. */
@FunctionalInterface
public interface HandshakeProbe {

  /** How an attempt has ended. Of the results for several URLs, the first declared counts. */
  enum Outcome {
    /** The peer has answered a request. */
    ACCEPTED,
    /** One side has rejected the other's certificate. */
    REJECTED,
    /** The other side has hung up without a reason, as does a proxy whose server is down. */
    CLOSED,
    /** There was no connection, or no answer in time. */
    UNREACHABLE
  }

  /**
   * The result of an attempt.
   *
   * @param reason for the operator
   */
  record Result(Outcome outcome, String reason) {}

  /**
   * Starts an attempt. Does not block.
   *
   * @param whenDone is called once, on any thread
   */
  void probe(URI url, Consumer<Result> whenDone);
}
