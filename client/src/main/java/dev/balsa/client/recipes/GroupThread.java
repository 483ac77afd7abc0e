package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Lease;
import dev.balsa.client.Reply;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The thread of a partition group. It runs one session after another until it is closed, whatever
 * they throw. It is interrupted only within a listener's call, so that no request is abandoned
 * halfway.
 */
final class GroupThread {

  final BalsaClient client;
  final ClientEnvironment environment;
  final RecipeReporter reporter;
  final Wakeup wakeup = new Wakeup();
  private final String name;
  private final Consumer<Lease> revoke = Lease::close;

  private volatile Thread thread;
  private volatile GroupSession session;
  private volatile boolean closing;
  private volatile boolean ended;

  GroupThread(BalsaClient client, String name) {
    this.client = client;
    this.name = name;
    environment = ClientEnvironment.of(client);
    reporter = new RecipeReporter(client, PartitionGroup.class, "group " + name, this::isClosing);
  }

  void start(Runnable oneSession) {
    thread = environment.newThread("balsa-group-" + name, () -> loop(oneSession));
    thread.start();
  }

  private void loop(Runnable oneSession) {
    try {
      while (!isClosing()) {
        if (!reporter.attempt(oneSession)) {
          pause();
        }
      }
    } finally {
      ended = true;
      reporter.closed();
    }
  }

  /** The session that has joined the group last; null if none has. */
  GroupSession session() {
    return session;
  }

  void joined(GroupSession joined) {
    session = joined;
  }

  /** Whether no new work may begin. */
  boolean isClosing() {
    return closing || client.isClosed();
  }

  /** Waits for a tick before a retry, unless this is closed. */
  private void pause() {
    long end = environment.nanoTime() + Wakeup.TICK_NANOS;
    while (end - environment.nanoTime() > 0 && !isClosing()) {
      wakeup.park(end - environment.nanoTime());
    }
  }

  /** Returns the result of a request, which is cancelled if this is closed first. */
  <T> T await(Reply<T> reply) {
    try {
      wakeup.wakeAfter(reply);
      while (!reply.isDone() && !isClosing()) {
        wakeup.park(Wakeup.TICK_NANOS);
      }
    } finally {
      if (!reply.isDone()) {
        boolean unused = reply.cancel(true);
      }
    }
    return reply.await();
  }

  /** Runs a session under a new lease, and then revokes it, which deletes the session's keys. */
  void withLease(Duration ttl, Consumer<Lease> oneSession) {
    Lease lease = await(client.leases().grant(ttl));
    try {
      oneSession.accept(lease);
    } finally {
      Recovery.run(revoke, lease);
    }
  }

  /** Whether the caller is the application's work on a partition, which a close waits for. */
  boolean isCalledByWork() {
    GroupSession last = session;
    return Thread.currentThread().equals(thread) || (last != null && last.isCalledByWork());
  }

  void shutdown() {
    closing = true;
    wakeup.wake();
  }

  boolean close(Duration timeout) {
    shutdown();
    if (isCalledByWork()) {
      return false;
    }
    try {
      environment.join(thread, TimeUnit.NANOSECONDS.convert(timeout));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    boolean inTime = ended;
    GroupSession last = session;
    if (last != null) {
      last.abort();
    }
    return inTime;
  }
}
