package dev.balsa.server.cluster.peer;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;

/**
 * The latest run of consecutive entries that one call has taken. A leader repeats unacknowledged
 * entries with every heartbeat, and on a narrow link the copies would queue up for hours.
 */
final class SentEntries {
  private long term;

  /** The index before the run, and its last one. */
  private long low;

  private long high;

  /** The index before the entries of the latest message. */
  private long latestStart;

  /** Whether a message has no new entries, or begins like the previous one. */
  boolean isRepeatedBy(Message message) {
    return isInRun(message) && (startOf(message) == latestStart || lastIndex(message) <= high);
  }

  void add(Message message) {
    if (isInRun(message)) {
      high = Math.max(high, lastIndex(message));
      latestStart = startOf(message);
    } else if (appends(message)) {
      term = message.term();
      low = startOf(message);
      high = lastIndex(message);
      latestStart = low;
    }
  }

  private boolean isInRun(Message message) {
    return appends(message)
        && message.term() == term
        && startOf(message) >= low
        && startOf(message) <= high;
  }

  private static boolean appends(Message message) {
    return message.type() == MessageType.APPEND && !message.entries().isEmpty();
  }

  private static long startOf(Message message) {
    return message.entries().get(0).index() - 1;
  }

  private static long lastIndex(Message message) {
    return startOf(message) + message.entries().size();
  }
}
