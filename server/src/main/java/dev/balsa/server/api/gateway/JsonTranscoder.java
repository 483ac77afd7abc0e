package dev.balsa.server.api.gateway;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.List;

/**
 * Converts one of the server's own messages to the JSON of {@link JsonWriter} piece by piece,
 * without having all of it. It relies on the way that the server encodes: fields in order, none
 * with a default value, no packed lists. Not thread-safe.
 */
final class JsonTranscoder {

  /** The JSON is cut into parts of about this size. */
  private static final int PART_BYTES = 48 << 10;

  /** A multiple of three, so that base64 needs no padding in between. */
  private static final int BASE64_BLOCK_BYTES = 12 << 10;

  /** A message that has begun. */
  private static final class Open {
    final Descriptor type;

    /** Where it ends in the outermost message. */
    final long end;

    /** Null before the first field. */
    FieldDescriptor last;

    Open(Descriptor type, long end) {
      this.type = type;
      this.end = end;
    }
  }

  private final ArrayDeque<Open> open = new ArrayDeque<>();
  private final StringBuilder out = new StringBuilder();
  private final boolean isLine;
  private long offset;

  /**
   * @param isLine whether the message is a line of a stream
   */
  JsonTranscoder(Descriptor type, long size, boolean isLine) {
    this.isLine = isLine;
    out.append(isLine ? "{\"result\":{" : "{");
    open.push(new Open(type, size));
  }

  /** Converts the next bytes, which end between two fields, and adds their JSON to the parts. */
  void convert(byte[] piece, List<byte[]> parts) {
    CodedInputStream in = CodedInputStream.newInstance(piece);
    in.enableAliasing(true);
    try {
      while (!in.isAtEnd()) {
        field(in, parts);
        while (!open.isEmpty() && open.element().end == offset + in.getTotalBytesRead()) {
          endList(open.pop());
          out.append('}');
        }
        cutIfFull(parts);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("failed to parse the server's own response", e);
    }
    offset += piece.length;
    out.append(open.isEmpty() && isLine ? "}" : "");
    cut(parts);
  }

  /** The length of the brackets that would end the outermost message between two of its fields. */
  int closingBytes() {
    FieldDescriptor last = open.element().last;
    return (last != null && last.isRepeated() ? 1 : 0) + (isLine ? 2 : 1);
  }

  private void field(CodedInputStream in, List<byte[]> parts) throws IOException {
    Open message = open.element();
    int tag = in.readTag();
    FieldDescriptor field = message.type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
    if (field == null) {
      in.skipField(tag);
      return;
    }
    name(message, field);
    switch (field.getType()) {
      case MESSAGE -> {
        int length = in.readRawVarint32();
        open.push(new Open(field.getMessageType(), offset + in.getTotalBytesRead() + length));
        out.append('{');
      }
      case BYTES -> base64(in.readByteBuffer(), parts);
      case STRING -> {
        String json = JsonWriter.write(field, in.readString());
        out.append(isLine ? JsonMessages.withoutMarkup(json) : json);
      }
      default -> out.append(JsonWriter.write(field, number(field, in.readRawVarint64())));
    }
  }

  private static Object number(FieldDescriptor field, long value) {
    return switch (field.getType()) {
      case INT64, UINT64 -> Long.valueOf(value);
      case INT32, UINT32 -> Integer.valueOf((int) value);
      case BOOL -> Boolean.valueOf(value != 0);
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown((int) value);
      default -> throw new IllegalStateException("cannot convert " + field.getFullName());
    };
  }

  private void name(Open message, FieldDescriptor field) {
    if (field.equals(message.last)) {
      out.append(',');
      return;
    }
    endList(message);
    out.append(message.last == null ? "\"" : ",\"").append(field.getName());
    out.append(field.isRepeated() ? "\":[" : "\":");
    message.last = field;
  }

  private void endList(Open message) {
    if (message.last != null && message.last.isRepeated()) {
      out.append(']');
    }
  }

  private void base64(ByteBuffer bytes, List<byte[]> parts) {
    out.append('"');
    while (bytes.hasRemaining()) {
      byte[] block = new byte[Math.min(bytes.remaining(), BASE64_BLOCK_BYTES)];
      bytes.get(block);
      out.append(Base64.getEncoder().encodeToString(block));
      cutIfFull(parts);
    }
    out.append('"');
  }

  private void cutIfFull(List<byte[]> parts) {
    if (out.length() >= PART_BYTES) {
      cut(parts);
    }
  }

  private void cut(List<byte[]> parts) {
    parts.add(out.toString().getBytes(StandardCharsets.UTF_8));
    out.setLength(0);
  }
}
