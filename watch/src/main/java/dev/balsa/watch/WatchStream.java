package dev.balsa.watch;

import dev.balsa.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * A stream of watch messages to one client, shared by several watchers. Created by {@link
 * WatchHub#open}; every method must be called on the thread that drives the hub. After {@link
 * #close}, the methods do nothing.
 */
public final class WatchStream {

  private static final byte[] LEAST_KEY = {0};
  private static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";
  private static final String EMPTY_RANGE = "mvcc: watcher range is empty";
  private static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";
  private static final String TOO_MANY = "etcdserver: too many watchers on the stream";

  final StreamOutbox outbox;

  /** Watchers that need past events, in the order in which they are served. */
  final WatcherList lagging = new WatcherList();

  final CatchUpPace pace = new CatchUpPace();

  /**
   * Null until a watcher needs previous values that are read in the background, or gets a large
   * revision.
   */
  PreviousValueQueue previousValues;

  /** Whether the stream is in the hub's queue. */
  boolean queued;

  /**
   * Whether a snapshot was installed and not all watchers of the stream have been checked yet; see
   * {@link Resync}.
   */
  boolean resyncing;

  private final WatchHub hub;
  private final Long2ObjectHashMap<Watcher> watchers = new Long2ObjectHashMap<>();
  private final ProgressRound progress = new ProgressRound();
  private final long progressPeriodMillis;
  private long progressDueMillis = Long.MIN_VALUE;
  private boolean progressRequested;
  private int waitingWatchers;
  private long nextId;
  private boolean closed;

  WatchStream(WatchHub hub, StreamOutbox outbox, long progressPeriodMillis) {
    this.hub = hub;
    this.outbox = outbox;
    this.progressPeriodMillis = progressPeriodMillis;
  }

  /**
   * Adds a watcher, or rejects it with a message that has {@code created}, {@code canceled} and a
   * reason.
   *
   * @return false if {@link WatchConfig#maxQueuedReplies} responses are queued already; then
   *     nothing was done, and the caller may retry after {@link #onReady}
   */
  public boolean create(WatchRequest request) {
    if (closed) {
      return true;
    }
    if (isFull()) {
      return false;
    }
    String refusal = refusal(request);
    if (refusal == null) {
      Watcher watcher = add(request);
      outbox.send(WatchMessage.created(hub.revision(), watcher.id));
      hub.register(watcher, request.startRevision());
    } else {
      outbox.send(WatchMessage.refused(hub.revision(), refusal));
    }
    return true;
  }

  /**
   * Cancels a watcher. Only the acknowledgement is sent for it afterwards. Unknown ids are ignored.
   *
   * @return false as for {@link #create}
   */
  public boolean cancel(long watchId) {
    Watcher watcher = watchers.get(watchId);
    if (closed || watcher == null) {
      return true;
    }
    if (isFull()) {
      return false;
    }
    cancel(watcher);
    return true;
  }

  void cancel(Watcher watcher) {
    if (watcher.state != Watcher.GONE) {
      remove(watcher);
      outbox.send(WatchMessage.canceled(hub.revision(), watcher.id));
    }
  }

  /** Returns whether the range of any watcher matches. */
  public boolean watchesAny(Predicate<KeyRange> test) {
    return Arrays.stream(byId()).anyMatch(watcher -> test.test(watcher.group.range()));
  }

  /**
   * Cancels the watchers whose range the client may no longer watch.
   *
   * @param denial returns the cancel reason for a range; null if it is still permitted
   */
  public void cancelDenied(Function<KeyRange, String> denial) {
    for (Watcher watcher : byId()) {
      String reason = denial.apply(watcher.group.range());
      if (reason != null) {
        remove(watcher);
        outbox.send(WatchMessage.canceled(hub.revision(), watcher.id, reason));
      }
    }
  }

  /**
   * Requests one progress message for the whole stream. It is sent as soon as every watcher of the
   * stream has reached its start revision and received all events up to the current revision.
   * Further requests are merged with a pending one. There is no response on a stream without
   * watchers.
   */
  public void requestProgress() {
    if (!closed && !watchers.isEmpty()) {
      progressRequested = true;
      hub.enqueue(this);
    }
  }

  /**
   * Runs a step as soon as no response is queued, in place of an earlier step that still waits. A
   * transport that waits for this between its requests stays below {@link
   * WatchConfig#maxQueuedReplies}. The step must not call the hub.
   */
  public void afterReplies(Runnable step) {
    if (!closed) {
      outbox.whenEmpty(step);
    }
  }

  /** Notifies the stream that the transport can take messages again. */
  public void onReady() {
    if (!closed) {
      hub.enqueue(this);
    }
  }

  /** Removes all watchers. Nothing is sent afterwards. */
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    progressRequested = false;
    outbox.clear();
    if (previousValues != null) {
      previousValues.clear();
    }
    for (Watcher watcher : byId()) {
      remove(watcher);
    }
    hub.closed(this);
  }

  boolean isClosed() {
    return closed;
  }

  /** Returns the number of watchers on the stream. */
  public int watchers() {
    return watchers.size();
  }

  /** Returns the state of the stream, based on at most this many of its watchers. */
  StreamReport report(long revision, int maxWatchers) {
    List<KeyRange> ranges = new ArrayList<>();
    Iterator<Watcher> all = watchers.values().iterator();
    while (ranges.size() < maxWatchers && all.hasNext()) {
      ranges.add(all.next().group.range());
    }
    long next = revision + 1;
    int visited = 0;
    for (Watcher slow = lagging.first; slow != null && visited < maxWatchers; slow = slow.after) {
      next = Math.min(next, slow.nextRevision);
      visited++;
    }
    return new StreamReport(outbox.client(), watchers.size(), revision + 1 - next, ranges);
  }

  /** By how many revisions the watcher that is served next is behind; 0 if none is. */
  long lag() {
    return lagging.isEmpty() ? 0 : hub.revision() + 1 - lagging.first.nextRevision;
  }

  private boolean isFull() {
    return outbox.waiting() >= hub.config().maxQueuedReplies();
  }

  /** Checks a request in etcd's order and returns the error; null if it is valid. */
  private String refusal(WatchRequest request) {
    int limit = hub.config().maxWatchersPerStream();
    if (request.startRevision() < 0) {
      return COMPACTED;
    } else if (request.denial() != null) {
      return request.denial();
    } else if (isEmpty(keyOf(request), endOf(request))) {
      return EMPTY_RANGE;
    } else if (request.watchId() != 0 && watchers.containsKey(request.watchId())) {
      return DUPLICATE_ID;
    } else if (limit > 0 && watchers.size() >= limit) {
      return TOO_MANY;
    }
    return null;
  }

  private static boolean isEmpty(byte[] key, byte[] end) {
    return end != null && end.length > 0 && Arrays.compareUnsigned(key, end) >= 0;
  }

  private static byte[] keyOf(WatchRequest request) {
    return request.key().length == 0 ? LEAST_KEY : request.key();
  }

  private static byte[] endOf(WatchRequest request) {
    byte[] end = request.rangeEnd();
    if (end == null || end.length == 0) {
      return null;
    }
    return end.length == 1 && end[0] == 0 ? WatcherIndex.UNBOUNDED : end;
  }

  private Watcher add(WatchRequest request) {
    long id = request.watchId();
    if (id == 0) {
      while (watchers.containsKey(nextId)) {
        nextId++;
      }
      id = nextId++;
    }
    if (request.prevKv() && hub.reader() != null) {
      needQueue();
    }
    WatcherGroup group = hub.join(keyOf(request), endOf(request));
    Watcher watcher = new Watcher(this, group, id, request);
    watchers.put(id, watcher);
    if (request.progressNotify()) {
      progress.add(watcher);
    }
    return watcher;
  }

  /** Removes a watcher from the stream and the hub. */
  void remove(Watcher watcher) {
    watchers.remove(watcher.id);
    hub.unregister(watcher);
    watcher.state = Watcher.GONE;
    if (watcher.progress != Watcher.PROGRESS_UNWANTED) {
      progress.onWatcherRemoved();
    }
    if (progressRequested) {
      hub.enqueue(this);
    }
  }

  /** Counts the watchers whose start revision is in the future. */
  void countWaiting(int difference) {
    waitingWatchers += difference;
    if (progressRequested) {
      hub.enqueue(this);
    }
  }

  /** Returns all watchers, sorted by id. */
  Watcher[] byId() {
    Watcher[] all = watchers.values().toArray(new Watcher[0]);
    Arrays.sort(all, Comparator.comparingLong(watcher -> watcher.id));
    return all;
  }

  /** Starts a round of progress messages if it is due. */
  void tick(long nowMillis) {
    if (progressDueMillis == Long.MIN_VALUE) {
      progressDueMillis = nowMillis + progressPeriodMillis;
    }
    if (nowMillis >= progressDueMillis) {
      progressDueMillis = nowMillis + progressPeriodMillis;
      if (!progress.isEmpty()) {
        progress.begin();
        hub.enqueue(this);
      }
    }
    if ((hasWork() && outbox.isReady()) || (previousValues != null && !previousValues.isEmpty())) {
      hub.enqueue(this);
    }
  }

  /** Whether there is something to send, now or when the transport is ready again. */
  boolean hasWork() {
    return outbox.waiting() > 0
        || !lagging.isEmpty()
        || progress.isInProgress()
        || canReportProgress();
  }

  /**
   * Sends progress messages to up to {@code limit} idle watchers, and then for the whole stream if
   * the client requested one.
   *
   * @return number of watchers checked and messages sent
   */
  int sendProgress(long revision, int limit) {
    int done = 0;
    while (done < limit && progress.isInProgress() && outbox.isOpen()) {
      Watcher watcher = progress.poll();
      if (watcher != null) {
        done++;
        notifyProgress(watcher, revision);
      }
    }
    if (watchers.isEmpty()) {
      progressRequested = false;
    } else if (canReportProgress() && outbox.isOpen()) {
      progressRequested = false;
      outbox.sendNow(WatchMessage.progress(revision, WatchMessage.NO_WATCHER));
      done++;
    }
    return done;
  }

  private void notifyProgress(Watcher watcher, long revision) {
    if (watcher.progress == Watcher.PROGRESS_KNOWN) {
      watcher.progress = Watcher.PROGRESS_DUE;
    } else if (watcher.state == Watcher.SYNCED && !resyncing) {
      outbox.sendNow(WatchMessage.progress(revision, watcher.id));
    }
  }

  private boolean canReportProgress() {
    return progressRequested && lagging.isEmpty() && waitingWatchers == 0 && !resyncing;
  }

  /** Sends events to a watcher. The outbox must be open. */
  void sendEvents(Watcher watcher, long revision, EventBatch batch) {
    if (watcher.progress == Watcher.PROGRESS_DUE) {
      watcher.progress = Watcher.PROGRESS_KNOWN;
    }
    hub.countSent(batch.size());
    EventBatch complete = batch;
    if (EventFilter.isDeferred(watcher.wants)) {
      complete = previousValues.canSendDirectly() ? hub.withRecentValues(batch) : null;
    }
    if (complete == null) {
      WatchMessage message = WatchMessage.events(revision, watcher.id, false, batch);
      previousValues.add(new PendingMessage(message, watcher, hub.reader().compactRevision()));
    } else if (watcher.fragment) {
      outbox.sendFragments(revision, watcher.id, complete, hub.config().fragmentBytes());
    } else {
      outbox.sendEventsNow(revision, watcher.id, complete);
    }
  }

  /**
   * Sends a watcher its events of a revision that is too large for a batch. The outbox must be
   * open.
   */
  void sendLarge(Watcher watcher, long headerRevision, long revision) {
    needQueue();
    WatchMessage head = WatchMessage.events(headerRevision, watcher.id, false, EventBatch.EMPTY);
    previousValues.add(new PendingMessage(head, watcher, hub.reader().compactRevision(), revision));
    hub.enqueue(this);
  }

  private void needQueue() {
    if (previousValues == null) {
      previousValues = outbox.wrapSink(sink -> new PreviousValueQueue(this, sink, hub.reader()));
    }
  }

  /** Events that were counted as sent will be counted again, in a {@link LargeRevision}. */
  void uncount(int events) {
    hub.countSent(-events);
  }
}
