package dev.balsa.spring;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.Reply;
import dev.balsa.client.env.KeyClaims;
import dev.balsa.client.env.TestControl;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Takes part in the election {@code balsa.leader.election} while the application runs, and
 * publishes {@link LeadershipChanged} events when it wins or loses the leadership.
 *
 * <pre>{@code
 * @Scheduled(fixedDelay = 5_000)
 * void pollOutbox() {
 *   election.runIfLeader(this::sendInvoices);
 * }
 * }</pre>
 *
 * <p>No instance leads during a failover, so that suits only work that the next call makes up for.
 * For a job that must not miss its time, use {@code @BalsaScheduled}.
 *
 * <p>A leader that loses its connection to the cluster notices this before another candidate can
 * win. If a write must not happen twice even then, make it conditional on {@link
 * Leadership#held()}.
 *
 * <p>When the application stops, the leader resigns only after the actions of {@link #runIfLeader}
 * have ended. If they outlast Spring's shutdown timeout, the leadership ends with its lease.
 */
public final class LeaderElection implements SmartLifecycle {

  private static final System.Logger LOG = System.getLogger(LeaderElection.class.getName());
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int PAUSE_STEPS = 20;
  private static final long STOP_TIMEOUT_SECONDS = 30;

  private final BalsaClient client;
  private final TestControl tests;
  private final BalsaProperties.Leader settings;
  private final ApplicationEventPublisher events;

  /** Null before the first start. */
  private volatile Candidacy candidacy;

  /** The time from a start until the resignation after the next stop. */
  private static final class Candidacy {
    final CompletableFuture<Void> stopping = new CompletableFuture<>();

    /** Completes when this is stopping and no action runs any more. */
    final CompletableFuture<Void> drained = new CompletableFuture<>();

    final CompletableFuture<Void> resigned = new CompletableFuture<>();
    volatile Leadership term;
    private int actions;

    synchronized boolean beginAction() {
      if (stopping.isDone()) {
        return false;
      }
      actions++;
      return true;
    }

    synchronized void endAction() {
      if (--actions == 0 && stopping.isDone()) {
        drained.complete(null);
      }
    }

    synchronized void stop() {
      if (actions == 0) {
        drained.complete(null);
      }
      stopping.complete(null);
    }

    Optional<Leadership> leadership() {
      Leadership last = term; // a listener may still be handling the event of its start
      return last == null || drained.isDone() || !last.isHeld()
          ? Optional.empty()
          : Optional.of(last);
    }
  }

  LeaderElection(
      BalsaClient client, BalsaProperties.Leader settings, ApplicationEventPublisher events) {
    this.client = client;
    tests = TestControl.of(client);
    this.settings = settings;
    this.events = events;
  }

  /** Whether this application is the leader and is not stopping. */
  public boolean isLeader() {
    return isRunning() && leadership().isPresent();
  }

  /**
   * The current leadership, for conditional writes; empty if this application is not the leader.
   * While the application stops, it lasts until the actions of {@link #runIfLeader} have ended.
   */
  public Optional<Leadership> leadership() {
    Candidacy current = candidacy;
    return current == null ? Optional.empty() : current.leadership();
  }

  /**
   * Runs an action if this application is the leader. A shutdown does not hand the leadership over
   * while the action runs. If no instance leads, the action is dropped on all of them; see
   * {@code @BalsaScheduled}.
   *
   * @return whether it is the leader
   */
  public boolean runIfLeader(Runnable work) {
    Candidacy current = candidacy;
    if (current == null || !current.beginAction()) {
      return false;
    }
    try {
      boolean leads = current.leadership().isPresent();
      if (leads) {
        work.run();
      }
      return leads;
    } finally {
      current.endAction();
    }
  }

  @Override
  public synchronized void start() {
    if (isRunning()) {
      return;
    }
    checkName();
    Candidacy fresh = new Candidacy();
    candidacy = fresh;
    Thread candidate =
        new Thread(
            () -> {
              try {
                campaign(fresh);
              } finally {
                fresh.resigned.complete(null);
              }
            },
            "balsa-leader-election");
    candidate.setDaemon(true);
    candidate.start();
  }

  /** The campaign's thread could only log a refusal. */
  private void checkName() {
    try {
      KeyClaims.of(client).addRecipe("election", settings.election(), settings.election() + "/");
    } catch (IllegalArgumentException refused) {
      throw new IllegalArgumentException(
          "cannot campaign in the election " + settings.election() + ": " + refused.getMessage(),
          refused);
    }
  }

  /** Like {@link #stop(Runnable)}, and waits up to 30 s for the resignation. */
  @Override
  public void stop() {
    CountDownLatch resigned = new CountDownLatch(1);
    stop(resigned::countDown);
    try {
      if (!resigned.await(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        LOG.log(
            System.Logger.Level.WARNING,
            "still leading in election " + settings.election() + ": an action has not ended");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Resigns as soon as the running actions have ended, so that another candidate need not wait for
   * the lease to expire.
   */
  @Override
  public synchronized void stop(Runnable callback) {
    if (candidacy == null) {
      callback.run();
    } else {
      candidacy.stop();
      var unused = candidacy.resigned.thenRun(callback);
    }
  }

  @Override
  public boolean isRunning() {
    Candidacy current = candidacy;
    return current != null && !current.stopping.isDone();
  }

  private void campaign(Candidacy current) {
    CompletableFuture<Void> end = current.stopping;
    boolean warned = false;
    while (!end.isDone()) {
      try (Lease lease = client.leases().grant(settings.lease()).await()) {
        lead(lease, current);
        warned = false;
      } catch (RuntimeException | Error e) {
        if (!warned) { // once for each outage
          warned = log(levelOf(e), "cannot campaign, and keeps trying", e);
        }
        // After an interrupt, such as by a listener, every wait would end at once.
        boolean unused = Thread.interrupted();
        // Needs no memory, in case a lack of it was the cause.
        for (int i = 0; i < PAUSE_STEPS && !end.isDone(); i++) {
          LockSupport.parkNanos(PAUSE_NANOS / PAUSE_STEPS);
        }
      }
    }
  }

  private System.Logger.Level levelOf(Throwable failure) {
    return failure instanceof LeaseLostException
        ? tests.levelOfLoss(System.Logger.Level.WARNING)
        : System.Logger.Level.WARNING;
  }

  /**
   * Returns false if the logger has thrown, as on a full heap, which must not end the candidacy.
   */
  private boolean log(System.Logger.Level level, String message, Throwable thrown) {
    try {
      String line = "election " + settings.election() + ": " + message;
      if (level == System.Logger.Level.WARNING && thrown instanceof BalsaException) {
        LOG.log(level, line + ": " + thrown.getMessage()); // an outage needs no stack trace
      } else {
        LOG.log(level, line, thrown);
      }
      return true;
    } catch (RuntimeException | Error noWayToReport) {
      return false;
    }
  }

  private void lead(Lease lease, Candidacy current) {
    CompletableFuture<Void> end = current.stopping;
    Reply<Leadership> won =
        client.elections().campaign(settings.election(), lease, settings.proposal());
    awaitEither(won, end);
    if (end.isDone() && !won.isDone()) {
      boolean ignored = won.cancel(true);
      return;
    }
    Leadership mine = won.await();
    current.term = mine;
    publish(new LeadershipChanged(settings.election(), true, mine.fence()));
    awaitEither(mine.lost(), end);
    // The event comes first, because a listener may be what ends the running actions.
    publish(new LeadershipChanged(settings.election(), false, 0));
    if (end.isDone()) {
      // A closing client also reports a loss, and revoking the lease then would start a successor.
      current.drained.join();
    }
  }

  private static void awaitEither(CompletableFuture<?> one, CompletableFuture<?> other) {
    // The caller checks how the future completed.
    CompletableFuture.anyOf(one, other).handle((done, failure) -> null).join();
  }

  /** Publishes an event. An exception of a listener must not end the candidacy. */
  private void publish(LeadershipChanged event) {
    try {
      events.publishEvent(event);
    } catch (RuntimeException | Error e) {
      log(System.Logger.Level.ERROR, "a listener of LeadershipChanged failed", e);
    }
  }
}
