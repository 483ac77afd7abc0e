package dev.balsa.server.api.calls;

import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.api.calls.PiecewiseResponses.Reservation;
import dev.balsa.server.api.top.UsageMeter;
import dev.balsa.server.api.wire.PieceSink;
import dev.balsa.server.api.wire.PiecewiseMessage;
import dev.balsa.server.api.wire.Slices;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * Sends one {@link PiecewiseMessage}: measures it, and then reads a piece whenever the client has
 * taken the one before the last. Each step is a background task, so no thread waits for a client.
 *
 * <p>A transport that cannot send pieces, as within this JVM, gets the whole message if the heap
 * has room for it. It waits while that room is promised to other messages.
 */
final class PiecewiseSender implements PiecewiseResponses.Holder {

  private static final Log LOG = Log.of(PiecewiseSender.class);

  /** The next piece is read while the transport holds fewer bytes than this. */
  private static final int MAX_UNSENT_BYTES = 3 * PiecewiseMessage.PIECE_BYTES / 2;

  /** The objects of one key in a parsed response. */
  static final int ENTRY_BYTES = 200;

  /** The call that the message belongs to. Exactly one of its last three methods ends the work. */
  interface Target {
    /** The message is measured and will be sent; false if the call has ended. */
    boolean begin(long size);

    /** The transport has another piece, so the message may need less memory. */
    default void advanced() {}

    /** Sends the message in one piece. */
    void sendWhole(WireMessage message);

    /** The transport has the last piece, or the call has ended. */
    void finish();

    void fail(Status status);
  }

  private final PiecewiseResponses shared;
  private final ServerCall<?, ?> call;
  private final RequestSource source;
  private final UnreadResponseLimit unread;
  private final PieceSink sink;
  private final PiecewiseMessage message;
  private final Target target;
  private final LongReads.Read step = new LongReads.Read(this::step, this::noThread);

  // For the running step.
  private final Slices gathered = new Slices();
  private long size = PiecewiseMessage.UNMEASURED;
  private long offset;
  private long reservedBytes;

  // Guarded by this.
  private long unsentBytes;

  /** Whether no step runs or is queued, because the client has to read first. */
  private boolean waiting;

  private final StallDetector stall;

  /** Tells the transport that the message is over. */
  private Runnable whenOver = () -> {};

  /**
   * @param sink null if the transport cannot send pieces
   */
  PiecewiseSender(
      PiecewiseResponses shared,
      ServerCall<?, ?> call,
      PieceSink sink,
      PiecewiseMessage message,
      Target target) {
    this.shared = shared;
    this.call = call;
    this.stall = new StallDetector(call);
    this.source = ReplyLoop.sourceOf(call.getAttributes());
    this.unread = call.getAttributes().get(UnreadResponseLimit.ATTRIBUTE);
    this.sink = sink;
    this.message = message;
    this.target = target;
  }

  void start() {
    if (sink != null) {
      whenOver = sink.expect(message);
    }
    shared.add(this);
    shared.run(source, step);
  }

  private void step() {
    Runnable ending = () -> target.fail(Status.INTERNAL.withDescription("the server failed"));
    try {
      ending = advance();
    } catch (RuntimeException e) {
      Status status = StatusMapper.ofResponse(e);
      ending = () -> target.fail(status);
    } finally {
      if (ending != null) {
        end(ending);
      }
    }
    if (ending == null && sink == null && size > 0 && reservedBytes == 0) {
      shared.afterRelease(() -> shared.run(source, step));
    } else if (ending == null && hasRoom()) {
      shared.run(source, step);
    }
  }

  /** Returns what ends the work; null if there is more to do. */
  private Runnable advance() {
    if (call.isCancelled()) {
      return target::finish;
    } else if (size == PiecewiseMessage.UNMEASURED) {
      return measure();
    } else if (sink == null && reservedBytes == 0) {
      return begin();
    }
    WireMessage piece = message.next();
    long length = piece.size();
    if (length == 0 || length > size - offset) {
      throw new IllegalStateException("a response differs from its measured size " + size);
    }
    if (sink == null) {
      gathered.add(piece.toByteArray());
    } else {
      synchronized (this) {
        unsentBytes += length;
      }
      sink.sendPiece(piece, offset, size, () -> sent(length));
      target.advanced();
    }
    offset += length;
    if (offset < size) {
      return null;
    }
    return sink == null ? () -> target.sendWhole(gathered) : target::finish;
  }

  private Runnable measure() {
    long heap = shared.plan().heapBytes();
    size = message.measure(Math.min(Integer.MAX_VALUE, sink == null ? heap / 2 : Long.MAX_VALUE));
    if (size == PiecewiseMessage.UNMEASURED) {
      return null;
    } else if (size == 0) {
      return target::finish;
    } else if (size > Integer.MAX_VALUE) {
      return () -> target.fail(StatusMapper.tooLargeToSend(size));
    }
    return begin();
  }

  private Runnable begin() {
    if (sink == null) {
      // The bytes, their parsed copy, and some room for everything else.
      long needed = size * 5 / 2 + message.entries() * ENTRY_BYTES;
      Reservation room = shared.reserve(needed);
      if (room == Reservation.BUSY) {
        return null;
      } else if (room == Reservation.TOO_LARGE) {
        return () -> target.fail(StatusMapper.tooLargeForHeap(size));
      }
      reservedBytes = needed;
    }
    return target.begin(size) ? null : target::finish;
  }

  private synchronized boolean hasRoom() {
    waiting = unsentBytes >= MAX_UNSENT_BYTES;
    stall.restart(shared.now());
    return !waiting;
  }

  private void sent(long bytes) {
    if (unread != null) {
      unread.progressed();
    }
    boolean resumes;
    synchronized (this) {
      unsentBytes -= bytes;
      resumes = waiting && hasRoom();
    }
    if (resumes) {
      shared.run(source, step);
    }
  }

  @Override
  public void checkStall(long nowNanos) {
    synchronized (this) {
      if (!waiting || !stall.hasStalled(nowNanos)) {
        return;
      }
      waiting = false; // so no step follows
    }
    logStall(call, size);
    sink.reset();
    end(() -> target.fail(StatusMapper.STALLED));
  }

  static void logStall(ServerCall<?, ?> call, long responseBytes) {
    LOG.warn(
        "gave up a response that its client has stopped reading",
        "remote",
        UsageMeter.textOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
        "response-bytes",
        responseBytes);
  }

  private void noThread() {
    end(() -> target.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS.status()));
  }

  private void end(Runnable ending) {
    shared.remove(this);
    try {
      whenOver.run();
      message.close();
      ending.run();
    } finally {
      shared.release(reservedBytes);
    }
  }
}
