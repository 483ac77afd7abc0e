package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final long RETRY_DELAY_MILLIS = 1_000;
  private static final long CLOSE_TIMEOUT_MILLIS = 5_000;

  private final BalsaClient client;
  private final String election;
  private final String proposal;
  private final Work work;
  private final Thread thread;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  // Guarded by this.
  private boolean working;
  private boolean closed;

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

  private LeaderWork(BalsaClient client, String election, String proposal, Work work) {
    this.client = client;
    this.election = election;
    this.proposal = proposal;
    this.work = work;
    thread = new Thread(this::loop, "balsa-leader-" + election);
    thread.setDaemon(true);
  }

  /**
   * Starts campaigning, and runs the task whenever this client is the leader.
   *
   * @param proposal a value that observers see, such as the leader's address
   */
  public static LeaderWork start(BalsaClient client, String election, String proposal, Work work) {
    LeaderWork started = new LeaderWork(client, election, proposal, work);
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

  private void loop() {
    try {
      while (!isClosed() && !lead()) {
        Thread.sleep(RETRY_DELAY_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // closed
    } catch (Error e) {
      ended.completeExceptionally(e);
      throw e; // for the thread's uncaught exception handler
    } finally {
      ended.complete(null);
    }
  }

  /** Returns null if the client is closed, which also ends this. */
  private Lease grant() {
    try {
      return client.leases().grant(TTL).await();
    } catch (ClientClosedException e) {
      return null;
    }
  }

  /** Campaigns and runs the task once. Returns whether the loop is finished. */
  private boolean lead() {
    try (Lease lease = grant()) {
      if (lease == null) {
        return true;
      }
      Leadership leadership = client.elections().campaign(election, lease, proposal).await();
      var unused = leadership.lost().thenRun(this::interruptWork);
      return worked(leadership);
    } catch (Exception e) {
      if (!isClosed()) {
        System.getLogger(LeaderWork.class.getName())
            .log(System.Logger.Level.WARNING, "lost leadership: " + election, e);
      }
      return false;
    }
  }

  private boolean worked(Leadership leadership) throws Exception {
    synchronized (this) {
      if (closed) {
        return true;
      }
      working = true;
    }
    try {
      work.run(leadership);
      return !leadership.lost().isDone();
    } finally {
      synchronized (this) {
        working = false;
        boolean unused =
            !closed && Thread.interrupted(); // clears an interrupt that was meant for the task
      }
    }
  }

  private synchronized void interruptWork() {
    if (working) {
      thread.interrupt();
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  /**
   * Interrupts the task, waits up to 5 s for it to end, and lets another client become the leader.
   */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      thread.interrupt();
    }
    try {
      thread.join(CLOSE_TIMEOUT_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
