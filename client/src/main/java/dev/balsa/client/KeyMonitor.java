package dev.balsa.client;

import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.env.Recovery;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Reports the state of one key: from a read, and then from a watch. After any failure it stops, and
 * begins again with a read at the next {@link #start}, which its owner calls periodically.
 * Thread-safe.
 */
final class KeyMonitor {

  private final Kv kv;
  private final Watches watches;
  private final Bytes key;
  private final ObjLongConsumer<KeyValue> listener;

  // Guarded by this.
  private Run current;
  private boolean closed;

  /**
   * @param listener receives the key, or null if it does not exist, and the revision; must not
   *     block
   */
  KeyMonitor(Kv kv, Watches watches, Bytes key, ObjLongConsumer<KeyValue> listener) {
    this.kv = kv;
    this.watches = watches;
    this.key = key;
    this.listener = listener;
  }

  /** Does nothing if this is running or closed. */
  void start() {
    Run run;
    synchronized (this) {
      if (closed || current != null) {
        return;
      }
      run = new Run();
      current = run;
    }
    Recovery.guard(KeyMonitor::read, this, run, run.stop);
  }

  private void read(Run run) {
    Reply<GetResult> reading = GrpcCalls.detached(() -> kv.get(Get.key(key)));
    Recovery.whenDone(reading, run::found, run.stop);
  }

  /** Makes the next {@link #start} report the key again. */
  void stop() {
    Run last;
    synchronized (this) {
      last = current;
    }
    if (last != null) {
      last.stop(null);
    }
  }

  void close() {
    synchronized (this) {
      closed = true;
    }
    stop();
  }

  /** One read and the watch that follows it. */
  private final class Run implements WatchListener {
    private final Consumer<Throwable> stop = this::stop;
    private final long contactLosses = watches.contactLosses();

    /** Guarded by the monitor. */
    private Watcher watcher;

    private void found(GetResult result, Throwable failure) {
      if (failure != null) {
        stop(failure);
        return;
      }
      listener.accept(result.first().orElse(null), result.revision());
      Watch changes = Watch.key(key).fromRevision(result.revision() + 1);
      Watcher fresh = watches.prepareShared(changes.whileInContact(contactLosses), this);
      synchronized (KeyMonitor.this) {
        if (current != this) {
          return;
        }
        watcher = fresh;
      }
      watches.start(fresh);
    }

    @Override
    public void onBatch(WatchBatch batch) {
      Recovery.guard(Run::report, this, batch, stop);
    }

    private void report(WatchBatch batch) {
      WatchEvent last = batch.events().get(batch.events().size() - 1);
      listener.accept(last.isPut() ? last.kv() : null, last.kv().modRevision());
    }

    @Override
    public void onEnd(RuntimeException reason) {
      stop(reason);
      if (reason instanceof CompactedException) {
        start();
      }
    }

    private void stop(Throwable reason) {
      Watcher last;
      synchronized (KeyMonitor.this) {
        current = current == this ? null : current;
        last = watcher;
      }
      if (last != null) {
        last.close();
      }
      if (reason != null) {
        System.getLogger(KeyMonitor.class.getName())
            .log(
                System.Logger.Level.DEBUG,
                "failed to follow key " + KeyRedaction.of(key) + "; will retry",
                reason);
      }
    }
  }
}
