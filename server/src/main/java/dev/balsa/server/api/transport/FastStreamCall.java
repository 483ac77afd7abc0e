package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.SocketProgress;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.UnsentMessages;
import dev.balsa.server.api.wire.BatchSink;
import dev.balsa.server.api.wire.WireMessage;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufInputStream;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPInputStream;

/**
 * A streaming call. Messages that the handler has not requested stay here and count against the
 * client's flow-control window; while too many responses are unsent, the call is not ready.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
final class FastStreamCall<Q, A> extends FastCall<Q, A>
    implements BatchSink, UnsentMessages.Stream {

  /** The same threshold as in grpc-java: with more unsent bytes the handler should wait. */
  private static final int READY_BYTES = 32 << 10;

  private final UnsentMessages ofConnection;

  /** Renewals are small, and must not wait for the events of other streams. */
  private final boolean renewsLeases;

  /** Whether a message has been waiting since {@link #resetIfStalled}, and nothing has left. */
  private volatile boolean stalled;

  /** Received bytes that were not passed to the handler. */
  private ByteBuf waiting = Unpooled.EMPTY_BUFFER;

  /** Bytes that were not returned to the client's flow-control window yet. */
  private int withheld;

  /** The number of messages that the handler has requested. */
  private int demand;

  private boolean delivering;
  private boolean halfClosed;
  private boolean halfCloseSignalled;

  /** Whether the response headers were written. */
  private boolean started;

  /** Bytes of messages that were not sent yet. */
  private final AtomicInteger unsent = new AtomicInteger();

  /** Steps from other threads that the event loop has not run yet: later ones queue behind them. */
  private final AtomicInteger queued = new AtomicInteger();

  FastStreamCall(
      FastResponseWriter responses,
      Http2Stream stream,
      ServerMethodDefinition<Q, A> method,
      FastRequestHead request) {
    super(responses, stream, method, request);
    ofConnection = responses.attributes().get(UnsentMessages.ATTRIBUTE);
    renewsLeases = method.getMethodDescriptor().getFullMethodName().endsWith("/LeaseKeepAlive");
  }

  /** Calls the handler, before any message has arrived. */
  void open() {
    ofConnection.opened(this);
    try {
      start();
      if (!isDone()) {
        listener().onReady();
      }
    } catch (RuntimeException e) {
      abort(Status.fromThrowable(e));
    }
    limitTime();
  }

  /** Data has arrived; {@code last} if none follows. */
  void arrived(ByteBuf data, boolean last) throws Http2Exception {
    withheld += data.readableBytes();
    halfClosed |= last;
    if (waiting.isReadable()) {
      deliverFrom(waiting.discardSomeReadBytes().writeBytes(data));
    } else {
      deliverFrom(data);
      waiting = data.isReadable() ? Unpooled.buffer().writeBytes(data) : Unpooled.EMPTY_BUFFER;
    }
    consumeBytes();
  }

  private void deliverFrom(ByteBuf from) {
    if (delivering || listener() == null) {
      return;
    }
    delivering = true;
    try {
      while (!isDone() && demand > 0 && hasMessage(from)) {
        demand--;
        boolean compressed = from.readBoolean();
        ByteBuf message = from.readSlice(from.readInt());
        deliver(compressed ? inflate(message) : message);
      }
      if (halfClosed && !halfCloseSignalled && !isDone()) {
        endRequests(from);
      }
    } catch (RuntimeException e) {
      abort(Status.fromThrowable(e));
    } finally {
      delivering = false;
    }
    if (isDone()) {
      from.skipBytes(from.readableBytes());
    }
  }

  private boolean hasMessage(ByteBuf from) {
    if (from.readableBytes() < GrpcFastPath.PREFIX_BYTES) {
      return false;
    }
    long bytes = from.getUnsignedInt(from.readerIndex() + 1);
    if (from.getByte(from.readerIndex()) != 0 && !request().isGzip()) {
      throw Status.INTERNAL
          .withDescription("compressed message without grpc-encoding")
          .asRuntimeException();
    } else if (bytes > responses.maxRequestBytes()) {
      throw StatusMapper.tooLargeToReceive(bytes, responses.maxRequestBytes()).asRuntimeException();
    }
    return from.readableBytes() - GrpcFastPath.PREFIX_BYTES >= bytes;
  }

  private ByteBuf inflate(ByteBuf message) {
    int limit = (int) Math.min(Integer.MAX_VALUE - 1, responses.maxRequestBytes());
    try (InputStream in = new GZIPInputStream(new ByteBufInputStream(message))) {
      byte[] plain = in.readNBytes(limit + 1);
      if (plain.length > limit) {
        throw StatusMapper.tooLargeToReceive(plain.length, limit).asRuntimeException();
      }
      return Unpooled.wrappedBuffer(plain);
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("failed to decompress the message: " + e.getMessage())
          .asRuntimeException();
    }
  }

  private void endRequests(ByteBuf from) {
    if (!from.isReadable()) {
      halfCloseSignalled = true;
      listener().onHalfClose();
    } else if (demand > 0) {
      throw Status.INTERNAL
          .withDescription("request stream ended in the middle of a message")
          .asRuntimeException();
    }
  }

  /**
   * Returns bytes to the client's flow-control window, except for messages that were not requested.
   */
  private void consumeBytes() throws Http2Exception {
    int kept = demand > 0 ? 0 : waiting.readableBytes();
    if (withheld > kept) {
      responses.consumeBytes(stream, withheld - kept);
      withheld = kept;
    }
  }

  @Override
  public void request(int messages) {
    inOrder(
        List.of(),
        () -> {
          demand += messages;
          deliverFrom(waiting);
          consumeBytes();
        });
  }

  @Override
  public boolean isReady() {
    int bytes = unsent.get();
    return !isDone()
        && bytes < READY_BYTES
        && ((renewsLeases && bytes == 0) || ofConnection.hasRoom(this));
  }

  @Override
  public void resume() {
    if (!isDone()) {
      listener().onReady();
    }
  }

  @Override
  public void resetIfStalled() {
    if (stalled
        && unsent.get() > 0
        && !SocketProgress.of(responses.attributes()).isDraining(UnsentMessages.STALL_NANOS)) {
      reset();
    }
    stalled = unsent.get() > 0;
  }

  @Override
  public void sendHeaders(Metadata headers) {
    super.sendHeaders(headers);
    inOrder(
        List.of(),
        () -> {
          started = true;
          responses.begin(stream);
        });
  }

  @Override
  public void sendMessage(A message) {
    send(pack(getMethodDescriptor().streamResponse(message), true));
  }

  @Override
  public void sendBatch(InputStream messages) {
    send(pack(messages, false));
  }

  @Override
  public void sendPiece(WireMessage piece, long offset, long size, Runnable sent) {
    List<ByteBuf> chunks = pieces().pack(piece, offset, size);
    int bytes = PieceWriter.sizeOf(chunks);
    unsent.addAndGet(bytes);
    ofConnection.add(bytes);
    Runnable left =
        () -> {
          left(bytes);
          sent.run();
        };
    inOrder(chunks, () -> write(chunks, left));
  }

  private void send(List<ByteBuf> chunks) {
    int bytes = PieceWriter.sizeOf(chunks);
    unsent.addAndGet(bytes);
    ofConnection.add(bytes);
    inOrder(chunks, () -> write(chunks, () -> left(bytes)));
  }

  private void write(List<ByteBuf> chunks, Runnable left) {
    pieces().write(chunks, true, this::progressed, left);
  }

  @Override
  void progressed() {
    super.progressed();
    stalled = false;
  }

  private void left(int bytes) {
    if (stalled) {
      stalled = false;
    }
    ofConnection.add(-bytes);
    int before = unsent.getAndAdd(-bytes);
    if ((before >= READY_BYTES && before - bytes < READY_BYTES)
        || (renewsLeases && before == bytes)) {
      resume();
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (end()) {
      inOrder(List.of(), () -> responses.end(this, started, status, trailers));
    }
  }

  @Override
  void refuse(Status status) {
    close(status, new Metadata());
  }

  @Override
  void streamClosed() {
    ofConnection.closed(this);
    super.streamClosed();
    waiting = Unpooled.EMPTY_BUFFER;
  }

  /** A step on the connection's event loop. */
  @FunctionalInterface
  private interface Step {
    void run() throws Http2Exception;
  }

  /**
   * Runs a step on the event loop: at once, or after those that are queued.
   *
   * @param chunks the buffers that it writes; released if the connection is closed
   */
  private void inOrder(List<ByteBuf> chunks, Step step) {
    if (responses.isLoop() && queued.get() == 0) {
      run(step);
      return;
    }
    queued.incrementAndGet();
    responses.execute(
        chunks,
        () -> {
          queued.decrementAndGet();
          run(step);
        });
  }

  private void run(Step step) {
    try {
      step.run();
    } catch (Http2Exception e) {
      responses.failed(e);
    }
  }
}
