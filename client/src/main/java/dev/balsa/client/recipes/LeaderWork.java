package dev.balsa.client.recipes;

import dev.balsa.api.WellFormedText;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.KeyClaims;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import dev.balsa.client.env.TestControl;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task on one client of the cluster at a time. It campaigns for leadership, runs the task
 * while this client is the leader, interrupts it when the leadership is lost, and campaigns again.
 * Thread-safe.
 *
 * <pre>{@code
 * LeaderWork nightly =
 *     LeaderWork.start(client, "nightly", "10.0.0.7", leadership -> {
 *       while (!Thread.interrupted()) {
 *         client.kv().commit(Txn.when(leadership.held()).then(Put.of("state", "by me"))).await();
 *         Thread.sleep(1_000);
 *       }
 *     });
 * nightly.close();                                  // and another client takes over
 * }</pre>
 *
 * <p>When the task returns, it is finished on this client: {@link #ended} completes, and another
 * client may become the leader. When it throws an exception, that is logged, and the task is run
 * again, here or on another client.
 */
public final class LeaderWork implements AutoCloseable {

  private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final BalsaClient client;
  private final String election;
  private final String proposal;
  private final Duration ttl;
  private final Work work;
  private final Thread thread;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Consumer<Throwable> fail = ended::completeExceptionally;
  private final Consumer<Throwable> warn = this::warn;

  /** Null unless the task has thrown an error, which ends this. Used only by the thread. */
  private Error taskError;

  // Guarded by this.
  private Leadership working;
  private boolean resigning;
  private boolean closed;

  // Used only by the thread.
  private boolean won;

  /** Whether a failed campaign has been logged since the last victory. */
  private boolean warned;

  /** A task that only the leader runs. */
  @FunctionalInterface
  public interface Work {

    /**
     * Runs the task on a thread of its own, which is interrupted when the leadership is lost or
     * this is closed. A pause of the process may delay the interrupt, so use {@link
     * Leadership#held} as a condition of every write.
     */
    void run(Leadership leadership) throws Exception;
  }

  private LeaderWork(
      BalsaClient client, String election, String proposal, Duration ttl, Work work) {
    this.ttl = ttl;
    this.client = client;
    this.election = WellFormedText.require(election);
    this.proposal = WellFormedText.require(proposal);
    this.work = work;
    thread = ClientEnvironment.of(client).newThread("balsa-leader-" + election, this::loop);
  }

  /**
   * Starts campaigning, and runs the task whenever this client is the leader. The lease lasts 10 s;
   * Balsa's manual says under "Guarantees" how long a takeover takes.
   *
   * @param proposal a value that observers see, such as the leader's address
   */
  public static LeaderWork start(BalsaClient client, String election, String proposal, Work work) {
    return start(client, election, proposal, RecipeRules.DEFAULT_TTL, work);
  }

  /**
   * Starts campaigning, and runs the task whenever this client is the leader.
   *
   * @param proposal a value that observers see, such as the leader's address
   * @param ttl how long the leadership lasts after its owner died or lost contact; rounded up to
   *     whole seconds, and servers have a minimum
   * @throws IllegalArgumentException if the time is not positive
   */
  public static LeaderWork start(
      BalsaClient client, String election, String proposal, Duration ttl, Work work) {
    RetriedFunction.refuseWrite();
    RecipeRules.checkTtl(ttl);
    KeyClaims.of(client).addRecipe("election", election, election + "/");
    LeaderWork started = new LeaderWork(client, election, proposal, ttl, work);
    started.thread.start();
    return started;
  }

  /**
   * Completes when the task has returned, or when this or the client is closed. Fails if an {@link
   * Error} ended the task.
   */
  public CompletionStage<@Nullable Void> ended() {
    return ended;
  }

  /** Whether the task runs here, and its {@link Leadership#isHeld} is true. */
  public synchronized boolean isLeader() {
    return working != null && working.isHeld();
  }

  private void loop() {
    try {
      while (!lead() && !isClosed()) {
        ClientEnvironment.of(client).sleep(RETRY_DELAY_NANOS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // closed
    } catch (Error e) {
      Recovery.run(fail, e);
      throw e; // for the thread's uncaught exception handler
    } finally {
      ended.complete(null);
    }
  }

  /** Returns null if the client is closed, which also ends this. */
  private Lease grant() {
    try {
      return client.leases().grant(ttl).await();
    } catch (ClientClosedException e) {
      return null;
    }
  }

  /** Campaigns and runs the task once. Returns whether the loop is finished. */
  private boolean lead() {
    won = false;
    try {
      Lease lease = grant();
      if (lease == null) {
        return true;
      }
      try {
        Leadership leadership = client.elections().campaign(election, lease, proposal).await();
        won = true;
        warned = false;
        Consumer<Throwable> interrupt = any -> interruptWork(leadership);
        Recovery.whenDone(
            leadership.lost(),
            (reason, resigned) -> {
              if (reason != null) {
                interrupt.accept(reason);
              }
            },
            interrupt);
        return worked(leadership);
      } finally {
        resign(lease);
      }
    } catch (Exception | Error e) {
      if (taskError != null) {
        throw taskError;
      }
      Recovery.run(warn, e);
      return false;
    }
  }

  private void warn(Throwable reason) {
    if (!isClosed() && (won || !warned)) {
      String message = won ? "lost leadership: " : "cannot campaign, and keeps trying: ";
      System.Logger log = System.getLogger(LeaderWork.class.getName());
      if (RecipeReporter.isExpected(reason)) {
        System.Logger.Level level =
            reason instanceof LeaseLostException
                ? TestControl.of(client).levelOfLoss(System.Logger.Level.WARNING)
                : System.Logger.Level.WARNING;
        log.log(level, message + election + ": " + reason.getMessage());
      } else {
        log.log(System.Logger.Level.WARNING, message + election, reason);
      }
      warned = !won;
    }
  }

  /** No interrupt may cut this short, because the client may be closed right afterwards. */
  private void resign(Lease lease) {
    synchronized (this) {
      resigning = true;
      boolean unused = Thread.interrupted();
    }
    try {
      lease.close();
    } catch (RuntimeException | Error e) { // the lease is no longer renewed, and expires
      Recovery.run(warn, e);
    }
    synchronized (this) {
      resigning = false;
    }
  }

  private boolean worked(Leadership leadership) throws Exception {
    synchronized (this) {
      if (closed || !leadership.isHeld()) {
        return closed;
      }
      working = leadership;
    }
    try {
      work.run(leadership);
    } catch (Error e) {
      taskError = e;
      throw e;
    } catch (Exception e) {
      // After a loss, its reason says more than the interrupt that it has caused.
      if (leadership.isHeld()
          || leadership.lost().isCancelled()
          || !leadership.lost().isDone()
          || !RecipeReporter.isExpected(e)) {
        throw e;
      }
    } finally {
      synchronized (this) {
        working = null;
      }
    }
    boolean finished = leadership.isHeld() || leadership.lost().isCancelled(); // it has resigned
    if (!finished) {
      warn(leadership.lost().getNow(null));
    }
    return finished;
  }

  /** The loss of an earlier term may be reported late, and must not end the current one. */
  private synchronized void interruptWork(Leadership lost) {
    if (lost.equals(working)) {
      thread.interrupt();
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  /** Like {@link #close(Duration)}, with a timeout of 30 s. */
  @Override
  public void close() {
    if (!close(RecipeRules.CLOSE_TIMEOUT) && Thread.currentThread() != thread) {
      System.getLogger(LeaderWork.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "the task has not ended yet and still leads: " + election);
    }
  }

  /**
   * Interrupts the task, waits for it to end, and then lets another client become the leader. A
   * task that takes longer keeps the leadership until it ends, or until the client is closed and
   * the lease expires.
   *
   * @return whether the task has ended; false if the task itself calls this
   */
  public boolean close(Duration timeout) {
    RetriedFunction.refuseWrite();
    synchronized (this) {
      closed = true;
      if (!resigning) {
        thread.interrupt();
      }
    }
    try {
      if (Thread.currentThread() != thread) {
        ClientEnvironment.of(client).join(thread, TimeUnit.NANOSECONDS.convert(timeout));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return ended.isDone();
  }
}
