package dev.balsa.tools.bench.load;

import dev.balsa.tools.bench.wire.Connection;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import java.util.List;

/** A slot that sends several kinds of requests in rotation. */
final class CallsInTurn extends Call {
  private final List<SingleCall> kinds;
  private int turn;
  private SingleCall current;

  /**
   * Creates a slot.
   *
   * @param first index of the first kind, so that slots do not all send the same kind at once
   */
  CallsInTurn(List<SingleCall> kinds, int first) {
    this.kinds = kinds;
    turn = first;
  }

  @Override
  protected void sendRequest(Connection connection) {
    current = kinds.get(turn++ % kinds.size());
    connection.open(this, current.path());
    connection.send(this, current.request(), true);
  }

  @Override
  protected boolean answered(ByteBuf in, int offset, int length) {
    return current.answered(in, offset, length);
  }
}
