package dev.balsa.server.api.services;

import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.backup.BackgroundThrottle;
import dev.balsa.server.storage.backup.StateFile;
import io.grpc.Status;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Streams one snapshot to a client, produced in the background at the pace of the client. Each step
 * is bounded, so that other background tasks get their turn, and while there are other calls it
 * pauses now and then to leave them the processor. The pinned state is released when the call ends,
 * for whatever reason.
 */
final class SnapshotStream {

  private static final Status FAILED = Status.INTERNAL.withDescription("the server failed");

  private static final Log LOG = Log.of(SnapshotStream.class);

  private static final double NANOS_PER_SECOND = 1e9;
  private static final int RECORDS_PER_STEP = 2_000;

  /**
   * Sent at once, because waiting for the transport costs two thread switches. With more, Netty's
   * pool allocates a new chunk again and again.
   */
  private static final int BLOBS_PER_STEP = 8;

  private final ApiContext context;
  private final StreamCall call;
  private final BooleanSupplier permitted;
  private final Runnable whenClosed;
  private final StateFile file;
  private final MessageDigest sha256;
  private final SnapshotResponses responses;
  private final byte[] buffer = new byte[BLOBS_PER_STEP * SnapshotResponses.BLOB_BYTES];

  /** Calls of {@link #proceed} not yet handled; the call that raises it from 0 starts the work. */
  private final AtomicInteger wanted = new AtomicInteger();

  private final long streamStartNanos;

  /** For timers, which must not keep the buffers of a call that has ended. */
  private final Supplier<Runnable> resumption;

  /** Whether the connection's event loop is going to call {@link #resume}. */
  private volatile boolean paused;

  // Fields below: used by the background task only.
  private final BackgroundThrottle throttle = new BackgroundThrottle();

  /**
   * The bytes received from clients up to the last check; an increase means that there are other
   * calls.
   */
  private double receivedBytes;

  private boolean measured;
  private boolean closed;

  /** The bytes in the buffer, which is filled while the transport sends the previous ones. */
  private int buffered;

  /**
   * @param whenClosed runs once, when the call has ended and the pinned state is released
   */
  SnapshotStream(
      ApiContext context, StreamCall call, BooleanSupplier permitted, Runnable whenClosed) {
    this.context = context;
    this.call = call;
    this.permitted = permitted;
    this.whenClosed = whenClosed;
    this.resumption = call.whileOpen(this::resume);
    this.streamStartNanos = context.clock().nanoTime();
    this.file = new StateFile(context.maintenance().pin(), context.settings().serverVersion());
    this.responses =
        new SnapshotResponses(
            call, context.clock(), context.settings().serverVersion(), file.measuredBytes());
    try {
      this.sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JVM", e);
    }
  }

  void start() {
    call.onEnd(this::proceed);
    responses.startTimer();
    proceed();
  }

  /**
   * Continues for as long as the transport accepts messages; cleans up after the end. Any thread.
   */
  void proceed() {
    if (wanted.getAndIncrement() == 0) {
      submit();
    }
  }

  private void submit() {
    if (!context.background().execute(this::work)) {
      // No background thread is free. The remaining work is short, so this thread does it.
      call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      work();
    }
  }

  private void work() {
    int seen;
    do {
      seen = wanted.get();
      boolean more = step();
      if (more && context.background().execute(this::work)) {
        return; // the submitted task continues, and is now the only one that may work
      }
      if (more) {
        wanted.incrementAndGet(); // no background thread is free: continue on this one
      }
    } while (!wanted.compareAndSet(seen, 0));
  }

  /** Does a bounded part of the work; true if more can be done at once. */
  private boolean step() {
    if (closed || (paused && !call.isEnded())) {
      return false;
    }
    long startNanos = context.clock().nanoTime();
    boolean more = false;
    Status failure = FAILED;
    try {
      more = !call.isEnded() && permitted.getAsBoolean() && (measured ? sendBlobs() : measure());
      failure = null;
    } catch (RuntimeException e) {
      failure = StatusMapper.of(e);
    } finally {
      if (failure != null) {
        call.end(failure);
      }
      if (call.isEnded()) {
        close();
      }
    }
    return !closed && !pauseIfBusy(startNanos) && more;
  }

  private void close() {
    closed = true;
    try {
      file.close();
    } finally {
      whenClosed.run();
    }
  }

  /** Pauses to leave the processor to other calls, if there were any during the last step. */
  private boolean pauseIfBusy(long startNanos) {
    double received = context.metrics().network.clientReceivedBytes.get();
    boolean alone = received == receivedBytes;
    receivedBytes = received;
    long pauseNanos = alone ? 0 : throttle.worked(context.clock().nanoTime() - startNanos);
    if (pauseNanos == 0) {
      return false;
    }
    paused = true; // set before the event loop can call resume()
    if (call.loop().runLater(ifPresent(resumption), pauseNanos)) {
      return true;
    }
    paused = false;
    return false;
  }

  private static Runnable ifPresent(Supplier<Runnable> step) {
    return () -> Optional.ofNullable(step.get()).ifPresent(Runnable::run);
  }

  private void resume() {
    paused = false;
    proceed();
  }

  private boolean measure() {
    measured = !file.measure(RECORDS_PER_STEP);
    responses.measured(file.measuredBytes());
    if (measured) {
      LOG.info("sending database snapshot to client", "total-bytes", file.sizeBytes());
    }
    return true;
  }

  private boolean sendBlobs() {
    if (!call.isReady()) {
      return false;
    }
    responses.sendContent(buffer, buffered);
    buffered = file.read(buffer);
    sha256.update(buffer, 0, buffered);
    if (buffered == 0) {
      responses.sendChecksum(sha256.digest());
      LOG.info("sent database snapshot to client", "total-bytes", file.sizeBytes());
      double nanos = context.clock().nanoTime() - streamStartNanos;
      context.metrics().disk.backendSnapshotSeconds.observe(nanos / NANOS_PER_SECOND);
      call.end(Status.OK);
    }
    return call.isReady();
  }
}
