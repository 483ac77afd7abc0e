package dev.balsa.watch;

import dev.balsa.watch.PreviousValueRead.Request;
import dev.balsa.watch.PreviousValueRead.Result;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * Has previous values read in the background, in rounds. One round is under way at a time, and
 * serves every {@link PreviousValueQueue} that has room. Used by the hub's thread.
 */
final class PreviousValueReader {

  /** A stream gets at most this part of the memory for all of them. */
  private static final int MIN_SHARES = 4;

  private final WatchHistory history;
  private final WatchConfig config;
  private final Predicate<Runnable> background;
  private final Runnable wake;

  /** The queues that hold messages. */
  private final Set<PreviousValueQueue> occupied = new HashSet<>();

  /** Those of them that wait for a round, and not for their client. */
  private final Set<PreviousValueQueue> waiting = new LinkedHashSet<>();

  /** The messages of all queues. */
  private long queuedBytes;

  /** From this size on, the events of one revision are not kept in memory. */
  final long maxRevisionBytes;

  /** Shares the memory of the queues. */
  final ChunkCache chunks;

  private final LongAdder largeEvents = new LongAdder();

  /** Null if none is under way. */
  private Round round;

  PreviousValueReader(
      WatchHistory history,
      WatchConfig config,
      long maxRevisionBytes,
      Predicate<Runnable> background,
      Runnable wake) {
    this.history = history;
    this.config = config;
    this.maxRevisionBytes = maxRevisionBytes;
    this.background = background;
    this.wake = wake;
    this.chunks = new ChunkCache(config.recentBytes() / 2);
  }

  /** About how many bytes of complete messages a stream may have, and pass on at once. */
  long windowBytes() {
    long streams = occupied.size();
    // Streams that stall one after another keep what they have, so equal shares would add up.
    long shares = Math.max(MIN_SHARES, streams * streams / MIN_SHARES);
    return Math.max(1 + config.messageBytes() / 2, config.recentBytes() / shares);
  }

  long compactRevision() {
    return history.compactRevision();
  }

  /** Whether only streams whose clients are reading may queue more. */
  boolean isFull() {
    return queuedBytes + chunks.heapBytes() > 2L * config.recentBytes();
  }

  /** Opens the large revision that a message stands for; null if it has been removed. */
  LargeRevision open(PendingMessage pending) {
    long revision = pending.largeRevision();
    Watcher watcher = pending.watcher();
    boolean previous =
        EventFilter.isDeferred(watcher.wants) && revision > pending.compactRevision();
    WatchHistory.Parts parts = history.open(revision, previous);
    if (parts == null && revision >= history.compactRevision()) {
      previous = false;
      parts = history.open(revision, false);
    }
    var selection =
        new ChunkReader.Selection(revision, watcher.group.range(), watcher.wants, previous);
    return parts == null
        ? null
        : new LargeRevision(
            new ChunkReader(parts, selection),
            chunks,
            pending.message().revision(),
            watcher,
            config.fragmentBytes(),
            largeEvents::add);
  }

  /** The events that have been sent from large revisions. */
  long largeEvents() {
    return largeEvents.sum();
  }

  /** Notes that a queue has changed. */
  void schedule(PreviousValueQueue queue) {
    queuedBytes += queue.uncountedBytes();
    if (queue.isEmpty()) {
      occupied.remove(queue);
    } else {
      occupied.add(queue);
    }
    if (queue.wantsRead()) {
      waiting.add(queue);
    } else {
      waiting.remove(queue);
    }
  }

  /**
   * Delivers the results of a finished round, or throws its failure; returns the work done.
   *
   * @param toleratedLag how many revisions a stream may lose before the writers are slowed down
   */
  int collect(long toleratedLag) {
    if (round == null) {
      return 0;
    } else if (!round.isDone()) {
      return assist(toleratedLag);
    }
    List<Result> results = round.results();
    for (int i = 0; i < round.queues.size(); i++) {
      PreviousValueQueue queue = round.queues.get(i);
      if (results.get(i).taken() > 0 && waiting.remove(queue)) {
        waiting.add(queue); // those that were left out go first
      }
      queue.accept(round.requests.get(i), results.get(i));
    }
    round = null;
    return 1;
  }

  /**
   * Back pressure: if the background reads are slower than the writes, the hub's thread reads, too.
   * Otherwise a watcher would end as compacted, however fast its client is.
   */
  private int assist(long toleratedLag) {
    for (PreviousValueQueue queue : waiting) {
      if (queue.isStarved(toleratedLag)) {
        Request request = queue.nextRequest();
        waiting.remove(queue); // the others go first next time
        queue.accept(
            request, new PreviousValueRead(history, config, maxRevisionBytes).complete(request));
        return 1;
      }
    }
    return 0;
  }

  /** Starts a round if one is needed and none is under way. */
  void start() {
    if (round == null && !waiting.isEmpty()) {
      round = new Round(List.copyOf(waiting));
      if (!background.test(round)) {
        round.run();
      }
    }
  }

  /** Whether the round under way may need versions that the last compaction is going to remove. */
  boolean readsCompactedVersions() {
    return round != null && round.compactRevision < history.compactRevision();
  }

  private final class Round implements Runnable {
    final List<PreviousValueQueue> queues;
    final List<Request> requests;
    final long compactRevision;
    private final FutureTask<List<Result>> read = new FutureTask<>(this::read);

    Round(List<PreviousValueQueue> queues) {
      this.queues = queues;
      requests = queues.stream().map(PreviousValueQueue::nextRequest).toList();
      long least = history.compactRevision(); // for the messages that are queued during the round
      for (Request request : requests) {
        for (PendingMessage message : request.messages()) {
          least = Math.min(least, message.compactRevision());
        }
      }
      compactRevision = least;
    }

    @Override
    public void run() {
      read.run();
      wake.run();
    }

    private List<Result> read() {
      return requests.stream()
          .map(new PreviousValueRead(history, config, maxRevisionBytes)::complete)
          .toList();
    }

    boolean isDone() {
      return read.isDone();
    }

    /** Returns the results of a finished round, or throws its failure. */
    List<Result> results() {
      try {
        return read.get();
      } catch (ExecutionException | InterruptedException e) {
        if (e.getCause() instanceof Error error) {
          throw error;
        }
        throw e.getCause() instanceof RuntimeException failure
            ? failure
            : new IllegalStateException(e);
      }
    }
  }
}
