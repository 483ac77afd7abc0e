package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Delivers the store's changes to watchers: each one gets every event that it requested exactly
 * once and in order.
 *
 * <p>Single-threaded: only the apply thread may call the hub and its streams. No call blocks, and
 * all but {@link WatchStream#close} do bounded work per affected watcher.
 */
public final class WatchHub {

  /** How many watchers of a stream one step checks for progress messages. */
  private static final int PROGRESS_STEP = 64;

  /** Catching up may read and send this many times what was written meanwhile. */
  private static final int CATCH_UP_FACTOR = 3;

  /** A watcher, and its places in the tables of its stream. */
  private static final int WATCHER_BYTES = 84;

  /** A stream with its tables, and what a gRPC call usually keeps for it. */
  private static final int STREAM_BYTES = 2_000;

  private final WatchHistory history;
  private final WatchConfig config;
  private final WatcherRegistry registry = new WatcherRegistry();
  private final RecentHistory recent;
  private final RecentPreviousValues recentValues;
  private final Resync resync;
  private final LivePath live;
  private final CatchUp catchUp;
  private final Set<WatchStream> streams = new LinkedHashSet<>();

  /** Streams that may have something to send, in the order in which they are served. */
  private final ArrayDeque<WatchStream> queue = new ArrayDeque<>();

  /** The outbox of every stream that was sent something since the last flush. */
  private final List<StreamOutbox> unflushed = new ArrayList<>();

  /** The latest published revision. Synced watchers have received everything up to it. */
  private long revision;

  /** Null if previous values are read by the hub's thread. */
  private PreviousValueReader reader;

  /** The heap size of the changes that were published since lagging watchers were last served. */
  private long missedBytes;

  /** The streams that have watchers. */
  private int watchingStreams;

  private long streamsOpened;
  private long eventsSent;

  /**
   * Creates a hub without watchers that starts at the store's current revision.
   *
   * @param view supplies the latest state of the store
   */
  public WatchHub(Supplier<View> view, WatchConfig config) {
    this(WatchHistory.of(view), config);
  }

  WatchHub(WatchHistory history, WatchConfig config) {
    this.history = Objects.requireNonNull(history);
    this.config = Objects.requireNonNull(config);
    this.revision = history.revision();
    this.recent = new RecentHistory(config, revision);
    this.recentValues = new RecentPreviousValues(recent);
    this.resync = new Resync(registry);
    this.live = new LivePath(registry, resync, history);
    this.catchUp = new CatchUp(registry, history, recent, config);
  }

  /**
   * Has previous values read by another thread, so that writes do not wait for the disk; small ones
   * that are among the recent events are still added at once. A sink that is ready may then get
   * several messages at once, up to about a quarter of {@link WatchConfig#recentBytes}. A revision
   * that is larger than that goes to {@link WatchSink#sendLarge}. If a read fails, {@link #doWork}
   * throws its exception.
   *
   * @param background runs a task on another thread, or returns false if it cannot
   * @param wake run by that thread when {@link #doWork} has to be called
   * @throws IllegalStateException if a stream is open
   */
  public void readInBackground(Predicate<Runnable> background, Runnable wake) {
    readInBackground(background, wake, config.maxRevisionBytes());
  }

  /**
   * The same with another limit for revisions.
   *
   * @param maxRevisionBytes a larger revision goes to {@link WatchSink#sendLarge}
   */
  public void readInBackground(
      Predicate<Runnable> background, Runnable wake, long maxRevisionBytes) {
    if (!streams.isEmpty()) {
      throw new IllegalStateException("background reads must be set up before a stream is opened");
    }
    reader = new PreviousValueReader(history, config, maxRevisionBytes, background, wake);
  }

  /**
   * Whether the store should wait before it removes compacted versions, because they are being read
   * for events from before the compaction. The wait does not depend on any client.
   */
  public boolean readsCompactedVersions() {
    return reader != null && reader.readsCompactedVersions();
  }

  /** Opens a stream without watchers, whose messages go to {@code sink}. */
  public WatchStream open(WatchSink sink) {
    WatchStream stream =
        new WatchStream(
            this,
            new StreamOutbox(Objects.requireNonNull(sink), unflushed),
            progressPeriodMillis(streamsOpened++));
    streams.add(stream);
    return stream;
  }

  /** Returns the progress interval plus up to a tenth, which differs between streams. */
  private long progressPeriodMillis(long number) {
    long spread = ((number * 0x9e3779b97f4a7c15L) >>> 54) * (config.progressIntervalMillis() / 10);
    return config.progressIntervalMillis() + (spread >> 10);
  }

  /**
   * Publishes the events of one main revision after the store has committed it. The caller must
   * publish every revision, in order. Watchers whose stream cannot take more read the events later.
   *
   * @throws IllegalArgumentException if {@code eventsRevision} does not follow the last one
   */
  public void publish(List<Event> events, long eventsRevision) {
    if (eventsRevision != revision + 1) {
      throw new IllegalArgumentException(
          "revision " + eventsRevision + " was published after revision " + revision);
    }
    revision = eventsRevision;
    if (registry.watchers() == 0) {
      recent.clear(
          eventsRevision); // a later watcher that needs past events reads them from the store
      return;
    }
    Change change = new Change(eventsRevision, events.toArray(new Event[0]));
    registry.syncWaiting(eventsRevision);
    if (change.events.length > 1 && change.heapBytes > maxRevisionBytes()) {
      recent.clear(eventsRevision);
    } else {
      recent.add(change);
    }
    live.publish(change, maxRevisionBytes());
    missedBytes = registry.lagging() == 0 ? 0 : missedBytes + change.heapBytes;
  }

  /**
   * Does a limited part of the pending work: sends queued and progress messages, and lets lagging
   * watchers catch up. Streams take turns, and so do the watchers of a stream. Before it returns,
   * it flushes everything that was sent since the last call, here or by other calls ({@link
   * WatchSink#flush}).
   *
   * @return the amount of work done; 0 if there is nothing to do until the next call of another
   *     method
   */
  public int doWork() {
    long toleratedLag = (revision + 1 - recent.first()) / 4; // well within what is in memory
    int steps = checkMissedRevisions() + (reader == null ? 0 : reader.collect(toleratedLag));
    WorkBudget budget = nextBudget();
    while (!queue.isEmpty() && budget.isLeft()) {
      WatchStream stream = queue.remove();
      stream.queued = false;
      step(stream, budget);
      steps++;
      if (stream.hasWork() && stream.outbox.isReady()) {
        enqueue(stream);
      }
    }
    if (registry.lagging() == 0 && steps > 0) {
      catchUp.forget();
    }
    flush();
    return steps;
  }

  /**
   * Flushes everything that was sent since the last call, without waiting for the next {@link
   * #doWork}.
   */
  public void flush() {
    for (StreamOutbox outbox : unflushed) {
      outbox.flush();
    }
    unflushed.clear();
    recentValues.flushed();
    if (reader != null) {
      reader.start();
    }
  }

  /**
   * Checks some watchers for revisions that they missed because of a snapshot; see {@link Resync}.
   */
  private int checkMissedRevisions() {
    WatchStream stream = resync.step(revision);
    if (stream == null) {
      return 0;
    }
    if (!stream.isClosed()) {
      enqueue(stream);
    }
    return 1;
  }

  /**
   * Grows with the writes: with a fixed one, watchers could not gain on large transactions. It
   * stays fixed if this thread also has to read the previous values.
   */
  private WorkBudget nextBudget() {
    long extra = 0;
    if (reader != null && !queue.isEmpty()) {
      extra = Math.min(config.recentBytes(), CATCH_UP_FACTOR * missedBytes);
      missedBytes = 0;
    }
    return new WorkBudget(
        config.catchUpRevisions() + extra / Change.EVENT_OVERHEAD_BYTES,
        config.catchUpBytes() + extra);
  }

  private void step(WatchStream stream, WorkBudget budget) {
    if (stream.previousValues != null) {
      stream.previousValues.deliver();
    }
    budget.charge(1 + stream.outbox.drain(), 0);
    if (!stream.outbox.isOpen()) {
      return;
    }
    budget.charge(stream.sendProgress(revision, PROGRESS_STEP), 0);
    if (!stream.lagging.isEmpty() && stream.outbox.isOpen()) {
      catchUp.advance(stream.lagging.first, revision, maxRevisionBytes(), budget);
    }
  }

  /**
   * Updates the time, in milliseconds of any monotonic clock. The following {@link #doWork} calls
   * send the progress messages that are due.
   */
  public void tick(long nowMillis) {
    for (WatchStream stream : streams) {
      stream.tick(nowMillis);
    }
    if (reader != null) {
      reader.chunks.tick(nowMillis);
    }
  }

  /**
   * Notifies the hub that a snapshot has replaced the store's state with a newer one. Every watcher
   * continues after the last revision that it received, from the new history. The following {@link
   * #doWork} calls check the watchers.
   */
  public void restored() {
    long old = revision;
    revision = history.revision();
    recent.clear(revision);
    catchUp.forget();
    if (reader != null) {
      reader.chunks.clear();
    }
    resync.begin(old, revision, streams);
  }

  /** Returns the current state of the hub. */
  public WatchStats stats() {
    long pending = 0;
    for (WatchStream stream : streams) {
      pending += stream.outbox.waitingEvents();
      pending += stream.previousValues == null ? 0 : stream.previousValues.events();
    }
    return new WatchStats(
        streams.size(),
        registry.watchers(),
        registry.lagging(),
        pending,
        eventsSent + (reader == null ? 0 : reader.largeEvents()));
  }

  /**
   * Returns the state of each stream.
   *
   * @param maxWatchers maximum number of watchers to check, which limits how long this takes
   */
  public List<StreamReport> report(int maxWatchers) {
    List<StreamReport> reports = new ArrayList<>();
    long all = Math.max(1, registry.watchers());
    int left = maxWatchers;
    for (WatchStream stream : streams) {
      if (left <= 0) {
        break;
      }
      int share = (int) Math.max(1, stream.watchers() * Math.min(all, maxWatchers) / all);
      reports.add(stream.report(revision, Math.min(left, share)));
      left -= share;
    }
    return reports;
  }

  /**
   * Returns the bytes of the Java heap that watchers and their streams take, without their events.
   * Streams without watchers are left to the transport, which has to limit them.
   */
  public long heapBytes() {
    return registry.index.heapBytes()
        + registry.watchers() * WATCHER_BYTES
        + (long) watchingStreams * STREAM_BYTES;
  }

  /** A watcher gets more of one revision as a {@link LargeRevision}. */
  private long maxRevisionBytes() {
    return reader == null ? Long.MAX_VALUE : reader.maxRevisionBytes;
  }

  /** Returns the bytes of the Java heap that the recent events take. */
  public long eventBytes() {
    return recent.heapBytes();
  }

  /** Returns a batch with its previous values if it is small and they are in memory; else null. */
  EventBatch withRecentValues(EventBatch batch) {
    long maxBytes = Math.min(config.messageBytes(), maxRevisionBytes());
    return recentValues.complete(batch, history.compactRevision(), maxBytes);
  }

  PreviousValueReader reader() {
    return reader;
  }

  WatchConfig config() {
    return config;
  }

  long revision() {
    return revision;
  }

  WatcherGroup join(byte[] key, byte[] end) {
    return registry.index.join(key, end);
  }

  void register(Watcher watcher, long startRevision) {
    watchingStreams += watcher.stream.watchers() == 1 ? 1 : 0;
    registry.register(watcher, startRevision, revision);
    if (watcher.state == Watcher.LAGGING) {
      enqueue(watcher.stream);
    }
  }

  void unregister(Watcher watcher) {
    watchingStreams -= watcher.stream.watchers() == 0 ? 1 : 0;
    registry.remove(watcher);
  }

  void enqueue(WatchStream stream) {
    if (!stream.queued) {
      stream.queued = true;
      queue.add(stream);
    }
  }

  void closed(WatchStream stream) {
    streams.remove(stream);
    if (stream.queued) {
      queue.remove(stream);
    }
  }

  void countSent(int events) {
    eventsSent += events;
  }
}
