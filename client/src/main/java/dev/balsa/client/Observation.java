package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.env.Recovery;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Observes the leader of an election until it is closed; see {@link Elections#observe}. */
public final class Observation implements AutoCloseable, WatchListener {

  private static final Consumer<Throwable> OBSERVER_FAILED =
      Recovery.logging(Observation.class, "election observer failed; the observation continues");

  private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ClientContext engine;
  private final Elections elections;
  private final Watches watches;
  private final String election;
  private final Consumer<Optional<KeyValue>> observer;
  private final Reply<Void> ended = new Reply<>();
  private final Consumer<Throwable> restartLater = this::restartLater;
  private final Consumer<Throwable> refreshLater = this::refreshLater;
  private Optional<KeyValue> last;
  private Watcher watcher;
  private boolean refreshing;
  private boolean refreshAgain;

  /** Also set without the monitor, so that closing the client never waits for it. */
  private volatile boolean closed;

  Observation(
      ClientContext engine,
      Elections elections,
      Watches watches,
      String election,
      Consumer<Optional<KeyValue>> observer) {
    this.engine = engine;
    this.elections = elections;
    this.watches = watches;
    this.election = election;
    this.observer = observer;
  }

  Observation begin() {
    watch();
    return this;
  }

  private synchronized void watch() {
    if (closed) {
      return;
    }
    Watch changes = Watch.prefix(election + "/").whileInContact(watches.contactLosses());
    watcher = watches.listen(changes, this);
    // Read the leader once the watch has started, to see changes from before.
    Recovery.whenDone(
        watcher.started(),
        (revision, failure) -> {
          if (failure == null) {
            refresh();
          }
        },
        restartLater);
  }

  /** Starts over after a step has thrown. */
  private void restartLater(Throwable thrown) {
    if (thrown instanceof ClientClosedException) {
      end(thrown);
    } else {
      engine.pause(RETRY_DELAY_NANOS, this::restart);
      Recovery.log(Observation.class, "failed to watch an election; will retry", thrown);
    }
  }

  private void restart() {
    Recovery.guard(Observation::watchAgain, this, restartLater);
  }

  private synchronized void watchAgain() {
    watcher.close();
    watch();
  }

  /**
   * Completes when the observation ends: normally if it was closed, otherwise exceptionally with
   * the reason.
   */
  public Reply<@Nullable Void> ended() {
    return ended;
  }

  @Override
  public void onBatch(WatchBatch batch) {
    refresh();
  }

  @Override
  public void onEnd(RuntimeException reason) {
    if (reason instanceof CompactedException) {
      restart();
    } else {
      end(reason);
    }
  }

  private void end(Throwable reason) {
    closed = true;
    if (ended.completeExceptionally(reason) && !(reason instanceof ClientClosedException)) {
      System.getLogger(Observation.class.getName())
          .log(
              System.Logger.Level.ERROR,
              "the election " + election + " is no longer observed: " + reason);
    }
  }

  private void refresh() {
    synchronized (this) {
      if (closed || refreshing) {
        refreshAgain = refreshing;
        return;
      }
      refreshing = true;
    }
    Recovery.guard(Observation::readLeader, this, refreshLater);
  }

  private void readLeader() {
    Recovery.whenDone(elections.leader(election), this::seen, refreshLater);
  }

  private void refreshLater(Throwable thrown) {
    synchronized (this) {
      refreshing = false;
    }
    engine.pause(RETRY_DELAY_NANOS, this::refresh);
    Recovery.log(Observation.class, "failed to read the leader; will retry", thrown);
  }

  private void seen(Optional<KeyValue> leader, Throwable failure) {
    if (failure != null && !Failures.isTemporary(Reply.reason(failure), engine)) {
      end(Reply.reason(failure));
      close();
      return;
    }
    boolean changed;
    synchronized (this) {
      changed = failure == null && !leader.equals(last) && !closed;
      last = failure == null ? leader : last;
    }
    if (changed) {
      notifyObserver(leader);
    }
    boolean again;
    synchronized (this) {
      refreshing = false;
      again = refreshAgain;
      refreshAgain = false;
    }
    if (failure != null) {
      engine.pause(RETRY_DELAY_NANOS, this::refresh);
    } else if (again) {
      refresh();
    }
  }

  private void notifyObserver(Optional<KeyValue> leader) {
    Recovery.guard(observer, leader, OBSERVER_FAILED);
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      watcher.close();
    }
    ended.complete(null);
  }
}
