package dev.balsa.spring;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.Reply;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Takes part in the election {@code balsa.leader.election} while the application runs, and
 * publishes {@link LeadershipChanged} events when it wins or loses the leadership.
 *
 * <pre>{@code
 * @Scheduled(cron = "0 0 3 * * *")
 * void nightly() {
 *   election.runIfLeader(this::sendInvoices);
 * }
 * }</pre>
 *
 * <p>A leader that loses its connection to the cluster notices this before another candidate can
 * win. If a write must not happen twice even then, make it conditional on {@link
 * Leadership#held()}.
 */
public final class LeaderElection implements SmartLifecycle {

  private static final System.Logger LOG = System.getLogger(LeaderElection.class.getName());
  private static final long PAUSE_SECONDS = 1;

  private final BalsaClient client;
  private final BalsaProperties.Leader settings;
  private final ApplicationEventPublisher events;
  private volatile Term term;
  private CompletableFuture<Void> stopping;
  private Thread candidate;

  /**
   * @param lease its clock tells at once that a pause of the process was too long
   */
  private record Term(Leadership leadership, Lease lease) {}

  LeaderElection(
      BalsaClient client, BalsaProperties.Leader settings, ApplicationEventPublisher events) {
    this.client = client;
    this.settings = settings;
    this.events = events;
  }

  /** Whether this application is the leader. */
  public boolean isLeader() {
    return leadership().isPresent();
  }

  /**
   * The current leadership, for conditional writes; empty if this application is not the leader.
   */
  public Optional<Leadership> leadership() {
    Term last = term; // a listener may still be handling the event of its start
    return last == null || !last.lease().isAlive()
        ? Optional.empty()
        : Optional.of(last.leadership());
  }

  /**
   * Runs an action if this application is the leader.
   *
   * @return whether it is the leader
   */
  public boolean runIfLeader(Runnable work) {
    if (!isLeader()) {
      return false;
    }
    work.run();
    return true;
  }

  @Override
  public synchronized void start() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    stopping = end;
    candidate = new Thread(() -> campaign(end), "balsa-leader-election");
    candidate.setDaemon(true);
    candidate.start();
  }

  /** Resigns at once, so that another candidate need not wait for the lease to expire. */
  @Override
  public synchronized void stop() {
    stopping.complete(null);
    try {
      candidate.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    candidate = null;
  }

  @Override
  public synchronized boolean isRunning() {
    return candidate != null;
  }

  private void campaign(CompletableFuture<Void> end) {
    while (!end.isDone()) {
      try (Lease lease = client.leases().grant(settings.lease()).await()) {
        lead(lease, end);
      } catch (BalsaException e) {
        LOG.log(
            System.Logger.Level.WARNING,
            "cannot campaign in election " + settings.election() + "; will retry",
            e);
        var unused =
            CompletableFuture.anyOf(end)
                .completeOnTimeout(null, PAUSE_SECONDS, TimeUnit.SECONDS)
                .join();
      }
    }
  }

  private void lead(Lease lease, CompletableFuture<Void> end) {
    Reply<Leadership> won =
        client.elections().campaign(settings.election(), lease, settings.proposal());
    awaitEither(won, end);
    if (end.isDone() && !won.isDone()) {
      boolean ignored = won.cancel(true);
      return;
    }
    Leadership mine = won.await();
    term = new Term(mine, lease);
    publish(new LeadershipChanged(settings.election(), true, mine.fence()));
    awaitEither(mine.lost(), end);
    term = null;
    publish(new LeadershipChanged(settings.election(), false, 0));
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
      LOG.log(System.Logger.Level.ERROR, "leadership listener failed on " + event, e);
    }
  }
}
