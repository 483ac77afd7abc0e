package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.balsa.api.ResponseHeader;
import java.util.List;
import java.util.stream.Collectors;

/** Compares and describes messages, which may be far too large to print. */
final class Messages {
  /** In an expected message: a number that the model does not know. */
  static final long ANY = Long.MIN_VALUE + 7;

  private static final int MAX_CHARS = 600;
  private static final int MAX_BYTES = 40;
  private static final int MAX_ELEMENTS = 4;

  private Messages() {}

  static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  /** Throws if the messages differ. Of headers, it compares only revisions that are expected. */
  static void requireEqual(String path, Object expected, Object actual) {
    if (expected instanceof ResponseHeader header) {
      if (header.getRevision() != 0) {
        requireEqual(path, header.getRevision(), ((ResponseHeader) actual).getRevision());
      }
    } else if (expected instanceof Message message && !expected.equals(actual)) {
      for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
        Message other = (Message) actual;
        boolean isSet = field.isRepeated() || message.hasField(field) || other.hasField(field);
        if (isSet) {
          requireEqual(
              path + "." + field.getName(), message.getField(field), other.getField(field));
        }
      }
    } else if (expected instanceof List<?> list) {
      List<?> other = (List<?>) actual;
      for (int i = 0; i < Math.min(list.size(), other.size()); i++) {
        requireEqual(path + "[" + i + "]", list.get(i), other.get(i));
      }
      requireEqual(path + ".size", list.size(), other.size());
    } else if (!expected.equals(actual) && !expected.equals(ANY)) {
      throw new Violation(path + " is " + brief(actual) + ", expected " + brief(expected));
    }
  }

  static String brief(Object value) {
    String text = describe(value);
    return text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "..." : text;
  }

  private static String describe(Object value) {
    if (value instanceof Message message) {
      return message.getAllFields().entrySet().stream()
          .map(field -> field.getKey().getName() + "=" + brief(field.getValue()))
          .collect(Collectors.joining(" ", "{", "}"));
    } else if (value instanceof List<?> list) {
      String end = list.size() > MAX_ELEMENTS ? ", ... " + list.size() + " in all]" : "]";
      return list.stream()
          .limit(MAX_ELEMENTS)
          .map(Messages::brief)
          .collect(Collectors.joining(", ", "[", end));
    } else if (value instanceof ByteString bytes) {
      return bytes.size() <= MAX_BYTES
          ? '"' + TextFormat.escapeBytes(bytes) + '"'
          : brief(bytes.substring(0, 4))
              + "...("
              + bytes.size()
              + " bytes)..."
              + brief(bytes.substring(bytes.size() - 6));
    }
    return String.valueOf(value);
  }
}
