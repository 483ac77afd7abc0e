package dev.balsa.client;

import dev.balsa.api.WatchResponse;
import java.util.HashMap;
import java.util.Map;

/**
 * Translates between the client's IDs of the watches on one stream and the server's. Guarded by the
 * monitor of {@link WatchStreamPool}.
 *
 * <p>A member uses the ID that the client asks for, and answers create requests in order. etcd's
 * gRPC proxy counts from 0 instead, and answers in any order, so only one request at a time can be
 * matched with its answer. The first watch that is created shows which kind the server is.
 */
final class WatchIds {

  /** Above any number that a server has counted to by its first answer. */
  static final long FIRST = 1_000_001;

  /** For a watch that the other side does not know. */
  static final long UNKNOWN = -2;

  private enum Chooser {
    NOT_KNOWN_YET,
    CLIENT,
    SERVER
  }

  private final Map<Long, Long> ownIds = new HashMap<>();
  private final Map<Long, Long> serverIds = new HashMap<>();
  private Chooser chooser = Chooser.NOT_KNOWN_YET;

  boolean areClients() {
    return chooser == Chooser.CLIENT;
  }

  boolean areServers() {
    return chooser == Chooser.SERVER;
  }

  /**
   * Learns from the answer to a create request.
   *
   * @param oldest the ID of the oldest unanswered request
   * @param alone whether no other is unanswered
   * @return whether it is certain that the answer is to that request
   */
  boolean matches(WatchResponse answer, long oldest, boolean alone) {
    if (chooser == Chooser.NOT_KNOWN_YET && answer.getWatchId() == oldest) {
      chooser = Chooser.CLIENT;
    } else if (chooser == Chooser.NOT_KNOWN_YET && !answer.getCanceled()) {
      chooser = Chooser.SERVER;
    }
    return alone || areClients();
  }

  void created(long own, long server) {
    if (areServers()) {
      ownIds.put(server, own);
      serverIds.put(own, server);
    }
  }

  long own(long server) {
    return areServers() ? ownIds.getOrDefault(server, UNKNOWN) : server;
  }

  /** Forgets a watch, and returns the server's ID of it. */
  long remove(long own) {
    if (!areServers()) {
      return own;
    }
    Long server = serverIds.remove(own);
    ownIds.remove(server);
    return server == null ? UNKNOWN : server;
  }
}
