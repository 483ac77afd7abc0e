package dev.balsa.client;

import java.util.List;
import java.util.Optional;

/**
 * A channel factory for a server in this JVM, which knows when that server is down and why. {@code
 * EmbeddedBalsa} implements it; applications need not. Implementations are thread-safe.
 */
public interface LocalChannelFactory extends ChannelFactory {

  /**
   * The reason why the local server does not serve clients.
   *
   * @param reason the message for exceptions
   * @param permanent whether it is useless to wait for the server
   * @param fallback client URLs of other members, which the client uses in the meantime
   */
  record Outage(
      String reason, Optional<Throwable> cause, boolean permanent, List<String> fallback) {

    /** Copies the list. */
    public Outage {
      fallback = List.copyOf(fallback);
    }
  }

  /** Returns the current outage; empty while the server is running. Does not block. */
  Optional<Outage> outage();

  /** Says which members are missing if the running server has no quorum. Does not block. */
  default Optional<String> missingQuorum() {
    return Optional.empty();
  }

  /**
   * Returns the client URLs of the members in other processes. The client uses them while the local
   * server runs but cannot serve it, such as without a leader. Does not block.
   */
  default List<String> otherMembers() {
    return List.of();
  }

  /** Whether {@link #builderFor} connects to this endpoint; if not, the client uses TCP. */
  boolean handles(String endpoint);

  /** Adds a listener that is called after {@link #outage} has changed. */
  void addListener(Runnable listener);

  /** Removes a listener. */
  void removeListener(Runnable listener);
}
