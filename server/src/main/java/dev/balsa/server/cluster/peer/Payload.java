package dev.balsa.server.cluster.peer;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The bytes of a gRPC message. They are copied in one piece in both directions: gRPC and protobuf
 * would otherwise allocate a buffer of several kilobytes for each message, however small it is.
 */
final class Payload extends ByteArrayInputStream implements Drainable, KnownLength {

  Payload(byte[] bytes) {
    super(bytes);
  }

  @Override
  public int drainTo(OutputStream target) throws IOException {
    return (int) transferTo(target);
  }

  /** Reads an incoming message. */
  static byte[] read(InputStream stream) throws IOException {
    if (!(stream instanceof KnownLength)) { // it is compressed
      return stream.readAllBytes();
    }
    byte[] bytes = new byte[stream.available()];
    stream.readNBytes(bytes, 0, bytes.length);
    return bytes;
  }
}
