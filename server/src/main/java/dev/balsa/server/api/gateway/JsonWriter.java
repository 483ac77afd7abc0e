package dev.balsa.server.api.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.balsa.server.platform.logging.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * Converts messages to JSON as etcd does: protobuf field names, 64-bit numbers in quotes, bytes in
 * base64, and no fields with default values.
 */
final class JsonWriter {

  private final StringBuilder out = new StringBuilder();

  private JsonWriter() {}

  /** Converts a message to JSON. */
  static String write(Message message) {
    JsonWriter writer = new JsonWriter();
    writer.message(message);
    return writer.out.toString();
  }

  /** Converts the value of a field to JSON. */
  static String write(FieldDescriptor field, Object value) {
    JsonWriter writer = new JsonWriter();
    writer.value(field, value);
    return writer.out.toString();
  }

  private void message(Message message) {
    out.append('{');
    boolean first = true;
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      boolean there =
          field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field);
      if (there) {
        out.append(first ? "" : ",").append('"').append(field.getName()).append("\":");
        first = false;
        if (field.isRepeated()) {
          list(field, (List<?>) message.getField(field));
        } else {
          value(field, message.getField(field));
        }
      }
    }
    out.append('}');
  }

  private void list(FieldDescriptor field, List<?> values) {
    out.append('[');
    for (int i = 0; i < values.size(); i++) {
      out.append(i == 0 ? "" : ",");
      value(field, values.get(i));
    }
    out.append(']');
  }

  private void value(FieldDescriptor field, Object value) {
    switch (field.getType()) {
      case MESSAGE, GROUP -> message((Message) value);
      case STRING -> JsonText.string(out, (String) value);
      case BYTES -> {
        byte[] encoded = Base64.getEncoder().encode(((ByteString) value).toByteArray());
        out.append('"').append(new String(encoded, StandardCharsets.ISO_8859_1));
        out.append('"');
      }
      case ENUM -> {
        EnumValueDescriptor chosen = (EnumValueDescriptor) value;
        boolean known = field.getEnumType().findValueByNumber(chosen.getNumber()) != null;
        out.append(known ? '"' + chosen.getName() + '"' : Integer.toString(chosen.getNumber()));
      }
      case UINT64, FIXED64 ->
          out.append('"').append(Long.toUnsignedString((long) value)).append('"');
      case INT64, SINT64, SFIXED64 -> out.append('"').append(value).append('"');
      case UINT32, FIXED32 -> out.append(Integer.toUnsignedString((int) value));
      default -> out.append(value);
    }
  }
}
