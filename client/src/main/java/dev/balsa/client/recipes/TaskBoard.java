package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchBatch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.WatchListener;
import dev.balsa.client.Watcher;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.recipes.TaskWindow.Candidate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * What a worker knows of its queue: the other workers, and the tasks that are due first. Watches
 * keep that up to date, and wake the worker. Thread-safe.
 */
final class TaskBoard implements WatchListener, AutoCloseable {

  private static final int MIN_CAPACITY = 512;

  private final BalsaClient client;
  private final TaskKeys keys;
  private final String self;
  private final Wakeup wakeup;
  private final RecipeReporter reporter;
  private final int capacity;
  private final Bytes readyPrefix;
  private final Bytes laterPrefix;
  private final List<Watcher> watchers = new ArrayList<>();
  private final Consumer<WatchBatch> onEvents = this::onEvents;
  private final Consumer<Throwable> onFailure = this::fail;

  // Guarded by this.
  private final TaskWindow ready;
  private final TaskWindow later;
  private final NavigableSet<String> workers;
  private boolean workerHasLeft;
  private Throwable stray;

  private volatile boolean outdated;
  private volatile Throwable failure;

  TaskBoard(
      WorkerSettings<?> settings,
      String self,
      Set<String> workers,
      Wakeup wakeup,
      RecipeReporter reporter) {
    client = settings.store().client();
    keys = settings.store().keys();
    this.self = self;
    this.workers = new TreeSet<>(workers);
    this.wakeup = wakeup;
    this.reporter = reporter;
    readyPrefix = Bytes.of(keys.ready());
    laterPrefix = Bytes.of(keys.later());
    capacity = Math.max(MIN_CAPACITY, 2 * settings.concurrency());
    ready = new TaskWindow(keys.ready(), capacity, this::runnable);
    later = new TaskWindow(keys.later(), capacity, this::runnable);
  }

  /** Follows the changes after the revision at which the workers were read. */
  void follow(long revision) {
    for (String prefix : List.of(keys.due(), keys.worker(""))) {
      watchers.add(client.watches().listen(Watch.prefix(prefix).fromRevision(revision + 1), this));
    }
  }

  /** A key that no queue has written must not stop the others. */
  private Optional<TaskState> runnable(KeyValue stored) {
    try {
      return Optional.of(TaskState.parse(stored)).filter(it -> !it.unreadableBy().contains(self));
    } catch (IllegalStateException damaged) {
      stray = damaged;
      return Optional.empty();
    }
  }

  @Override
  public void onBatch(WatchBatch batch) {
    Recovery.guard(onEvents, batch, onFailure); // the watch would go on without these events
  }

  private void onEvents(WatchBatch batch) {
    if (apply(batch.events())) {
      wakeup.wake();
    }
  }

  private void fail(Throwable reason) {
    failure = reason;
    wakeup.wake();
  }

  /** Returns whether the worker may have something to do. */
  private synchronized boolean apply(List<WatchEvent> events) {
    boolean isNews = false;
    for (WatchEvent event : events) {
      Bytes key = event.kv().key();
      TaskWindow window = key.startsWith(readyPrefix) ? ready : later;
      if (key.startsWith(readyPrefix) || key.startsWith(laterPrefix)) {
        if (event.isPut()) {
          window.put(event.kv());
        } else {
          window.removeOlder(event.kv());
        }
        isNews |= event.isPut() || window.needsPage();
      } else if (event.keyText().startsWith(keys.worker(""))) {
        String worker = event.keyText().substring(keys.worker("").length());
        isNews |= event.isPut() ? workers.add(worker) : workers.remove(worker);
        workerHasLeft |= !event.isPut();
      }
    }
    return isNews;
  }

  /** A restore that the client has not noticed may lie between the two connections. */
  @Override
  public void onResumed(long nextRevision) {
    outdated = true;
    wakeup.wake();
  }

