package dev.balsa.server.cluster.peer;

import dev.balsa.raft.Message;
import dev.balsa.server.cluster.peer.PeerMethods.Pong;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.NetworkMetrics;
import dev.balsa.server.storage.store.StoreLocation;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Sends a snapshot of this member's store to another member over a dedicated connection. Parts are
 * read and sent in the background, as fast as the receiver takes them.
 */
final class OutgoingSnapshot {

  /** The transfer is aborted after this time without progress or a keep-alive from the receiver. */
  static final long TIMEOUT_NANOS = 30_000_000_000L;

  private static final long REPORT_NANOS = 10_000_000_000L;
  private static final Log LOG = Log.of(OutgoingSnapshot.class);
  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final Message message;
  private final StoreLocation.Outgoing snapshot;
  private final PeerHost host;
  private final NetworkMetrics metrics;
  private final Environment environment;
  private final ManagedChannel channel;
  private final ClientCall<PeerMethods.SnapshotPart, Pong> call;
  private final SerialBackgroundWork background;
  private final Consumer<OutgoingSnapshot> onDone;
  private final String to;
  private final long startNanos;
  private final SnapshotWindow window = new SnapshotWindow();

  // ---- Background thread only.

  private final CRC32C checksum = new CRC32C();
  private boolean callStarted;
  private boolean sent;
  private boolean done;

  /** Whether the call has started. Nothing may be sent before that, even if the work is woken. */
  private volatile boolean started;

  /** When the receiver last took data or sent a keep-alive. */
  private volatile long lastProgressNanos;

  private final AtomicLong sentBytes = new AtomicLong();

  /** When the progress was last reported. Thread of {@link #tick} only. */
  private long reportedNanos;

  /** The final status of the call; null while it is running. */
  private volatile Status end;

  /**
   * @param channel dedicated to this transfer; closed at the end
   * @param onDone run once, at the very end
   */
  OutgoingSnapshot(
      Message message,
      StoreLocation.Outgoing snapshot,
      PeerHost host,
      NetworkMetrics metrics,
      Environment environment,
      ManagedChannel channel,
      Consumer<OutgoingSnapshot> onDone) {
    this.message = message;
    this.snapshot = snapshot;
    this.host = host;
    this.metrics = metrics;
    this.environment = environment;
    this.channel = channel;
    this.onDone = onDone;
    this.to = Long.toHexString(message.to());
    this.call = channel.newCall(PeerMethods.SNAPSHOT, CallOptions.DEFAULT);
    this.background = new SerialBackgroundWork(environment, this::work, this::failed);
    this.startNanos = environment.clock().nanoTime();
    this.lastProgressNanos = startNanos;
    this.reportedNanos = startNanos;
  }

  void start(PeerHandshake handshake) {
    LOG.info(
        "sending snapshot to lagging member",
        "to",
        to,
        "index",
        snapshot.mark().index(),
        "bytes",
        snapshot.sizeBytes());
    metrics.snapshotSendInflights.labels(to).inc();
    call.start(new Events(), handshake.toMetadata());
    call.request(Integer.MAX_VALUE);
    started = true;
    wake();
  }

  /** Called on each tick. */
  void tick(long nowNanos) {
    if (end == null && nowNanos - lastProgressNanos > TIMEOUT_NANOS) {
      cancel("no progress for " + TIMEOUT_NANOS / 1_000_000_000L + " s");
    }
    if (nowNanos - reportedNanos >= REPORT_NANOS) {
      reportedNanos = nowNanos;
      reportProgress();
    }
    wake(); // in case the executor was full before
  }

  private synchronized void reportProgress() {
    if (end == null) {
      String progress =
          sentBytes.get() < snapshot.sizeBytes()
              ? "is receiving a snapshot: %d of %d MiB"
                  .formatted(sentBytes.get() >> 20, snapshot.sizeBytes() >> 20)
              : "has received a snapshot, and is verifying and loading it";
      LOG.info("lagging member " + progress, "to", to);
      host.health().notice("snapshot-" + to, "member " + to + " " + progress);
    }
  }

  private synchronized void clearProgress() {
    host.health().clear("snapshot-" + to);
  }

  /** Ends the transfer after an unexpected exception; the next one starts from the beginning. */
  private void failed(RuntimeException cause) {
    LOG.error("failed to send snapshot", cause, "to", to);
    cancel("sending failed: " + cause);
  }

  void cancel(String reason) {
    call.cancel(reason, null);
    if (end != null) {
      var unused = background.wake(); // the wake-up at its end may have run out of memory
    }
  }

  private void wake() {
    if (!background.wake() && end != null) {
      host.snapshotEnded(message.to(), false); // shutting down; files are deleted later
    }
  }

  private void work() {
    if (done) {
      return;
    }
    if (started && end == null && !sent) {
      try {
        sendParts();
      } catch (IOException | RuntimeException e) {
        LOG.warn("failed to read outgoing snapshot", e, "to", to);
        cancel("the snapshot cannot be read");
      }
    }
    if (end != null) {
      done = true;
      finish(end);
    }
  }

  private void sendParts() throws IOException {
    if (!callStarted) {
      callStarted = true;
      call.sendMessage(PeerMethods.SnapshotPart.first(message, snapshot.sizeBytes()));
    }
    while (end == null && !sent && call.isReady() && window.nextBytes() > 0) {
      byte[] data = snapshot.next(window.nextBytes());
      if (data == null) {
        sent = true;
        call.sendMessage(PeerMethods.SnapshotPart.last(checksum));
        call.halfClose();
      } else {
        checksum.update(data);
        sentBytes.addAndGet(data.length);
        window.sent(data.length, environment.clock().nanoTime());
        call.sendMessage(PeerMethods.SnapshotPart.of(data));
      }
      lastProgressNanos = environment.clock().nanoTime();
    }
  }

  private void finish(Status status) {
    long nanos = environment.clock().nanoTime() - startNanos;
    channel.shutdownNow();
    snapshot.close();
    clearProgress();
    metrics.snapshotSendInflights.labels(to).dec();
    if (status.isOk()) {
      metrics.snapshotSendSuccess.labels(to).inc();
      metrics.snapshotSendSeconds.labels(to).observe(nanos / (double) TimeUnit.SECONDS.toNanos(1));
      LOG.info(
          "sent snapshot",
          "to",
          to,
          "index",
          snapshot.mark().index(),
          "bytes",
          snapshot.sizeBytes(),
          "millis",
          nanos / NANOS_PER_MILLI);
    } else {
      metrics.snapshotSendFailures.labels(to).inc();
      LOG.warn(
          "failed to send snapshot: " + status.getDescription(),
          "to",
          to,
          "index",
          snapshot.mark().index(),
          "millis",
          nanos / NANOS_PER_MILLI);
    }
    host.snapshotEnded(message.to(), status.isOk());
    onDone.accept(this);
  }

  private final class Events extends ClientCall.Listener<Pong> {

    @Override
    public void onHeaders(Metadata headers) {
      onReady();
    }

    @Override
    public void onReady() {
      lastProgressNanos = environment.clock().nanoTime();
      wake();
    }

    @Override
    public void onMessage(Pong answer) {
      if (answer == Pong.TAKEN) {
        window.confirmed(environment.clock().nanoTime());
      }
      onReady();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end = status;
      wake();
    }
  }
}
