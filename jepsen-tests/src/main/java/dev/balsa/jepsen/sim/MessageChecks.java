package dev.balsa.jepsen.sim;

import dev.balsa.raft.Entry;
import dev.balsa.raft.Message;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks votes and logs by the members' messages. All maps are only accessed by key.
 *
 * <ul>
 *   <li>A member votes for at most one candidate per term, also after a restart.
 *   <li>If two logs have an entry with the same index and term, it is the same entry (log
 *       matching).
 *   <li>A committed entry never changes (state machine safety).
 * </ul>
 */
final class MessageChecks {

  private record Ballot(long voter, long term) {}

  private record Position(long index, long term) {}

  private final Map<Ballot, Long> votes = new HashMap<>();
  private final Map<Position, Long> entries = new HashMap<>();
  private final Map<Long, Long> committedTerms = new HashMap<>();

  /** Checks a message that a member has sent, whether or not it arrives. */
  void sent(long sender, Message message) {
    if (message.from() != sender) {
      throw BrokenPromiseException.safety(
          "sender", sender + " sent a message with the sender ID " + message.from());
    }
    switch (message.type()) {
      case VOTE -> voted(sender, message.term(), sender);
      case VOTE_REPLY -> {
        if (!message.reject()) {
          voted(sender, message.term(), message.to());
        }
        committed(message.commit(), message.logTerm());
      }
      case APPEND, COMMIT -> append(message);
      default -> {
        // contains nothing about votes and logs
      }
    }
  }

  private void voted(long voter, long term, long candidate) {
    Long first = votes.putIfAbsent(new Ballot(voter, term), candidate);
    if (first != null && first != candidate) {
      throw BrokenPromiseException.safety(
          "vote",
          "member " + voter + " voted for " + first + " and for " + candidate + " in term " + term);
    }
  }

  private void append(Message message) {
    if (message.index() <= message.commit()) {
      committed(message.index(), message.logTerm());
    }
    for (Entry entry : message.entries()) {
      Long first =
          entries.putIfAbsent(new Position(entry.index(), entry.term()), fingerprint(entry));
      if (first != null && first != fingerprint(entry)) {
        throw BrokenPromiseException.safety(
            "log-matching", "there are two entries " + entry.index() + " of term " + entry.term());
      }
      if (entry.index() <= message.commit()) {
        committed(entry.index(), entry.term());
      }
    }
  }

  private void committed(long index, long term) {
    if (index == 0 || term == 0) {
      return;
    }
    Long first = committedTerms.putIfAbsent(index, term);
    if (first != null && first != term) {
      throw BrokenPromiseException.safety(
          "committed-prefix",
          "at index %d entries of the terms %d and %d are committed".formatted(index, first, term));
    }
  }

  /** An entry's header identifies the request, so it is sufficient to distinguish entries. */
  private static long fingerprint(Entry entry) {
    byte[] data = entry.data();
    long print = SimRandom.mix(data.length + ((long) entry.type().number() << 32));
    for (int i = 0; i < Math.min(data.length, 32); i++) {
      print = print * 31 + data[i];
    }
    return print;
  }
}
