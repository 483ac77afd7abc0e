package dev.balsa.client.engine.threads;

import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.env.CommonPool;
import dev.balsa.client.env.Recovery;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;

/** Runs callbacks and delayed tasks, also while the client is being closed. Thread-safe. */
public final class Callbacks implements AutoCloseable {

  private final ClientTimer timer;
  private final Set<Pause> pauses;
  private final Executor executor;

  /**
   * The client's own threads, which start only when there is a task. They are the default executor,
   * and take the tasks of {@link #executeOutside} that another rejects or runs directly.
   */
  private final CallbackExecutor own;

  private volatile boolean closed;

  /** Once is enough, because each waiting callback meets the same failure. */
  private volatile boolean executorFailureLogged;

  /** Uses the client's own executor unless the settings have one. */
  public Callbacks(ClientSettings settings, ClientTimer timer) {
    this.timer = timer;
    pauses = settings.environment().newConcurrentSet();
    own = new CallbackExecutor(timer);
    Executor given = settings.executor().orElse(own);
    executor =
        CommonPool.is(given)
            ? new CommonPoolExecutor(given, settings.environment(), timer, own)
            : given;
  }

  /** Whether callbacks may depend on a fork-join pool whose workers all wait for them. */
  public static boolean mayShareCallersPool(ClientSettings settings) {
    Executor given = settings.executor().orElse(null);
    return given != null && !(given instanceof ThreadPoolExecutor) && !CommonPool.is(given);
  }

  /** Runs a task after a delay, or when this is closed, whichever comes first. */
  public void pause(long nanos, Runnable go) {
    Pause pause = new Pause(go);
    pauses.add(pause);
    ClientTimer.Alarm ignored = timer.after(nanos, pause);
    if (closed) {
      pause.run();
    }
  }

  /** A delayed task that runs once, unless it throws and the timer repeats it. */
  private final class Pause implements Runnable {
    private final Runnable go;
    private volatile boolean thrown;

    private Pause(Runnable go) {
      this.go = go;
    }

    @Override
    public void run() {
      if (pauses.remove(this) || thrown) {
        try {
          thrown = false;
          go.run();
        } catch (Throwable e) {
          thrown = true;
          throw e;
        }
      }
    }
  }

  /** Runs a callback on the executor; see {@link Callback}. */
  public void execute(CompletableFuture<?> reply, Runnable callback) {
    submit(new Callback(callback, reply));
  }

  /** Like {@link #execute}, but not on this thread until this is closed. */
  public void executeOutside(Runnable task) {
    AtomicReference<Thread> submitter = new AtomicReference<>(Thread.currentThread());
    Runnable unlessDirect =
        () -> {
          if (submitter.get() != Thread.currentThread()) {
            task.run();
            return;
          }
          try {
            own.execute(new Callback(task, null));
          } catch (RejectedExecutionException shutDown) {
            task.run();
          }
        };
    try {
      execute(null, unlessDirect);
    } finally {
      submitter.set(null);
    }
  }

  private void submit(Runnable delivery) {
    try {
      executor.execute(delivery);
    } catch (RejectedExecutionException shutDown) {
      // The caller still needs the result.
      delivery.run();
    } catch (RuntimeException | Error e) { // such as a lack of memory or threads
      if (closed) {
        delivery.run();
      } else {
        if (!executorFailureLogged) {
          executorFailureLogged =
              Recovery.log(Callbacks.class, "the callback executor failed; will retry", e);
        }
        pause(Recovery.PAUSE_NANOS, () -> submit(delivery));
      }
    }
  }

  /** Runs the delayed tasks now. Callbacks that are queued or come later still run. */
  @Override
  public void close() {
    closed = true;
    pauses.forEach(Pause::run);
    if (executor instanceof CommonPoolExecutor common) {
      common.close();
    }
    own.close();
  }
}
