package dev.balsa.server.api.wire;

import java.io.IOException;
import java.io.OutputStream;

/**
 * Several messages that pass through the transport as one, at about the cost of one ({@link
 * BatchSink}).
 *
 * <pre>
 *   00 LEN | message 1 | 00 LEN | message 2 | 00 LEN | message 3
 * </pre>
 *
 * <p>Copies each message when it is added, and can be reused after it was sent. Not thread-safe.
 */
public final class MessageBatch implements WireMessage {

  /** The gRPC frame head: a flag and a length. */
  static final int FRAME_HEADER_BYTES = 5;

  private static final int FIRST_BYTES = 1 << 10;

  private final WireOutput content = WireOutput.inMemory(FIRST_BYTES);
  private int messages;

  /** Whether a batch of this message alone has at most {@code maxBytes}. */
  public static boolean fitsAlone(WireMessage message, int maxBytes) {
    return FRAME_HEADER_BYTES + message.size() <= maxBytes;
  }

  /** Whether the batch has at most {@code maxBytes} with this message. */
  public boolean fits(WireMessage message, int maxBytes) {
    return size() + FRAME_HEADER_BYTES + message.size() <= maxBytes;
  }

  /** Adds a message; the batch must stay below 2 GiB. */
  public void add(WireMessage message) {
    int size = (int) message.size();
    content.reserve(FRAME_HEADER_BYTES + size);
    content.frameHead(size);
    message.writeTo(content);
    messages++;
  }

  /**
   * Adds a message of watch events without creating an object for it: the same bytes as those of a
   * {@link WatchResponseMessage}.
   *
   * @param headerField as {@link ResponseHeaderBytes#field} makes it
   * @param events encoded as protobuf fields
   * @return false if the batch would exceed {@code maxBytes}; it is unchanged then
   */
  public boolean addEvents(byte[] headerField, long watchId, byte[] events, int maxBytes) {
    int size = WatchResponseMessage.eventsSize(headerField, watchId, events);
    if (size > maxBytes - content.kept() - FRAME_HEADER_BYTES) {
      return false;
    }
    content.reserve(FRAME_HEADER_BYTES + size);
    content.frameHead(size);
    WatchResponseMessage.writeEvents(headerField, watchId, events, content);
    messages++;
    return true;
  }

  /** The number of messages. */
  public int messages() {
    return messages;
  }

  /** Length of all messages, without their frame heads. */
  public int contentBytes() {
    return content.kept() - FRAME_HEADER_BYTES * messages;
  }

  /** Removes the messages but keeps the buffer. */
  public void clear() {
    content.cutTo(0);
    messages = 0;
  }

  @Override
  public long size() {
    return content.kept();
  }

  @Override
  public void writeTo(WireOutput out) {
    content.copyTo(out);
  }

  @Override
  public void drainTo(OutputStream sink) throws IOException {
    content.copyTo(sink);
  }
}
