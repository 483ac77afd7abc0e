package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A former leader knows that it is none, before any event has been delivered. */
@BalsaTest
class LeaderElectionTest {

  /** Runs callbacks until it is held, as in a process that has just continued after a pause. */
  private static final class Callbacks {
    private final BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
    private boolean held;

    synchronized void run(Runnable callback) {
      if (held) {
        waiting.add(callback);
      } else {
        callback.run();
      }
    }

    synchronized void hold(boolean now) {
      held = now;
      waiting.forEach(Runnable::run);
      waiting.clear();
    }
  }

  /** So long that the leader keeps it on a busy machine, too. */
  private static final Duration LEASE = Duration.ofSeconds(6);

  @Test
  void aLeaderStopsWorkingWhenItsLeaseExpires(EmbeddedBalsa balsa) {
    Callbacks callbacks = new Callbacks();
    try (BalsaClient client = balsa.clientBuilder().executor(callbacks::run).build()) {
      var settings = new BalsaProperties.Leader("boss", "me", LEASE);
      LeaderElection election = new LeaderElection(client, settings, event -> {});
      election.start();
      Eventually.until("it leads", election::isLeader);
      callbacks.hold(true);
      long lease = balsa.client().leases().list().await().get(0);
      balsa.client().leases().revoke(lease).await();
      Eventually.value(
          "it no longer leads", Duration.ofSeconds(30), election::isLeader, leads -> !leads);
      callbacks.hold(false);
      election.stop();
    }
  }

  @Test
  @Tag("extended")
  @Timeout(60)
  void aListenerThatInterruptsItsThreadSpoilsOneAttemptOnly(EmbeddedBalsa balsa) throws Exception {
    Logger logger = Logger.getLogger(LeaderElection.class.getName());
    AtomicInteger spoilt = new AtomicInteger();
    logger.setFilter(
        entry -> {
          if (entry.getThrown().getCause() instanceof InterruptedException) {
            spoilt.incrementAndGet();
          }
          return false;
        });
    BlockingQueue<LeadershipChanged> events = new LinkedBlockingQueue<>();
    LeaderElection election =
        new LeaderElection(
            balsa.client(),
            new BalsaProperties.Leader("interrupted", "me", LEASE),
            event -> {
              events.add((LeadershipChanged) event);
              Thread.currentThread().interrupt();
            });
    try {
      election.start();
      assertTrue(events.take().leads());
      long lease = balsa.client().elections().leader("interrupted").await().orElseThrow().lease();
      balsa.client().leases().revoke(lease).await();
      assertFalse(events.take().leads());
      assertTrue(events.take().leads());
      assertTrue(spoilt.get() <= 1, spoilt + " attempts were interrupted");
    } finally {
      election.stop();
      logger.setFilter(null);
    }
  }

  @Test
  void aCandidacySurvivesAFailureThatCannotBeLogged(EmbeddedBalsa balsa) throws Exception {
    Logger logger = Logger.getLogger(LeaderElection.class.getName());
    logger.setFilter(
        entry -> {
          throw new OutOfMemoryError("thrown by the test");
        });
    BlockingQueue<Object> events = new LinkedBlockingQueue<>();
    LeaderElection election =
        new LeaderElection(
            balsa.client(),
            new BalsaProperties.Leader("other", "me", LEASE),
            event -> {
              events.add(event);
              throw new IllegalStateException("thrown by the test");
            });
    try {
      election.start();
      events.take();
      election.stop();
      assertEquals(new LeadershipChanged("other", false, 0), events.poll());
    } finally {
      logger.setFilter(null);
    }
  }
}
