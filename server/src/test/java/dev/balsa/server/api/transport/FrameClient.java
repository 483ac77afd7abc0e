package dev.balsa.server.api.transport;

import com.google.protobuf.MessageLite;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sends and reads single HTTP/2 frames; reads and updates windows only when a test asks for it. */
final class FrameClient implements AutoCloseable {

  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RESET = 3;
  static final int PING = 6;
  static final int GO_AWAY = 7;
  static final int WINDOW_UPDATE = 8;
  static final int CONTINUATION = 9;
  static final int END_STREAM = 1;
  static final int END_HEADERS = 4;

  private static final int SETTINGS = 4;
  private static final int HEADER_TABLE = 1;
  private static final int INITIAL_WINDOW = 4;

  record Frame(int type, int flags, int stream, byte[] payload) {
    boolean endsStream() {
      return (flags & END_STREAM) != 0;
    }
  }

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;

  /** The trailers of streams that have ended but were not asked for yet. */
  private final Map<Integer, Http2Headers> ends = new HashMap<>();

  private final DefaultHttp2HeadersDecoder headers = new DefaultHttp2HeadersDecoder();

  FrameClient(ServerFixture server, int windowBytes) throws IOException {
    this(server.address(), windowBytes);
  }

  FrameClient(InetSocketAddress server, int windowBytes) throws IOException {
    socket = new Socket(server.getAddress(), server.getPort());
    socket.setSoTimeout(30_000);
    in = new DataInputStream(socket.getInputStream());
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    set(INITIAL_WINDOW, windowBytes);
  }

  private void set(int name, int value) throws IOException {
    ByteArrayOutputStream settings = new ByteArrayOutputStream();
    new DataOutputStream(settings).writeShort(name);
    new DataOutputStream(settings).writeInt(value);
    send(SETTINGS, 0, 0, settings.toByteArray());
  }

  /** Announces the size of the table that HPACK may use for the server's headers. */
  void limitHeaderTable(int bytes) throws IOException, Http2Exception {
    set(HEADER_TABLE, bytes);
    headers.configuration().maxHeaderTableSize(bytes);
  }

  void send(int type, int flags, int stream, byte[] payload) throws IOException {
    out.writeByte(payload.length >> 16);
    out.writeShort(payload.length);
    out.writeByte(type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.write(payload);
    out.flush();
  }

  /** Sends the headers of a request; others are names and values in turn. */
  void head(int stream, String path, String... others) throws IOException {
    List<String> fields =
        new ArrayList<>(
            List.of(":method", "POST", ":scheme", "http", ":path", path, ":authority", "x"));
    fields.addAll(List.of(others));
    headers(stream, 0, fields.toArray(String[]::new));
  }

  /** Sends exactly these headers: names and values in turn. */
  void headers(int stream, int flags, String... fields) throws IOException {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (int i = 0; i < fields.length; i += 2) {
      literal(block, fields[i], fields[i + 1]);
    }
    send(HEADERS, END_HEADERS | flags, stream, block.toByteArray());
  }

  /** RFC 7541, section 6.2.2: a literal name and value, shorter than 127 bytes each. */
  private static void literal(ByteArrayOutputStream to, String name, String value) {
    to.write(0);
    to.write(name.length());
    to.writeBytes(name.getBytes(StandardCharsets.US_ASCII));
    to.write(value.length());
    to.writeBytes(value.getBytes(StandardCharsets.US_ASCII));
  }

  /** Sends a gRPC message in one frame. */
  void message(int stream, int flags, MessageLite message) throws IOException {
    byte[] body = message.toByteArray();
    send(
        DATA,
        flags,
        stream,
        ByteBuffer.allocate(5 + body.length).put((byte) 0).putInt(body.length).put(body).array());
  }

  /** Waits until the server has handled what was sent so far, and drops what it sends meanwhile. */
  void ping() throws IOException {
    send(PING, 0, 0, new byte[Long.BYTES]);
    for (Frame frame = read(); frame.type() != PING || frame.flags() == 0; frame = read()) {
      if (frame.type() == RESET || frame.type() == GO_AWAY) {
        throw new IOException("instead of a pong came " + frame);
      }
    }
  }

  /** Sends zeros as far as the stream's window allows; returns the error code of its reset. */
  long uploadUntilReset(int stream, int maxBytes) throws IOException {
    int window = 60_000;
    int sent = 0;
    while (true) {
      for (; window >= 10_000 && sent < maxBytes; window -= 10_000, sent += 10_000) {
        send(DATA, 0, stream, new byte[10_000]);
      }
      Frame frame = read();
      if (frame.stream() == stream && frame.type() == RESET) {
        return ByteBuffer.wrap(frame.payload()).getInt();
      } else if (frame.stream() == stream && frame.type() == WINDOW_UPDATE) {
        window += ByteBuffer.wrap(frame.payload()).getInt();
      }
    }
  }

  void grant(int stream, int bytes) throws IOException {
    byte[] more = {(byte) (bytes >> 24), (byte) (bytes >> 16), (byte) (bytes >> 8), (byte) bytes};
    send(WINDOW_UPDATE, 0, stream, more);
  }

  Frame read() throws IOException {
    int length = (in.readUnsignedByte() << 16) | in.readUnsignedShort();
    int type = in.readUnsignedByte();
    int flags = in.readUnsignedByte();
    int stream = in.readInt();
    return new Frame(type, flags, stream, in.readNBytes(length));
  }

  /** Decodes a HEADERS frame; each one has to be decoded exactly once, in order. */
  Http2Headers decode(Frame frame) throws Http2Exception {
    return headers.decodeHeaders(frame.stream(), Unpooled.wrappedBuffer(frame.payload()));
  }

  /** Reads until this many bytes of a stream's data have arrived. */
  void receive(int stream, int bytes) throws IOException, Http2Exception {
    for (int rest = bytes; rest > 0; ) {
      Frame frame = read();
      if (frame.type() == HEADERS) {
        decode(frame);
      } else if (frame.type() == DATA && frame.stream() == stream) {
        rest -= frame.payload().length;
      } else if (frame.type() == RESET && frame.stream() == stream) {
        throw new IOException("the stream was reset");
      }
    }
  }

  /** Reads up to the end of a stream; returns its last headers. */
  Http2Headers endOf(int stream) throws IOException, Http2Exception {
    while (!ends.containsKey(stream)) {
      Frame frame = read();
      if (frame.type() == HEADERS) { // all have to be decoded, because HPACK refers to earlier ones
        Http2Headers read = decode(frame);
        if (frame.endsStream()) {
          ends.put(frame.stream(), read);
        }
      } else if (frame.type() == RESET || frame.type() == GO_AWAY) {
        throw new IOException("instead of an end came " + frame);
      }
    }
    return ends.remove(stream);
  }

  /** Reads a stream to its end, and returns all bytes to the flow-control window. */
  byte[] bodyOf(int stream) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    while (true) {
      Frame frame = read();
      if (frame.stream() != stream) {
        continue;
      }
      if (frame.type() == DATA) {
        body.writeBytes(frame.payload());
        grant(0, frame.payload().length);
        grant(stream, frame.payload().length);
      }
      if (frame.endsStream()) {
        return body.toByteArray();
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
