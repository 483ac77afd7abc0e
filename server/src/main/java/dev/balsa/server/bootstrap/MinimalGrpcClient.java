package dev.balsa.server.bootstrap;

import com.google.protobuf.MessageLite;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A blocking gRPC client for a server in the same process. It writes HTTP/2 frames itself and
 * ignores the content of responses, which takes a fraction of the CPU time that gRPC-Java needs for
 * its first calls. Not thread-safe.
 */
final class MinimalGrpcClient implements AutoCloseable {

  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GOAWAY = 7;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;

  /** HPACK's indexes of {@code :method: POST} and {@code :scheme: http}. */
  private static final byte[] POST_HTTP = {(byte) 0x83, (byte) 0x86};

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private int lastStream = -1;

  /** Connects to a port on the loopback interface. */
  MinimalGrpcClient(int port) throws IOException {
    socket = new Socket(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    frame(SETTINGS, 0, 0, new byte[0]);
  }

  /** Makes a unary call and returns when it is answered. */
  void call(String method, MessageLite request) throws IOException {
    int stream = open(method);
    message(stream, END_STREAM, request);
    while (!readsEndOf(stream)) {
      // frames of this response, or of other streams
    }
  }

  /**
   * Opens a stream.
   *
   * @param method service and method, without the package
   */
  int open(String method) throws IOException {
    lastStream += 2;
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    block.writeBytes(POST_HTTP);
    header(block, ":authority", "localhost");
    header(block, ":path", "/etcdserverpb." + method);
    header(block, "te", "trailers");
    header(block, "content-type", "application/grpc");
    frame(HEADERS, END_HEADERS, lastStream, block.toByteArray());
    return lastStream;
  }

  /** Sends a message on an open stream, and ignores its responses. */
  void send(int stream, MessageLite request) throws IOException {
    message(stream, 0, request);
  }

  private static void header(ByteArrayOutputStream block, String name, String value) {
    block.write(0); // a literal that is not indexed
    for (String text : new String[] {name, value}) {
      block.write(text.length());
      block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }
  }

  private void message(int stream, int flags, MessageLite message) throws IOException {
    byte[] bytes = message.toByteArray();
    frameHeader(DATA, flags, stream, 1 + Integer.BYTES + bytes.length);
    out.writeByte(0); // not compressed
    out.writeInt(bytes.length);
    out.write(bytes);
    out.flush();
  }

  private void frame(int type, int flags, int stream, byte[] payload) throws IOException {
    frameHeader(type, flags, stream, payload.length);
    out.write(payload);
  }

  private void frameHeader(int type, int flags, int stream, int length) throws IOException {
    out.writeInt(length << Byte.SIZE | type);
    out.writeByte(flags);
    out.writeInt(stream);
  }

  /** Reads one frame and returns whether it ends the stream. */
  private boolean readsEndOf(int stream) throws IOException {
    int lengthAndType = in.readInt();
    int type = lengthAndType & 0xff;
    int flags = in.readUnsignedByte();
    int id = in.readInt();
    byte[] payload = in.readNBytes(lengthAndType >>> Byte.SIZE);
    if (payload.length < lengthAndType >>> Byte.SIZE) {
      throw new EOFException();
    }
    if (type == GOAWAY || type == RST_STREAM) {
      throw new IOException("the server ended the connection or a stream, frame type " + type);
    }
    if ((type == SETTINGS || type == PING) && (flags & ACK) == 0) {
      frame(type, ACK, 0, type == PING ? payload : new byte[0]);
      out.flush();
    }
    if (type == DATA && payload.length > 0) {
      // Without it, the server could send no more after 64 KiB.
      byte[] credit = ByteBuffer.allocate(Integer.BYTES).putInt(payload.length).array();
      frame(WINDOW_UPDATE, 0, 0, credit);
      frame(WINDOW_UPDATE, 0, id, credit);
      out.flush();
    }
    return id == stream && (type == HEADERS || type == DATA) && (flags & END_STREAM) != 0;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
