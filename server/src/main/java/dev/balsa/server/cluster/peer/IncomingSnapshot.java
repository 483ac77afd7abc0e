package dev.balsa.server.cluster.peer;

import dev.balsa.raft.Message;
import dev.balsa.server.cluster.peer.PeerMethods.Pong;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.NetworkMetrics;
import dev.balsa.server.storage.store.StoreLocation;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.zip.CRC32C;

/**
 * Receives a snapshot of another member's store. The next part is requested only when the disk has
 * taken an earlier one, so that at most {@link #MAX_PARTS} are in memory.
 */
final class IncomingSnapshot extends ServerCall.Listener<PeerMethods.SnapshotPart> {

  /** Parts that may be in memory at once. */
  static final int MAX_PARTS = 4;

  /** The response header without which a sender of 0.3.0 ignores each {@link Pong#TAKEN}. */
  private static final Metadata.Key<String> CONFIRMS =
      Metadata.Key.of("balsa-confirms", Metadata.ASCII_STRING_MARSHALLER);

  /** Interval of keep-alives to the sender while this side processes what it has received. */
  private static final long KEEP_ALIVE_NANOS = 1_000_000_000L;

  private static final Log LOG = Log.of(IncomingSnapshot.class);
  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final ServerCall<PeerMethods.SnapshotPart, Pong> call;
  private final PeerHost host;
  private final NetworkMetrics metrics;
  private final Environment environment;
  private final SerialBackgroundWork background;
  private final Runnable onDone;
  private final String from;
  private final long startNanos;

  /** At most {@link #MAX_PARTS}, because no more are requested. */
  private final ConcurrentLinkedQueue<PeerMethods.SnapshotPart> parts =
      new ConcurrentLinkedQueue<>();

  // ---- Background thread only.

  private final CRC32C totalChecksum = new CRC32C();
  private StoreLocation.Incoming receiver;
  private long index;
  private long sizeBytes;
  private long received;
  private boolean done;

  /** Why the transfer failed, for other threads; null while it is running. */
  private volatile String broken;

  private volatile long lastProgressNanos;
  private volatile boolean finishing;
  private long lastSignNanos;

  /** Guarded by the call: whether it is closed. */
  private boolean callClosed;

  IncomingSnapshot(
      ServerCall<PeerMethods.SnapshotPart, Pong> call,
      PeerHandshake caller,
      PeerHost host,
      NetworkMetrics metrics,
      Environment environment,
      Runnable onDone) {
    this.call = call;
    this.from = Long.toHexString(caller.from());
    this.host = host;
    this.metrics = metrics;
    this.environment = environment;
    this.onDone = onDone;
    this.background = new SerialBackgroundWork(environment, this::work, this::failed);
    this.startNanos = environment.clock().nanoTime();
    this.lastProgressNanos = startNanos;
    this.lastSignNanos = startNanos;
  }

  void start() {
    metrics.snapshotReceiveInflights.labels(from).inc();
    Metadata headers = new Metadata();
    headers.put(CONFIRMS, "parts");
    synchronized (call) {
      call.sendHeaders(headers);
    }
    ArrivalTracer.listen(this::onArrival);
    call.request(MAX_PARTS);
  }

  private void onArrival() {
    lastProgressNanos = environment.clock().nanoTime();
    answer(Pong.PONG);
  }

  /** Called by the node agent on each tick. */
  void tick(long nowNanos) {
    if (finishing) {
      if (nowNanos - lastSignNanos > KEEP_ALIVE_NANOS) {
        lastSignNanos = nowNanos;
        answer(Pong.PONG);
      }
    } else if (nowNanos - lastProgressNanos > OutgoingSnapshot.TIMEOUT_NANOS) {
      abort("no data received for " + OutgoingSnapshot.TIMEOUT_NANOS / 1_000_000_000L + " s");
    }
    wake(); // in case the executor was full before
  }

  private void answer(Pong pong) {
    synchronized (call) {
      if (!callClosed && (pong == Pong.TAKEN || call.isReady())) {
        call.sendMessage(pong);
      }
    }
  }

  /** Ends the transfer after an unexpected exception; the next one starts from the beginning. */
  private void failed(RuntimeException cause) {
    LOG.error("failed to receive snapshot", cause, "from", from);
    if (broken == null) {
      broken = "receiving failed: " + cause;
      wake();
    }
  }

  /** Aborts the transfer. */
  void abort(String reason) {
    if (broken == null) {
      broken = reason;
    }
    wake();
  }

  private void wake() {
    boolean unused = background.wake(); // the next tick tries again
  }

  @Override
  public void onMessage(PeerMethods.SnapshotPart part) {
    lastProgressNanos = environment.clock().nanoTime();
    parts.add(part);
    wake();
  }

  @Override
  public void onCancel() {
    abort("connection lost");
  }

  private void work() {
    try {
      for (PeerMethods.SnapshotPart part = parts.poll();
          part != null && !done && broken == null;
          part = parts.poll()) {
        take(part);
        answer(Pong.TAKEN);
        call.request(1);
      }
      if (broken != null && !done) {
        fail(broken);
      }
    } catch (IOException e) {
      fail(e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("unexpected error while receiving snapshot", e, "from", from);
      fail(String.valueOf(e.getMessage()));
    }
  }

  private void take(PeerMethods.SnapshotPart part) throws IOException {
    if (part.message() != null) {
      begin(part.message(), part.sizeBytes());
    } else if (receiver == null) {
      throw new IOException("snapshot data arrived before its header");
    } else if (part.last()) {
      finish(part.checksum());
    } else {
      if (PeerMethods.SnapshotPart.checksumOf(part.data()) != part.checksum()) {
        throw new IOException("snapshot chunk was corrupted in transit after byte " + received);
      }
      totalChecksum.update(part.data());
      received += part.data().length;
      receiver.write(part.data());
    }
  }

  private void begin(Message message, long size) throws IOException {
    // The message is always the leader's, but another member may send the snapshot for it.
    if (receiver != null || message.snapshot() == null) {
      throw new IOException("invalid snapshot header: " + message);
    }
    receiver = host.receiveSnapshot(message, size);
    index = message.snapshot().index();
    sizeBytes = size;
    LOG.info("receiving snapshot", "from", from, "index", index, "bytes", size);
  }

  private void finish(int checksum) throws IOException {
    if (received != sizeBytes || (int) totalChecksum.getValue() != checksum) {
      throw new IOException(
          "snapshot is incomplete or corrupt: expected "
              + sizeBytes
              + " bytes, received "
              + received);
    }
    finishing = true;
    receiver.finish();
    done = true;
    long nanos = environment.clock().nanoTime() - startNanos;
    metrics.snapshotReceiveSuccess.labels(from).inc();
    metrics.snapshotReceiveSeconds.labels(from).observe(nanos / 1e9);
    LOG.info(
        "received snapshot",
        "from",
        from,
        "index",
        index,
        "bytes",
        received,
        "millis",
        nanos / NANOS_PER_MILLI);
    end(Status.OK);
  }

  private void fail(String reason) {
    done = true;
    if (receiver != null) {
      receiver.abort(reason);
    }
    metrics.snapshotReceiveFailures.labels(from).inc();
    LOG.warn(
        "failed to receive snapshot: " + reason, "from", from, "index", index, "bytes", received);
    end(Status.ABORTED.withDescription(reason));
  }

  private void end(Status status) {
    parts.clear();
    metrics.snapshotReceiveInflights.labels(from).dec();
    synchronized (call) {
      callClosed = true;
      call.close(status, new Metadata());
    }
    onDone.run();
  }
}
