package dev.balsa.server.api.calls;

import io.grpc.Attributes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The messages that the streams of one connection have not sent yet. A stream stops at a few of
 * them, but each may be large, and there may be thousands of streams. So all share a {@link
 * MemoryAccount.Pool}: a stream without room in it pauses, and meanwhile the streams whose clients
 * read nothing are reset. Thread-safe.
 */
public final class UnsentMessages {
  public static final Attributes.Key<UnsentMessages> ATTRIBUTE =
      Attributes.Key.create("dev.balsa.unsent-messages");

  private static final long POLL_MILLIS = 10;

  /** How often a connection polls in vain before stalled streams are looked for: for 5 s. */
  private static final int POLLS_PER_SEARCH = 500;

  /** A stream whose socket has sent something within the last two searches has not stalled. */
  public static final long STALL_NANOS =
      TimeUnit.MILLISECONDS.toNanos(2 * POLLS_PER_SEARCH * POLL_MILLIS);

  /** A streaming call. */
  public interface Stream {
    /** There may be room again. Called on the connection's event loop. */
    void resume();

    /**
     * Resets the stream if it has sent nothing of its messages since the last such call. Any
     * thread.
     */
    void resetIfStalled();
  }

  /** What the connections of a member share. */
  public static final class Shared {
    private final MemoryAccount.Pool pool;
    private final Set<Stream> streams = ConcurrentHashMap.newKeySet();
    private final AtomicLong searches = new AtomicLong();

    Shared(MemoryAccount.Pool pool) {
      this.pool = pool;
    }

    public long usedBytes() {
      return pool.usedBytes();
    }
  }

  private final Shared shared;
  private final ReplyLoop.Scheduler loop;
  private final AtomicLong bytes = new AtomicLong();

  // Guarded by this.
  private final Set<Stream> paused = new LinkedHashSet<>();
  private boolean polling;

  // For the event loop.
  private int polls;
  private long seenSearches;

  public UnsentMessages(Shared shared, ReplyLoop.Scheduler loop) {
    this.shared = shared;
    this.loop = loop;
  }

  public void opened(Stream stream) {
    shared.streams.add(stream);
  }

  public synchronized void closed(Stream stream) {
    shared.streams.remove(stream);
    paused.remove(stream);
  }

  /** Counts bytes that are queued; negative ones have left. */
  public void add(long more) {
    bytes.addAndGet(more);
    shared.pool.add(more);
  }

  /** Whether a stream may queue a message; otherwise it is resumed later. */
  public boolean hasRoom(Stream stream) {
    if (shared.pool.hasRoom(bytes.get(), 0)) {
      return true;
    }
    synchronized (this) {
      paused.add(stream);
      if (!polling) {
        polling = true;
        pollLater();
      }
    }
    return false;
  }

  private void pollLater() {
    try {
      loop.set(this::poll, TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
    } catch (RejectedExecutionException closed) {
      // The streams end with their event loop.
    }
  }

  private void poll() {
    List<Stream> resumed = takeResumable();
    if (resumed != null) {
      polls = 0;
      resumed.forEach(Stream::resume);
      return;
    }
    pollLater();
    // Only one of the waiting connections searches, so a stream has the whole interval to send.
    if (polls == 0 || seenSearches != shared.searches.get()) {
      polls = 0;
      seenSearches = shared.searches.get();
    }
    if (++polls == POLLS_PER_SEARCH
        && shared.searches.compareAndSet(seenSearches, seenSearches + 1)) {
      // The order in which streams end does not matter.
      shared.streams.forEach(Stream::resetIfStalled);
    }
  }

  /** Returns null if the paused streams have to wait on. */
  private synchronized List<Stream> takeResumable() {
    if (!paused.isEmpty() && !shared.pool.hasRoom(bytes.get(), 0)) {
      return null;
    }
    List<Stream> all = List.copyOf(paused);
    paused.clear();
    polling = false;
    return all;
  }
}
