package dev.balsa.server.state.apply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Rewrites varints that protobuf versions decode differently.
 *
 * <p>A varint may be padded to ten bytes. Protobuf 3 assumes that a tenth byte makes the number
 * negative, protobuf 4 checks it; the application chooses which version runs. So a padded number is
 * rewritten in nine bytes, and the tag before it takes one byte more: nothing moves, and the
 * surrounding lengths stay correct.
 *
 * <pre>
 *   18 | 85 80 80 80 80 80 80 80 80 00      field 3: 5
 *   98 00 | 85 80 80 80 80 80 80 80 00      the same
 * </pre>
 */
public final class VarintNormalizer {

  private static final int LONGEST = 10;
  private static final byte NEGATIVE = 1;
  private static final int MAX_DEPTH = 512;
  private static final int SHORT_TAG = 2;

  private final byte[] original;
  private final boolean endless;
  private final CodedInputStream in;

  /** The original, or a copy once a number has to be rewritten. */
  private byte[] plain;

  private VarintNormalizer(byte[] message, boolean endless) {
    this.original = message;
    this.plain = message;
    this.endless = endless;
    this.in = CodedInputStream.newInstance(message);
    in.setRecursionLimit(MAX_DEPTH); // for unknown groups
  }

  /**
   * Normalizes a client's message.
   *
   * @param type returns any message of the same type
   * @return the same array if nothing had to be changed
   * @throws IOException if it is not a valid message, or a number does not end
   */
  public static byte[] ofRequest(byte[] message, Supplier<Message> type) throws IOException {
    return isCanonical(message) ? message : new VarintNormalizer(message, false).read(type.get());
  }

  /**
   * Normalizes the data of a log entry. It must have the same effect as on members with protobuf 4,
   * which accept some numbers that do not end within ten bytes and continue after them.
   */
  static byte[] ofEntry(byte[] data, Message type) throws IOException {
    return isCanonical(data) ? data : new VarintNormalizer(data, true).read(type);
  }

  /**
   * Whether the message contains no ten bytes that could be a number that parsers decode
   * differently; checks only every ninth byte.
   */
  private static boolean isCanonical(byte[] message) {
    int from = 0;
    for (int i = LONGEST - 2; i < message.length; i += LONGEST - 1) {
      if (message[i] < 0) {
        int first = i;
        while (first > from && message[first - 1] < 0) {
          first--;
        }
        int end = i + 1;
        while (end < message.length && message[end] < 0) {
          end++;
        }
        int continuations = end - first;
        if (continuations >= LONGEST
            || (continuations == LONGEST - 1 && end < message.length && message[end] != NEGATIVE)) {
          return false;
        }
        from = end;
        i = end;
      }
    }
    return true;
  }

  private byte[] read(Message type) throws IOException {
    read(type.getDescriptorForType(), MAX_DEPTH);
    return plain;
  }

  private void read(Descriptor type, int depth) throws IOException {
    if (depth == 0) {
      throw new InvalidProtocolBufferException("messages are nested too deeply");
    }
    int begin = in.getTotalBytesRead();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      int wire = WireFormat.getTagWireType(tag);
      if (wire == WireFormat.WIRETYPE_VARINT) {
        number(begin, tag, field != null);
      } else if (wire == WireFormat.WIRETYPE_LENGTH_DELIMITED
          && field != null
          && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        int outer = in.pushLimit(in.readRawVarint32());
        read(field.getMessageType(), depth - 1);
        in.popLimit(outer);
      } else if (!in.skipField(tag)) {
        throw new InvalidProtocolBufferException("unmatched end-group tag");
      }
      begin = in.getTotalBytesRead();
    }
  }

  /** Reads the number of a field that begins there; it is not rewritten if the field is unknown. */
  private void number(int begin, int tag, boolean matters) throws IOException {
    int at = in.getTotalBytesRead();
    long value = 0;
    for (int i = 0; i < LONGEST; i++) {
      byte next = in.readRawByte();
      value |= (next & 0x7fL) << (7 * i);
      if (next >= 0) {
        if (i == LONGEST - 1 && value >= 0 && matters) {
          shorten(begin, at, tag, value);
        }
        return;
      }
    }
    if (!endless || value >= 0) {
      throw new InvalidProtocolBufferException("varint longer than ten bytes");
    }
    changed()[at + LONGEST - 1] = NEGATIVE;
  }

  /** Rewrites a field whose number is padded to ten bytes. */
  private void shorten(int begin, int at, int tag, long value) {
    int number = at + 1;
    if (at - begin < LONGEST) {
      pad(begin, number, tag);
    } else { // the tag cannot grow: the field is written twice, and the last one counts
      pad(begin, begin + SHORT_TAG, tag);
      pad(begin + SHORT_TAG, number - SHORT_TAG, 0);
      pad(number - SHORT_TAG, number, tag);
    }
    pad(number, at + LONGEST, value);
  }

  /** Writes a number so that it fills the given bytes. */
  private void pad(int from, int to, long value) {
    byte[] target = changed();
    long rest = value;
    for (int i = from; i < to - 1; i++) {
      target[i] = (byte) ((rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    target[to - 1] = (byte) rest;
  }

  @SuppressWarnings("ReferenceEquality")
  private byte[] changed() {
    if (plain == original) {
      plain = original.clone();
    }
    return plain;
  }
}
