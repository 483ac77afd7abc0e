package dev.balsa.server.api.calls;

import dev.balsa.mvcc.ResultReader;
import dev.balsa.server.api.wire.KvResponses;
import dev.balsa.server.api.wire.PieceSink;
import dev.balsa.server.api.wire.PiecewiseMessage;
import dev.balsa.server.api.wire.Response;
import dev.balsa.server.api.wire.ResponseHeaderBytes;
import dev.balsa.server.api.wire.WireMessage;
import io.grpc.Status;
import java.util.function.LongFunction;

/**
 * Answers a unary call with a response that is read from the store: at once if it is small, and
 * otherwise in pieces. A response that has no room behind the client's unread ones is discarded, so
 * that it takes no memory, and is read again when there is room.
 */
final class StoreResponder {

  /** The reads of a write stay on the connection's event loop up to this many keys. */
  private static final int SHORT_KEYS = 256;

  private final PiecewiseResponses shared;
  private final UnaryCall call;
  private final LongFunction<Response> read;
  private final long wholeBytes;

  /** Null until the response of a write has to wait. */
  private Timeout timeout;

  /**
   * @param read makes the response, in one piece up to about the given size; returns null if it has
   *     failed the call
   */
  StoreResponder(PiecewiseResponses shared, UnaryCall call, LongFunction<Response> read) {
    this.shared = shared;
    this.call = call;
    this.read = read;
    long room = shared.wholeBytes();
    if (call.transport() instanceof PieceSink sink && sink.prefersPieces()) {
      room = 0;
    } else if (call.unread() != null) {
      room = Math.min(room, call.unread().roomOfAll());
    }
    this.wholeBytes = Math.max(PiecewiseMessage.PIECE_BYTES, room);
  }

  /** Answers a write that asks for ranges or previous versions. */
  static void answerWrite(
      PiecewiseResponses shared, UnaryCall call, ResponseHeaderBytes header, ResultReader reader) {
    StoreResponder responder =
        new StoreResponder(
            shared,
            call,
            bytes -> KvResponses.read(header, reader, bytes, shared.plan().readBufferBytes()));
    if (reader.visitsAtMost(SHORT_KEYS)) {
      responder.answer();
    } else {
      responder.inBackground(0);
    }
  }

  void answer() {
    answer(0);
  }

  /**
   * @param reservedBytes the room that the call has been given
   */
  private void answer(long reservedBytes) {
    if (call.isEnded()) {
      return;
    }
    try {
      Response response = read.apply(wholeBytes);
      if (response != null) {
        admit(response, reservedBytes);
      }
    } catch (RuntimeException e) {
      call.fail(StatusMapper.ofResponse(e));
    }
  }

  private void admit(Response response, long reservedBytes) {
    if (response instanceof PiecewiseMessage message && !isRoomPlentiful(message.memoryBytes())) {
      message.dropReadAhead();
    }
    long bytes = response.memoryBytes();
    // A response that grows all the time must not wait for ever.
    if (bytes > 2 * reservedBytes && !call.takeRoom(bytes)) {
      if (response instanceof PiecewiseMessage unsent) {
        unsent.close();
      }
      limitWait();
      call.await(bytes, () -> inBackground(bytes));
      return;
    }
    switch (response) {
      case PiecewiseMessage message -> {
        PieceSink sink = call.transport() instanceof PieceSink pieces ? pieces : null;
        new PiecewiseSender(shared, call.transport(), sink, message, new Pieces(message)).start();
      }
      case WireMessage message -> call.deliver(message);
    }
  }

  /** A large response may take long, and must not make others wait just to save itself a read. */
  private boolean isRoomPlentiful(long bytes) {
    return call.unread() != null && bytes <= call.unread().roomOfAll() / 4;
  }

  private void inBackground(long reservedBytes) {
    shared.run(call.source(), LongReads.Read.of(call, () -> work(reservedBytes)));
  }

  /** Answers on a background thread, whose time counts for the call. */
  void work(long reservedBytes) {
    long since = call.startWork();
    try {
      answer(reservedBytes);
    } finally {
      call.stopWork(since);
    }
  }

  /** A write keeps its revision while it waits; a read starts over. */
  private void limitWait() {
    if (call.isExecuted() && timeout == null) {
      timeout = new Timeout();
      shared.add(timeout);
    }
  }

  private final class Timeout implements PiecewiseResponses.Holder {
    private final StallDetector stall =
        new StallDetector(
            call.unread()::progress, SocketProgress.of(call.transport().getAttributes()));

    Timeout() {
      stall.restart(shared.now());
    }

    @Override
    public void checkStall(long nowNanos) {
      if (call.isEnded()) {
        shared.remove(this);
      } else if (stall.hasStalled(nowNanos)) {
        call.fail(StatusMapper.STALLED);
      }
    }
  }

  private final class Pieces implements PiecewiseSender.Target {
    private final PiecewiseMessage message;
    private boolean begun;

    Pieces(PiecewiseMessage message) {
      this.message = message;
    }

    @Override
    public boolean begin(long size) {
      begun = call.begin(message, size);
      return begun;
    }

    /** Other lists of the connection wait while this one holds much room. */
    @Override
    public void advanced() {
      call.shrinkRoom(message.memoryBytes());
    }

    @Override
    public void sendWhole(WireMessage whole) {
      call.send(whole);
    }

    @Override
    public void finish() {
      if (begun) {
        call.close(Status.OK);
      }
    }

    @Override
    public void fail(Status status) {
      if (begun) {
        call.close(call.failure(status));
        if (status.equals(StatusMapper.STALLED)) {
          call.completed(); // grpc-java does not notice that its stream was reset
        }
      } else {
        call.fail(status);
      }
    }
  }
}