  @Override
  public void onEnd(RuntimeException reason) {
    if (reason instanceof CompactedException) {
      outdated = true;
      wakeup.wake();
    } else {
      fail(reason);
    }
  }

  /** Whether it may have missed changes, and has to be replaced. */
  boolean isOutdated() {
    return outdated;
  }

  /** Why it is no longer updated; null while it is. */
  Throwable failure() {
    return failure;
  }

  synchronized Set<String> workers() {
    return Set.copyOf(workers);
  }

  /** Returns whether a worker has left since the last call. */
  synchronized boolean takeDeparture() {
    boolean left = workerHasLeft;
    workerHasLeft = false;
    return left;
  }

  /** Reads the pages that are needed, and reports a stray key. Only for the worker's thread. */
  void refill(PendingRequests requests) {
    for (TaskWindow window : List.of(ready, later)) {
      nextPage(window)
          .map(range -> Get.range(range).limit(capacity))
          .ifPresent(
              get -> requests.repeat(() -> client.kv().get(get), page -> loaded(window, page)));
    }
    takeStray().ifPresent(reporter::failed);
  }

  private synchronized Optional<KeyRange> nextPage(TaskWindow window) {
    return window.nextPage();
  }

  private synchronized void loaded(TaskWindow window, GetResult page) {
    window.loaded(page);
  }

  private synchronized Optional<Throwable> takeStray() {
    Optional<Throwable> found = Optional.ofNullable(stray);
    stray = null;
    return found;
  }

  /**
   * Removes and returns some of the tasks that are due first. All workers see the same ones, so
   * each prefers its own share of them, and few claims collide.
   */
  synchronized List<Candidate> take(int wanted, long nowMillis, Predicate<TaskState> mayStart) {
    int sharers = Math.max(1, workers.size());
    int share = workers.headSet(self).size();
    Iterator<Candidate> due = due(nowMillis);
    Set<String> uids = new HashSet<>(); // a task may also be here with a key that it had before
    List<Candidate> taken = new ArrayList<>();
    List<Candidate> others = new ArrayList<>();
    while (taken.size() < wanted && uids.size() < (long) wanted * sharers && due.hasNext()) {
      Candidate next = due.next();
      if (mayStart.test(next.state()) && uids.add(next.state().uid())) {
        boolean own = sharers == 1 || Math.floorMod(next.key().hashCode(), sharers) == share;
        (own ? taken : others).add(next);
      }
    }
    taken.addAll(others.subList(0, Math.min(others.size(), wanted - taken.size())));
    taken.forEach(each -> (each.key().startsWith(readyPrefix) ? ready : later).remove(each));
    return taken;
  }

  /** Merges the due tasks of both windows. */
  private Iterator<Candidate> due(long nowMillis) {
    Iterator<Candidate> atOnce = ready.first().iterator();
    Iterator<Candidate> delayed = later.first().iterator();
    return new Iterator<>() {
      private Candidate first = nextDue(atOnce);
      private Candidate second = nextDue(delayed);

      private Candidate nextDue(Iterator<Candidate> window) {
        Candidate next = window.hasNext() ? window.next() : null;
        return next != null && next.state().isDue(nowMillis) ? next : null;
      }

      @Override
      public boolean hasNext() {
        return first != null || second != null;
      }

      @Override
      public Candidate next() {
        Candidate next;
        if (second == null || (first != null && first.dueMillis() <= second.dueMillis())) {
          next = first;
          first = nextDue(atOnce);
        } else {
          next = second;
          second = nextDue(delayed);
        }
        return next;
      }
    };
  }

  /** Returns the time until the next delayed task is due. */
  synchronized long millisUntilDue(long nowMillis) {
    for (Candidate each : later.first()) {
      if (each.dueMillis() > nowMillis) {
        return each.dueMillis() - nowMillis;
      }
    }
    return Long.MAX_VALUE;
  }

  @Override
  public void close() {
    watchers.forEach(Watcher::close);
  }
}
