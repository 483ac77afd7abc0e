package dev.balsa.client.engine;

import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.WaitingWork;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.Failure.Kind;
import dev.balsa.client.engine.settings.Backoff;
import dev.balsa.client.engine.threads.Callback;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.Recovery;
import io.grpc.Context;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Opens a client's streams of one kind: selects a server, logs in if necessary, and waits longer
 * after each failure in a row. Its monitor guards the streams, too, and is held when the abstract
 * methods are called.
 */
public abstract class StreamOpener implements WaitingWork {

  public final Engine engine;
  private final Backoff backoff;

  /** The handler for a step that has thrown: it replaces all streams. */
  public final Consumer<Throwable> restart = this::restart;

  private final Queue<Deferred> deferred = new ConcurrentLinkedQueue<>();

  private boolean opening;
  private int failures;
  private volatile boolean awaitsConnection;

  /** The server whose stream was lost last; null for none. */
  private Connection failed;

  /** Whether a member has refused a token since the last stream was opened. */
  private boolean tokenRefused;

  private record Deferred(Thread thread, Runnable callback) {
    boolean isOfThisThread() {
      return thread.equals(Thread.currentThread());
    }
  }

  protected StreamOpener(Engine engine, Backoff backoff) {
    this.engine = engine;
    this.backoff = backoff;
  }

  /** Whether there is something for which a stream has to be opened. */
  protected abstract boolean needsStream();

  /**
   * Selects a connected server; null if there is none.
   *
   * @param avoid the server to select only if there is no other; null for none
   */
  protected abstract Connection select(Connection avoid);

  /** Opens a stream. */
  protected abstract void open(Connection connection, String token);

  /** Ends all streams, whatever their state, so that their work goes to new ones. */
  protected abstract void discardStreams(Failure cause);

  @Override
  public final void recover(Throwable thrown) {
    Recovery.run(restart, thrown);
  }

  private void restart(Throwable thrown) {
    locked(
        () -> {
          discardStreams(
              new Failure(Kind.UNAVAILABLE, "a stream failed in the client: " + thrown, thrown));
          engine.restores().contactLost();
          failures++;
          retryLater();
          if (failures == 1) {
            Recovery.log(
                getClass(), "a stream failed in the client; it will be opened again", thrown);
          }
        });
  }

  /**
   * Runs a callback as {@link ClientContext#execute} does, but never under this monitor. A direct
   * executor would, and the callback may need the lock of a thread that waits for the monitor. It
   * then runs when this thread calls {@link #runDeferred}.
   */
  public final void execute(CompletableFuture<?> reply, Runnable callback) {
    engine.execute(reply, outsideMonitor(reply, callback));
  }

  private Runnable outsideMonitor(CompletableFuture<?> reply, Runnable callback) {
    if (!Thread.holdsLock(this)) {
      return callback;
    }
    return () -> {
      if (Thread.holdsLock(this)) {
        deferred.add(new Deferred(Thread.currentThread(), new Callback(callback, reply)));
      } else {
        callback.run();
      }
    };
  }

  /** Runs a step under the monitor, and then the callbacks that it has deferred. */
  protected final void locked(Runnable step) {
    try {
      synchronized (this) {
        step.run();
      }
    } finally {
      runDeferred();
    }
  }

  /** Follows a block that changes streams under the monitor, if it cannot use {@link #locked}. */
  public final void runDeferred() {
    if (deferred.isEmpty() || Thread.holdsLock(this)) {
      return;
    }
    List<Deferred> due = deferred.stream().filter(Deferred::isOfThisThread).toList();
    deferred.removeIf(Deferred::isOfThisThread);
    due.forEach(each -> each.callback().run());
  }

  /** Returns the token for a new stream; null if a login is needed first. */
  protected String token() {
    return engine.tokens().current();
  }

  /** Whether a failed login is final, and was reported; otherwise it is tried again. */
  protected boolean abortsOnLoginFailure(Throwable loginFailure) {
    return false;
  }

  /** Opens a stream if one is needed and not being opened yet. The caller holds the monitor. */
  protected final void openIfNeeded() {
    if (opening || !needsStream()) {
      return;
    }
    Recovery.guard(StreamOpener::openNext, this, restart);
  }

  private void openNext() {
    opening = true;
    String token = token();
    Connection issuer =
        tokenRefused ? engine.endpoints().ifReady(engine.tokens().issuerOf(token)) : null;
    awaitsConnection = true; // first, so that no new connection is missed
    Connection connection = issuer != null ? issuer : select(failed);
    awaitsConnection = connection == null;
    if (connection == null) {
      return;
    }
    if (token == null) {
      engine.tokens().logIn((fresh, refused) -> loggedIn(refused), restart);
    } else {
      opening = false;
      tokenRefused = false;
      Context caller = Context.ROOT.attach(); // the stream outlasts the call that needs it first
      try {
        open(connection, token);
      } finally {
        Context.ROOT.detach(caller);
      }
    }
  }

  @Override
  public final void recheck() {
    if (awaitsConnection) {
      retry();
    }
  }

  private void retry() {
    locked(
        () -> {
          opening = false;
          awaitsConnection = false;
          openIfNeeded();
        });
  }

  private void retryLater() {
    opening = true;
    awaitsConnection = false;
    ClientTimer.Alarm ignored =
        engine.timer().after(backoff.nanos(failures, engine.environment().random()), this::retry);
  }

  private void loggedIn(Throwable refused) {
    locked(
        () -> {
          if (refused == null) {
            retry();
          } else if (abortsOnLoginFailure(refused)) {
            opening = false;
          } else {
            failures++;
            retryLater();
          }
        });
  }

  /**
   * Drops a token that a member has refused. The next stream goes to the member that issues the new
   * one. The caller holds the monitor.
   */
  public final void dropToken(String refused) {
    engine.tokens().refused(refused);
    tokenRefused = true;
  }

  /** Whether a stream is being opened. The caller holds the monitor. */
  protected final boolean isOpening() {
    return opening;
  }

  /** Forgets earlier failures, because a stream works. */
  protected final void succeeded() {
    failures = 0;
  }

  /** Makes other servers preferred; null to prefer none. */
  protected final void avoid(Connection connection) {
    failed = connection;
  }

  /** Counts the loss of a stream to this server, and makes others preferred. */
  protected final void failedOn(Connection connection) {
    failures++;
    failed = connection;
    engine.restores().contactLost();
  }

  /** Opens the next stream after a loss: at once after the first, later after further ones. */
  protected final void reopen() {
    if (opening) {
      return;
    }
    if (failures > 1) {
      retryLater();
    } else {
      openIfNeeded();
    }
  }
}
