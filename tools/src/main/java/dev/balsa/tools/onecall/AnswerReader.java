package dev.balsa.tools.onecall;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Reads from the connection until the call is complete. */
final class AnswerReader {

  /** Sends a PING when the server has been silent for this long, later at longer intervals. */
  private static final int SILENCE_MILLIS = 2_500;

  /** etcd closes a connection with more frequent PINGs. */
  private static final int PING_INTERVAL_MILLIS = 10_000;

  private static final int FIRST_BYTES = 8_192;
  private static final int READ_BYTES = 65_536;
  private static final byte[] NOTHING = {};

  private final Socket socket;
  private final InputStream in;
  private final long endNanos;

  /** Bytes from the socket that were not consumed yet. */
  private final byte[] read = new byte[READ_BYTES];

  private int next;
  private int behind;

  private byte[] message = new byte[FIRST_BYTES];
  private int length;
  private boolean pinged;
  private int silenceMillis = SILENCE_MILLIS;

  AnswerReader(Socket socket, long endNanos) throws IOException {
    this.socket = socket;
    this.endNanos = endNanos;
    in = socket.getInputStream();
  }

  /**
   * The message with its gRPC prefix; empty if there is none, or an error.
   *
   * @throws InterruptedIOException on timeout
   */
  byte[] read() throws IOException {
    byte[] payload = new byte[CallFrames.MAX_PAYLOAD_BYTES];
    while (true) {
      int size = number(3);
      int type = number(1);
      int flags = number(1);
      number(4); // the stream ID: there is only one stream
      if (size > CallFrames.MAX_PAYLOAD_BYTES) {
        return NOTHING; // not HTTP/2
      }
      take(payload, size);
      boolean last = (flags & CallFrames.END_STREAM) != 0;
      switch (type) {
        case CallFrames.DATA -> {
          add(payload, flags, size);
          if (last) {
            return NOTHING;
          }
        }
        case CallFrames.HEADERS -> {
          if (last) {
            return isComplete()
                    && (flags & CallFrames.END_HEADERS) != 0
                    && isGood(payload, flags, size)
                ? Arrays.copyOf(message, length)
                : NOTHING;
          }
        }
        case CallFrames.SETTINGS -> {
          if ((flags & CallFrames.ACK) == 0) {
            write(CallFrames.frame(CallFrames.SETTINGS, CallFrames.ACK, NOTHING));
          }
        }
        case CallFrames.PING -> {
          if ((flags & CallFrames.ACK) == 0) {
            write(CallFrames.frame(CallFrames.PING, CallFrames.ACK, Arrays.copyOf(payload, size)));
          }
        }
        case CallFrames.RST_STREAM, CallFrames.GOAWAY, CallFrames.CONTINUATION -> {
          return NOTHING;
        }
        default -> {
          // Unknown frame types must be ignored; flow control does not matter for a single small
          // request.
        }
      }
    }
  }

  private void write(byte[] frame) throws IOException {
    socket.getOutputStream().write(frame);
  }

  private void add(byte[] payload, int flags, int size) {
    boolean padded = (flags & CallFrames.PADDED) != 0;
    int from = padded ? 1 : 0;
    int count = padded ? size - 1 - (payload[0] & 0xff) : size;
    if (length + count > message.length) {
      message = Arrays.copyOf(message, Math.max(length + count, 2 * message.length));
    }
    System.arraycopy(payload, from, message, length, count);
    length += count;
  }

  /** Whether there is exactly one message, without compression. */
  private boolean isComplete() {
    return length >= CallFrames.PREFIX_BYTES
        && message[0] == 0
        && ByteBuffer.wrap(message).getInt(1) == length - CallFrames.PREFIX_BYTES;
  }

  private static boolean isGood(byte[] payload, int flags, int size) {
    boolean padded = (flags & CallFrames.PADDED) != 0;
    int from = (padded ? 1 : 0) + ((flags & CallFrames.PRIORITY) == 0 ? 0 : 5);
    return new HeaderBlock(payload, from, padded ? size - (payload[0] & 0xff) : size).isStatusOk();
  }

  private int number(int bytes) throws IOException {
    int number = 0;
    for (int i = 0; i < bytes; i++) {
      if (next == behind) {
        fill();
      }
      number = number << 8 | (read[next++] & 0xff);
    }
    return number;
  }

  private void take(byte[] into, int size) throws IOException {
    int taken = 0;
    while (taken < size) {
      if (next == behind) {
        fill();
      }
      int count = Math.min(size - taken, behind - next);
      System.arraycopy(read, next, into, taken, count);
      next += count;
      taken += count;
    }
  }

  private void fill() throws IOException {
    while (true) {
      long leftMillis = (endNanos - System.nanoTime()) / 1_000_000;
      if (leftMillis <= 0) {
        throw new InterruptedIOException("deadline exceeded");
      }
      socket.setSoTimeout((int) Math.min(leftMillis, silenceMillis));
      try {
        int count = in.read(read);
        if (count < 0) {
          throw new EOFException();
        }
        next = 0;
        behind = count;
        pinged = false;
        return;
      } catch (SocketTimeoutException e) {
        if (leftMillis > silenceMillis) {
          wake();
        }
      }
    }
  }

  /** Sends a PING: an answer may take long, but its acknowledgement may not. */
  private void wake() throws IOException {
    if (pinged) {
      throw new EOFException();
    }
    pinged = true;
    silenceMillis = PING_INTERVAL_MILLIS;
    write(CallFrames.frame(CallFrames.PING, 0, new byte[Long.BYTES]));
  }
}
