package dev.balsa.client;

import dev.balsa.client.LocalChannelFactory.Outage;
import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.threads.ClientTimer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Moves a client to the other members while its server in this JVM is down, and back afterwards. If
 * there are none and the server will not return, it ends the requests and watches that wait.
 */
final class LocalFailover {

  /** Other members come and go, and may get another port at each start. */
  private static final long SYNC_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LocalChannelFactory local;
  private final Engine engine;
  private final WatchStreamPool watches;
  private final MemberSync members;
  private final Runnable listener = this::update;

  /** Which members the client uses. */
  private enum Use {
    LOCAL,
    OTHERS,
    /** A change has thrown, and has to be repeated or undone. */
    UNKNOWN
  }

  // Guarded by this.
  private Use use = Use.LOCAL;
  private boolean closed;

  private volatile boolean updateUnfinished;

  LocalFailover(
      LocalChannelFactory local, Engine engine, WatchStreamPool watches, MemberSync members) {
    this.local = local;
    this.engine = engine;
    this.watches = watches;
    this.members = members;
  }

  void begin() {
    local.addListener(listener);
    ClientTimer.Alarm ignored = engine.timer().every(SYNC_NANOS, this::tick);
    update();
  }

  private void tick() {
    catchUp();
    if (usesOthers()) {
      members.syncQuietly(this::synced);
    }
  }

  /**
   * Makes up for an update that had no memory: a full heap is a likely cause of outages. It does
   * not end watches ahead of the listener, whose caller holds a lock that their callbacks may need.
   */
  private void catchUp() {
    if (updateUnfinished) {
      update();
    } else {
      move();
    }
  }

  private synchronized boolean usesOthers() {
    return use == Use.OTHERS && !closed;
  }

  private void update() {
    updateUnfinished = false;
    boolean finished = false;
    try {
      move();
      Failure outage = engine.permanentOutage();
      if (outage != null) {
        watches.endAll(Failures.toException(outage));
        engine.endpoints().wakeAll();
      }
      finished = true;
    } finally {
      if (!finished) {
        updateUnfinished = true;
      }
    }
  }

  private synchronized void move() {
    List<String> fallback = local.outage().map(Outage::fallback).orElse(List.of());
    Use wanted = fallback.isEmpty() ? Use.LOCAL : Use.OTHERS;
    if (use != wanted && !closed) {
      use = Use.UNKNOWN;
      engine.endpoints().replace(fallback.isEmpty() ? engine.settings().endpoints() : fallback);
      use = wanted;
    }
  }

  private synchronized void synced(List<String> urls) {
    if (use == Use.OTHERS) {
      engine.endpoints().replace(urls);
    }
  }

  synchronized void close() {
    closed = true;
    local.removeListener(listener);
  }
}
