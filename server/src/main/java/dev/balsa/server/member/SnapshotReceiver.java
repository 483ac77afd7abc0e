package dev.balsa.server.member;

import dev.balsa.mvcc.PreparedStore;
import dev.balsa.mvcc.Store;
import dev.balsa.raft.Message;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.raft.node.Inbound;
import dev.balsa.raft.node.Snapshot;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.DiskMetrics;
import dev.balsa.server.storage.store.HeapShare;
import dev.balsa.server.storage.store.StoreLocation;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Receives a snapshot of the leader's store when the log no longer has the entries that this member
 * lacks; one at a time. The steps:
 *
 * <pre>
 *   transport     LocalHost.receiveSnapshot     refuses what is not ahead of this member
 *                 receive(message)              StoreLocation prepares a file
 *                 write(bytes) ...              to disk (StoreLocation.Incoming)
 *                 finish()                      durable and checked: Inbound.receiveSnapshot
 *   Raft node                                   Raft accepts it; the log gets its mark [COMMIT POINT]
 *   apply thread  KvStateMachine.install        it replaces the store
 *   Raft node     Received.close                also if it was not needed
 *   background    clean()                       removes what was replaced; the next one may come
 * </pre>
 */
final class SnapshotReceiver {

  private static final double NANOS_PER_SECOND = 1e9;
  private static final String HEAP_ALARM = "snapshot-heap";
  private static final Log LOG = Log.of(SnapshotReceiver.class);

  /** A cleanup, which is retried if the background threads are busy. */
  private interface Cleanup {
    void run() throws IOException;
  }

  private final LocalClusterView cluster;
  private final StoreLocation location;
  private final Environment environment;
  private final Inbound inbound;
  private final DiskMetrics metrics;

  /** True from the start of a transfer until its cleanup is done. */
  private final AtomicBoolean busy = new AtomicBoolean();

  /** A cleanup that the background threads had no room for; retried at the next tick. */
  private volatile Cleanup waiting;

  SnapshotReceiver(
      LocalClusterView cluster, Environment environment, Inbound inbound, DiskMetrics metrics) {
    this.cluster = cluster;
    this.metrics = metrics;
    this.location = cluster.state().location();
    this.environment = environment;
    this.inbound = inbound;
  }

  /** Whether a snapshot is being received or installed. Any thread. */
  boolean isBusy() {
    return busy.get();
  }

  /**
   * Starts receiving the snapshot that belongs to a SNAPSHOT message. Any thread that may block.
   */
  StoreLocation.Incoming receive(Message message, long sizeBytes) throws IOException {
    if (!busy.compareAndSet(false, true)) {
      throw new IOException("another snapshot is being received or installed");
    }
    try {
      StoreLocation.Incoming incoming =
          sizeBytes == StoreLocation.Incoming.ETCD_FILE
              ? location.receiveEtcdFile(message.snapshot())
              : location.receive(message.snapshot(), sizeBytes);
      inbound.snapshotArriving();
      return new Receiver(message, incoming);
    } catch (IOException | RuntimeException | Error e) {
      busy.set(false);
      throw e;
    }
  }

  private final class Receiver implements StoreLocation.Incoming {
    private final Message message;
    private final StoreLocation.Incoming incoming;
    private final long startNanos = environment.clock().nanoTime();
    private boolean over;

    private Receiver(Message message, StoreLocation.Incoming incoming) {
      this.message = message;
      this.incoming = incoming;
    }

    @Override
    public void write(byte[] bytes) throws IOException {
      incoming.write(bytes);
    }

    @Override
    public PreparedStore finish() throws IOException {
      PreparedStore snapshot = load();
      double nanos = environment.clock().nanoTime() - startNanos;
      metrics.snapDbSaveSeconds.observe(nanos / NANOS_PER_SECOND);
      SnapshotMetadata mark = message.snapshot();
      Received received = new Received(mark, snapshot);
      over = true;
      if (snapshot.appliedIndex() != mark.index() || snapshot.appliedTerm() != mark.term()) {
        discard(snapshot);
        throw new IOException(
            "a snapshot was announced for "
                + mark.term()
                + "/"
                + mark.index()
                + "  but is at  "
                + snapshot.appliedTerm()
                + "/"
                + snapshot.appliedIndex());
      }
      inbound.receiveSnapshot(message, received);
      return snapshot;
    }

    private PreparedStore load() throws IOException {
      try {
        PreparedStore snapshot = incoming.finish();
        cluster.health().clear(HEAP_ALARM);
        return snapshot;
      } catch (IOException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
          if (cause instanceof HeapShare.TooSmallException) {
            String text = "member %s cannot load the leader's snapshot: %s";
            cluster
                .health()
                .alarm(HEAP_ALARM, text.formatted(cluster.config().name(), cause.getMessage()));
          }
        }
        throw e;
      }
    }

    @Override
    public void abort(String reason) {
      if (!over) {
        try {
          LOG.warn("failed to receive snapshot from leader: " + reason);
        } finally {
          close();
        }
      }
    }

    @Override
    public void close() {
      if (!over) {
        over = true;
        try {
          incoming.close();
        } finally {
          busy.set(false);
        }
      }
    }
  }

  /** A complete snapshot on this member's disk. */
  final class Received implements Snapshot {
    private final SnapshotMetadata mark;
    private final PreparedStore prepared;
    private boolean installed;

    private Received(SnapshotMetadata mark, PreparedStore prepared) {
      this.mark = mark;
      this.prepared = prepared;
    }

    @Override
    public SnapshotMetadata mark() {
      return mark;
    }

    /** Replaces the contents of the store. Apply thread. */
    void installIn(Store store) {
      store.install(prepared);
      installed = true;
    }

    /** Removes the store that was replaced, or else this snapshot. */
    @Override
    public void close() {
      if (installed) {
        later(location::installed);
      } else {
        discard(prepared);
      }
    }
  }

  private void discard(PreparedStore snapshot) {
    later(() -> location.discard(snapshot));
  }

  private void later(Cleanup cleanup) {
    if (!environment.execute(() -> clean(cleanup))) {
      waiting = cleanup;
    }
  }

  /** Retries a cleanup. Called by the node agent at each tick. */
  void tick() {
    Cleanup again = waiting;
    if (again != null) {
      waiting = null;
      later(again);
    }
  }

  private void clean(Cleanup cleanup) {
    try {
      cleanup.run();
    } catch (IOException e) {
      LOG.warn("failed to delete old store; will retry at next start", e);
    } finally {
      busy.set(false);
    }
  }
}
