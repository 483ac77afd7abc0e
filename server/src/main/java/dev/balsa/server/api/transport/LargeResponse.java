package dev.balsa.server.api.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;

/**
 * A large response on its way to the client, of which each run writes a piece. Netty would write
 * all of it in one turn of the event loop if the client reads fast enough, and a few such responses
 * would delay the requests of all other connections by tens of milliseconds.
 */
final class LargeResponse implements Runnable {

  /** Small enough for a tenth of a millisecond, large enough for the turn to cost little. */
  static final int CHUNK_BYTES = 256 << 10;

  private final TurnQueue turns;
  private final ArrayDeque<ByteBuf> rest;
  private final Function<ByteBuf, Future<?>> write;
  private final Runnable end;

  /**
   * @param write writes a piece; the result completes when the socket has it, and fails if the
   *     client is gone
   * @param end writes what follows the message; also called if the client is gone
   */
  LargeResponse(
      TurnQueue turns, List<ByteBuf> message, Function<ByteBuf, Future<?>> write, Runnable end) {
    this.turns = turns;
    this.rest = new ArrayDeque<>(message);
    this.write = write;
    this.end = end;
  }

  static boolean isLarge(List<ByteBuf> message) {
    return message.size() > 1 || message.get(0).readableBytes() > CHUNK_BYTES;
  }

  @Override
  public void run() {
    ByteBuf next = rest.element();
    boolean fits = next.readableBytes() <= CHUNK_BYTES;
    Future<?> written = write.apply(fits ? rest.remove() : next.readRetainedSlice(CHUNK_BYTES));
    if (rest.isEmpty()) {
      end.run();
    } else {
      var unused = written.addListener(done -> written(done.isSuccess()));
    }
  }

  /** Waits for the next turn, but not before the client has made room. */
  private void written(boolean success) {
    if (success) {
      turns.add(this);
    } else {
      rest.forEach(ByteBuf::release);
      end.run();
    }
  }
}
