package dev.balsa.server.api.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import io.grpc.netty.shaded.io.netty.util.concurrent.ImmediateEventExecutor;
import io.grpc.netty.shaded.io.netty.util.concurrent.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Large responses leave the event loop to other connections after each piece. */
class LargeResponseTest {

  private static final int PIECE = LargeResponse.CHUNK_BYTES;

  private final ArrayDeque<Runnable> nextTurn = new ArrayDeque<>();
  private final TurnQueue turns = new TurnQueue(nextTurn::add);
  private final List<String> written = new ArrayList<>();
  private final ArrayDeque<Promise<Void>> unsent = new ArrayDeque<>();

  private ByteBuf respond(String name, int bytes) {
    ByteBuf message = Unpooled.buffer(bytes, bytes).writerIndex(bytes);
    turns.add(
        new LargeResponse(
            turns, List.of(message), chunk -> write(name, chunk), () -> written.add(name + "end")));
    return message;
  }

  private Future<?> write(String name, ByteBuf chunk) {
    written.add(name + chunk.readableBytes() / PIECE);
    chunk.release();
    unsent.add(ImmediateEventExecutor.INSTANCE.newPromise());
    return unsent.getLast();
  }

  /** Runs one turn of the event loop, and returns what it wrote. */
  private List<String> turn() {
    written.clear();
    List<Runnable> tasks = List.copyOf(nextTurn);
    nextTurn.clear();
    tasks.forEach(Runnable::run);
    return List.copyOf(written);
  }

  @Test
  void eachTurnWritesOneChunkOfOneResponse() {
    ByteBuf first = respond("a", 2 * PIECE);
    respond("b", 2 * PIECE);
    assertEquals(List.of("a1"), turn());
    assertTrue(unsent.remove().trySuccess(null));
    assertEquals(List.of("b1"), turn());
    assertEquals(List.of("a1", "aend"), turn());
    assertEquals(0, first.refCnt());
    assertEquals(List.of(), turn(), "the client has not made room for more of b");
    assertTrue(unsent.remove().trySuccess(null));
    assertEquals(List.of("b1", "bend"), turn());
  }

  @Test
  void releasesCancelledResponses() {
    ByteBuf message = respond("a", 3 * PIECE);
    assertEquals(List.of("a1"), turn());
    assertTrue(unsent.remove().tryFailure(new IllegalStateException("gone")));
    assertEquals(0, message.refCnt());
    assertEquals(List.of("a1", "aend"), written);
  }

  @Test
  void aClosedConnectionNeedsNoMoreTurns() {
    ByteBuf message = respond("a", 2 * PIECE);
    turns.close();
    assertTrue(unsent.remove().tryFailure(new IllegalStateException("closed")));
    assertEquals(0, message.refCnt());
    assertEquals(List.of(), turn().stream().filter(each -> !each.equals("aend")).toList());
  }
}
