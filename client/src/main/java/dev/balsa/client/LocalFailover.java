package dev.balsa.client;

import dev.balsa.client.LocalChannelFactory.Outage;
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
  private final ClientRuntime calls;
  private final WatchStreamPool watches;
  private final MemberSync members;
  private final Runnable listener = this::update;

  /** Null unless the client uses other members. Guarded by this. */
  private ClientTimer.Alarm syncing;

  private boolean closed;

  LocalFailover(
      LocalChannelFactory local, ClientRuntime calls, WatchStreamPool watches, MemberSync members) {
    this.local = local;
    this.calls = calls;
    this.watches = watches;
    this.members = members;
  }

  void begin() {
    local.addListener(listener);
    update();
  }

  private synchronized void update() {
    if (closed) {
      return;
    }
    List<String> fallback = local.outage().map(Outage::fallback).orElse(List.of());
    if (syncing == null && !fallback.isEmpty()) {
      syncing = calls.timer().every(SYNC_NANOS, () -> members.syncQuietly(this::synced));
      calls.endpoints().replace(fallback);
    } else if (syncing != null && fallback.isEmpty()) {
      syncing.cancel();
      syncing = null;
      calls.endpoints().replace(calls.settings().endpoints());
    }
    UnavailableException outage = calls.permanentOutage();
    if (outage != null) {
      watches.endAll(outage);
      calls.endpoints().wakeAll();
    }
  }

  private synchronized void synced(List<String> urls) {
    if (syncing != null) {
      calls.endpoints().replace(urls);
    }
  }

  synchronized void close() {
    closed = true;
    local.removeListener(listener);
  }
}
