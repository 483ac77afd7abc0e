package dev.balsa.client;

import dev.balsa.client.env.ClientEnvironment;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The one limit of all changes that wait for a client's listeners. Above it, the buffers that have
 * waited longest drop changes, which their listeners later get from the store. So blocked listeners
 * never take the room that the others need. Thread-safe.
 */
final class BufferLimit {

  /** Changes that wait for a listener. */
  interface Buffer {
    long bytes();

    /** Returns the {@link BufferLimit#add} that ended its last time of being empty. */
    long since();

    /** Drops changes until at most so many bytes are left. Called under no buffer's monitor. */
    void trimTo(long bytes);
  }

  private final long limit;
  private final Set<Buffer> buffers;
  private final AtomicLong used = new AtomicLong();
  private final AtomicLong additions = new AtomicLong();

  BufferLimit(ClientEnvironment environment) {
    limit = environment.watchBufferBytes();
    buffers = environment.newConcurrentSet();
  }

  void register(Buffer buffer) {
    buffers.add(buffer);
  }

  void unregister(Buffer buffer) {
    buffers.remove(buffer);
  }

  /** Returns what every buffer may keep. It also bounds a batch, which a blocked listener holds. */
  long share() {
    return limit / 4 / Math.max(1, buffers.size());
  }

  /** Returns what a revision counts as. One that exceeds the limit has to get through, too. */
  long charge(long bytes) {
    return Math.min(bytes, limit / 2);
  }

  /** Counts bytes, and returns a number that grows with each call. */
  long add(long bytes) {
    used.addAndGet(bytes);
    return additions.incrementAndGet();
  }

  void release(long bytes) {
    used.addAndGet(-bytes);
  }

  /** Follows additions. It frees a quarter of the limit, because it visits all buffers. */
  void enforce() {
    if (used.get() <= limit) {
      return;
    }
    record Waiting(Buffer buffer, long since) {}
    long share = share();
    List<Waiting> oldestFirst =
        buffers.stream()
            .filter(each -> each.bytes() > share)
            .map(each -> new Waiting(each, each.since()))
            .sorted(Comparator.comparingLong(Waiting::since))
            .toList();
    for (Waiting each : oldestFirst) {
      long excess = used.get() - (limit - limit / 4);
      if (excess > 0) {
        each.buffer().trimTo(Math.max(share, each.buffer().bytes() - excess));
      }
    }
  }
}
