package dev.balsa.server.api.wire;

import com.google.protobuf.Message;
import dev.balsa.server.state.apply.VarintNormalizer;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Supplier;

/**
 * The marshallers between gRPC and the services: requests stay the bytes they arrived as, responses
 * write themselves.
 */
public final class MessageMarshallers {

  /** Bytes that every protobuf parser rejects. */
  private static final byte[] UNREADABLE = {0};

  private static final Marshaller<byte[]> REQUEST = new Incoming(null);

  private static final Marshaller<WireMessage> RESPONSE =
      new Marshaller<>() {
        @Override
        public InputStream stream(WireMessage value) {
          return new ResponseStream(value);
        }

        @Override
        public WireMessage parse(InputStream stream) {
          throw new IllegalStateException("the server does not parse responses");
        }
      };

  private MessageMarshallers() {}

  /**
   * Marshals requests, and normalizes their varints so that every parser reads the same numbers.
   *
   * @param method the method of the requests; null if unknown
   */
  private record Incoming(String method) implements Marshaller<byte[]>, Supplier<Message> {
    @Override
    public Message get() {
      return MethodCatalog.request(method);
    }

    @Override
    public InputStream stream(byte[] value) {
      return new java.io.ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      byte[] bytes;
      try {
        bytes = bytesOf(stream);
      } catch (IOException e) {
        throw Status.INTERNAL
            .withDescription("unreadable request")
            .withCause(e)
            .asRuntimeException();
      }
      try {
        return method == null ? bytes : VarintNormalizer.ofRequest(bytes, this);
      } catch (IOException e) {
        return UNREADABLE; // the method's handler refuses it
      }
    }
  }

  /**
   * The rest of a stream. {@link InputStream#readAllBytes} starts with a buffer of 16 KiB, a
   * hundred times the size of a small put; gRPC knows the length of a message unless it is
   * compressed.
   */
  static byte[] bytesOf(InputStream stream) throws IOException {
    if (!(stream instanceof KnownLength)) {
      return stream.readAllBytes();
    }
    byte[] bytes = new byte[stream.available()];
    int count = stream.readNBytes(bytes, 0, bytes.length);
    if (count < bytes.length) {
      throw new EOFException(count + " of " + bytes.length + " bytes");
    }
    return bytes;
  }

  public static Marshaller<byte[]> request() {
    return REQUEST;
  }

  public static Marshaller<WireMessage> response() {
    return RESPONSE;
  }

  /** Describes a method by its full name, {@code service/method}. */
  public static MethodDescriptor<byte[], WireMessage> raw(
      MethodDescriptor.MethodType type, String name) {
    return MethodDescriptor.newBuilder(new Incoming(name), RESPONSE)
        .setType(type)
        .setFullMethodName(name)
        .build();
  }

  /**
   * A response on its way into the transport, which drains it in one go; an in-process transport
   * reads it instead.
   */
  public static final class ResponseStream extends InputStream implements Drainable, KnownLength {

    private final WireMessage message;
    private final int size;

    /** Created by the first read; null while draining is still possible. */
    private InputStream content;

    private int at;

    public ResponseStream(WireMessage message) {
      this.message = message;
      this.size = Math.toIntExact(message.size());
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      if (content != null) {
        throw new IllegalStateException("already being read");
      }
      message.drainTo(target);
      at = size;
      return size;
    }

    @Override
    public int available() {
      return size - at;
    }

    @Override
    public int read() throws IOException {
      if (at == size) {
        return -1;
      }
      at++;
      return content().read();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      int count = Math.min(length, size - at);
      if (count == 0) {
        return -1;
      }
      count = content().readNBytes(into, offset, count);
      at += count;
      return count;
    }

    private InputStream content() {
      if (content == null) {
        content = message.open();
      }
      return content;
    }
  }
}
