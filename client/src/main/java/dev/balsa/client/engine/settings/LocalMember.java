package dev.balsa.client.engine.settings;

import java.util.List;
import java.util.Optional;

/** What a client knows about a member in its own JVM. Thread-safe; no method blocks. */
public interface LocalMember {

  /**
   * Why the member does not serve clients.
   *
   * @param cause null if nothing was thrown
   * @param permanent whether it is useless to wait for the member
   * @param hasFallback whether the client can use other members in the meantime
   */
  record Outage(String reason, Throwable cause, boolean permanent, boolean hasFallback) {}

  /** Empty while the member is running. */
  Optional<Outage> outage();

  /** Says which members are missing if the running member has no quorum. */
  Optional<String> missingQuorum();

  /** Returns the client URLs of the members in other processes. */
  List<String> otherMembers();

  /** Whether an endpoint is in this JVM; if not, the client uses TCP. */
  boolean handles(String endpoint);
}
