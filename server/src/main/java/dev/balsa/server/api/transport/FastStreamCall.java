package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.wire.BatchSink;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A streaming call. Messages that the handler has not requested stay here and count against the
 * client's flow-control window; while too many responses are unsent, the call is not ready.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
final class FastStreamCall<Q, A> extends FastCall<Q, A> implements BatchSink {

  /** The same threshold as in grpc-java: with more unsent bytes the handler should wait. */
  private static final int READY_BYTES = 32 << 10;

  /** Received bytes that were not passed to the handler. */
  private ByteBuf waiting = Unpooled.EMPTY_BUFFER;

  /** Bytes that were not returned to the client's flow-control window yet. */
  private int withheld;

  /** The number of messages that the handler has requested. */
  private int asked;

  private boolean delivering;
  private boolean clientDone;
  private boolean clientDoneTold;

  /** Whether the response headers were written. */
  private boolean begun;

  /** Bytes of messages that were not sent yet. */
  private final AtomicInteger unsent = new AtomicInteger();

  /** Steps from other threads that the event loop has not run yet: later ones queue behind them. */
  private final AtomicInteger queued = new AtomicInteger();

  FastStreamCall(
      FastResponseWriter answers,
      Http2Stream stream,
      ServerMethodDefinition<Q, A> method,
      FastRequestHead request) {
    super(answers, stream, method, request);
  }

  /** Calls the handler, before any message has arrived. */
  void open() {
    try {
      start();
      if (!isOver()) {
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
    clientDone |= last;
    if (waiting.isReadable()) {
      handOver(waiting.discardSomeReadBytes().writeBytes(data));
    } else {
      handOver(data);
      waiting = data.isReadable() ? Unpooled.buffer().writeBytes(data) : Unpooled.EMPTY_BUFFER;
    }
    giveBack();
  }

  private void handOver(ByteBuf from) {
    if (delivering || listener() == null) {
      return;
    }
    delivering = true;
    try {
      while (!isOver() && asked > 0 && hasMessage(from)) {
        asked--;
        from.skipBytes(1);
        deliver(from.readSlice(from.readInt()));
      }
      if (clientDone && !clientDoneTold && !isOver()) {
        endRequests(from);
      }
    } catch (RuntimeException e) {
      abort(Status.fromThrowable(e));
    } finally {
      delivering = false;
    }
    if (isOver()) {
      from.skipBytes(from.readableBytes());
    }
  }

  private boolean hasMessage(ByteBuf from) {
    if (from.readableBytes() < GrpcFastPath.PREFIX_BYTES) {
      return false;
    }
    long bytes = from.getUnsignedInt(from.readerIndex() + 1);
    if (from.getByte(from.readerIndex()) != 0) {
      throw Status.INTERNAL.withDescription("compressed, and no word of how").asRuntimeException();
    } else if (bytes > answers.maxRequestBytes()) {
      throw StatusMapper.tooLargeToReceive(bytes, answers.maxRequestBytes()).asRuntimeException();
    }
    return from.readableBytes() - GrpcFastPath.PREFIX_BYTES >= bytes;
  }

  private void endRequests(ByteBuf from) {
    if (!from.isReadable()) {
      clientDoneTold = true;
      listener().onHalfClose();
    } else if (asked > 0) {
      throw Status.INTERNAL.withDescription("the requests end within one").asRuntimeException();
    }
  }

  /**
   * Returns bytes to the client's flow-control window, except for messages that were not requested.
   */
  private void giveBack() throws Http2Exception {
    int kept = asked > 0 ? 0 : waiting.readableBytes();
    if (withheld > kept) {
      answers.giveBack(stream, withheld - kept);
      withheld = kept;
    }
  }

  @Override
  public void request(int messages) {
    inOrder(
        List.of(),
        () -> {
          asked += messages;
          handOver(waiting);
          giveBack();
        });
  }

  @Override
  public boolean isReady() {
    return !isOver() && unsent.get() < READY_BYTES;
  }

  @Override
  public void sendHeaders(Metadata headers) {
    super.sendHeaders(headers);
    inOrder(
        List.of(),
        () -> {
          begun = true;
          answers.begin(stream);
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

  private void send(List<ByteBuf> pieces) {
    int bytes = sizeOf(pieces);
    unsent.addAndGet(bytes);
    inOrder(pieces, () -> answers.write(stream, pieces, () -> left(bytes)));
  }

  /** A loop, because a stream pipeline is a measurable part of a lease renewal or an event. */
  private static int sizeOf(List<ByteBuf> pieces) {
    int bytes = 0;
    for (ByteBuf piece : pieces) {
      bytes += piece.readableBytes();
    }
    return bytes;
  }

  private void left(int bytes) {
    int before = unsent.getAndAdd(-bytes);
    if (before >= READY_BYTES && before - bytes < READY_BYTES && !isOver()) {
      listener().onReady();
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (end()) {
      inOrder(List.of(), () -> answers.end(this, begun, status, trailers));
    }
  }

  @Override
  void refuse(Status why) {
    close(why, new Metadata());
  }

  @Override
  void streamClosed() {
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
   * @param pieces the buffers that it writes; released if the connection is closed
   */
  private void inOrder(List<ByteBuf> pieces, Step step) {
    if (answers.isLoop() && queued.get() == 0) {
      run(step);
      return;
    }
    queued.incrementAndGet();
    answers.execute(
        pieces,
        () -> {
          queued.decrementAndGet();
          run(step);
        });
  }

  private void run(Step step) {
    try {
      step.run();
    } catch (Http2Exception e) {
      answers.failed(e);
    }
  }
}
