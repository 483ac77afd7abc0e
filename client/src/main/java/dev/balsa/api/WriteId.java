package dev.balsa.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Identifies a write across its attempts; see {@link WriteMethods}. For Balsa's own use. On the
 * wire, it is a {@code balsapb.WriteId} with all four fields, in order.
 *
 * @param epoch from the ticket: the history of the cluster
 * @param position from the ticket: how many writes the cluster had recorded
 * @param slot has one write under way at a time
 * @param sequence grows with each write in the slot
 */
public record WriteId(long epoch, long position, long slot, long sequence) {
  /** The number of the field, which is the same in all requests. */
  public static final int FIELD = 1_001;

  private static final int NUMBERS = 4;
  private static final int NUMBER_BYTES = 1 + Long.BYTES;

  /** What the field adds to the size of a request, with its tag and length. */
  public static final int FIELD_BYTES = 3 + NUMBERS * NUMBER_BYTES;

  /** The ID in a request; null if it has none. */
  public static WriteId in(MessageOrBuilder request) {
    return WireExtension.PUT_WRITE_ID
        .bytesIn(request)
        .map(bytes -> decode(bytes.toByteArray()))
        .orElse(null);
  }

  /** Decodes an ID; null if the bytes are anything else. */
  public static WriteId decode(byte[] bytes) {
    return decode(bytes, 0, bytes.length);
  }

  /** Decodes an ID within an array; null if those bytes are anything else. */
  public static WriteId decode(byte[] bytes, int offset, int length) {
    if (length != NUMBERS * NUMBER_BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, offset, length).order(ByteOrder.LITTLE_ENDIAN);
    long[] numbers = new long[NUMBERS];
    for (int i = 0; i < NUMBERS; i++) {
      if (in.get() != tag(i + 1)) {
        return null;
      }
      numbers[i] = in.getLong();
    }
    return new WriteId(numbers[0], numbers[1], numbers[2], numbers[3]);
  }

  /** Encodes this ID. */
  public ByteString encode() {
    byte[] bytes = new byte[NUMBERS * NUMBER_BYTES];
    writeAtEnd(bytes);
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  private void writeAtEnd(byte[] bytes) {
    ByteBuffer out = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    out.position(bytes.length - NUMBERS * NUMBER_BYTES);
    out.put(tag(1)).putLong(epoch).put(tag(2)).putLong(position);
    out.put(tag(3)).putLong(slot).put(tag(4)).putLong(sequence);
  }

  private static byte tag(int field) {
    return (byte) (field << 3 | WireFormat.WIRETYPE_FIXED64);
  }

  /** Returns a copy of a request with this ID. */
  public Message addTo(Message request) {
    Message.Builder copy = request.toBuilder();
    WireExtension.PUT_WRITE_ID.set(copy, encode());
    return copy.build();
  }

  /** Encodes a request that has no ID as {@link #addTo} would return it. */
  public byte[] encodeWith(MessageLite request) {
    byte[] bytes = new byte[request.getSerializedSize() + FIELD_BYTES];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      request.writeTo(out);
      out.writeTag(FIELD, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(NUMBERS * NUMBER_BYTES);
    } catch (IOException e) {
      throw new IllegalStateException("a request is longer than its serialized size", e);
    }
    writeAtEnd(bytes);
    return bytes;
  }

  /** A gRPC call that encodes its request itself, and so needs no copy of it with the ID. */
  public interface Carrier {
    /** Gives the ID to the request that the call will send. */
    void carry(WriteId id);
  }
}
