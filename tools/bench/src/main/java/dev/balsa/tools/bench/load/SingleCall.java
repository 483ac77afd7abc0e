package dev.balsa.tools.bench.load;

import com.google.protobuf.CodedOutputStream;
import dev.balsa.tools.bench.wire.Connection;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;

/** A call with one request and one answer. */
abstract class SingleCall extends Call {
  private final String path;
  private final int minResponseBytes;

  /**
   * Creates a call.
   *
   * @param path service and method
   * @param minResponseBytes minimum size of a valid answer
   */
  SingleCall(String path, int minResponseBytes) {
    this.path = path;
    this.minResponseBytes = minResponseBytes;
  }

  /** The size of a field's number and length, which precede this value. */
  static int headerBytes(byte[] value) {
    return CodedOutputStream.computeByteArraySize(1, value) - value.length;
  }

  String path() {
    return path;
  }

  /** The bytes of the next request; copied before the next call of this method. */
  abstract byte[] request();

  @Override
  protected void sendRequest(Connection connection) {
    connection.open(this, path);
    connection.send(this, request(), true);
  }

  @Override
  protected boolean answered(ByteBuf in, int offset, int length) {
    return length >= minResponseBytes;
  }
}
