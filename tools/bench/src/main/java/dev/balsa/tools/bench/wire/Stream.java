package dev.balsa.tools.bench.wire;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;

/** A gRPC call, unary or streaming. The object can be reused after the call has closed. */
public abstract class Stream {
  int id;
  long sendWindowBytes;
  int receivedBytes;
  ByteBuf partial;

  protected Stream() {}

  /**
   * Receives a complete message.
   *
   * @param in contains its bytes until this returns; its indexes must not be changed
   */
  protected abstract void onMessage(ByteBuf in, int offset, int length);

  /** The call has ended; no more messages follow. */
  protected abstract void onClose(Status status);

  void releasePartial() {
    if (partial != null) {
      partial.release();
      partial = null;
    }
  }
}
