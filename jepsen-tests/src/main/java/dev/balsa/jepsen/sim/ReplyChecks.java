package dev.balsa.jepsen.sim;

import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the answers to clients immediately. Revisions order all changes, so a change gets a
 * greater revision than any that a client knew when the request was sent, no revision is assigned
 * twice, and a linearizable read observes every revision that was known when it was sent. The
 * history checkers find more, but only at the end; these checks fail at the event.
 */
final class ReplyChecks {

  /** The write at each known revision. Only accessed by key. */
  private final Map<Long, Request> written = new HashMap<>();

  private final SimWorld world;
  private long newestKnown;

  ReplyChecks(SimWorld world) {
    this.world = world;
  }

  /** The newest revision that any client knows. */
  long newestKnown() {
    return newestKnown;
  }

  /**
   * Checks an answer.
   *
   * @param knownBefore {@link #newestKnown} when the request was sent
   */
  void check(Request request, RecordedReply reply, long knownBefore) {
    if (reply.madeRevision()) {
      wrote(request, reply.revision(), knownBefore);
    } else if (isLinearizable(request)) {
      read(request, reply.revision(), knownBefore);
    }
    newestKnown = Math.max(newestKnown, reply.revision());
  }

  private void wrote(Request request, long revision, long knownBefore) {
    if (revision <= knownBefore) {
      throw BrokenPromiseException.safety(
          "revision-order",
          request + " got revision " + revision + " when " + knownBefore + " was known already");
    }
    Request first = written.putIfAbsent(revision, request);
    if (first != null) {
      throw BrokenPromiseException.safety(
          "revision-unique", request + " and " + first + " both got revision " + revision);
    }
    world.count("writes");
  }

  /** Other requests are answered from local state. */
  private static boolean isLinearizable(Request request) {
    return switch (request) {
      case Request.Range _, Request.Delete _, Request.Txn _ -> !request.isSerializable();
      case Request.Put _,
          Request.Compact _,
          Request.Grant _,
          Request.Revoke _,
          Request.KeepAlive _,
          Request.TimeToLive _ ->
          false;
    };
  }

  private void read(Request request, long revision, long knownBefore) {
    if (revision < knownBefore) {
      throw BrokenPromiseException.safety(
          "stale-read",
          request + " saw revision " + revision + " when " + knownBefore + " was known");
    }
    world.count("reads");
  }
}
