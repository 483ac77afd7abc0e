package dev.balsa.server.state.apply;

import dev.balsa.mvcc.Event;
import java.util.List;

/**
 * The effects of one log entry on the state machine.
 *
 * @param requestId identifies the request for the member whose client waits for it; 0 for none
 * @param kind the kind of command; null for an entry without one, and for a repeated write
 * @param outcome the response for that client
 * @param events the events for watchers, all of one revision; empty if the key space did not change
 * @param leaseId the lease that was granted, revoked or renewed by the command, else 0
 */
public record AppliedEntry(
    long requestId, CommandKind kind, CommandOutcome outcome, List<Event> events, long leaseId) {

  /** The revision of the events. */
  public long eventRevision() {
    return events.get(0).kv().modRevision();
  }
}
