package dev.balsa.tools.balsactl;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/**
 * Writes messages as etcdctl's JSON, which differs from protobuf's own mapping: original field
 * names, numbers and enums as numbers, bytes as base64, empty fields left out, and the value of a
 * oneof inside an object that is named after the oneof.
 */
final class GoJson {

  private GoJson() {}

  static String text(JsonElement json) {
    return json.toString().replace("<", "\\u003c").replace(">", "\\u003e").replace("&", "\\u0026");
  }

  static String text(Message message) {
    StringBuilder out = new StringBuilder();
    writeMessage(message, out);
    return out.toString();
  }

  /** A small message as a tree, for a command that changes or embeds it. */
  static JsonObject of(Message message) {
    return JsonParser.parseString(text(message)).getAsJsonObject();
  }

  private static void writeMessage(Message message, StringBuilder out) {
    int empty = out.append('{').length();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field)) {
        writeField(field, message.getField(field), out.length() > empty ? out.append(',') : out);
      }
    }
    out.append('}');
  }

  private static void writeField(FieldDescriptor field, Object value, StringBuilder out) {
    OneofDescriptor oneof = field.getRealContainingOneof();
    if (oneof != null) {
      out.append('"').append(camel(oneof.getName())).append("\":{");
    }
    out.append('"').append(field.getName()).append("\":");
    if (field.isRepeated()) {
      int empty = out.append('[').length();
      for (Object each : (List<?>) value) {
        writeValue(field, each, out.length() > empty ? out.append(',') : out);
      }
      out.append(']');
    } else {
      writeValue(field, value, out);
    }
    if (oneof != null) {
      out.append('}');
    }
  }

  private static void writeValue(FieldDescriptor field, Object value, StringBuilder out) {
    switch (field.getType()) {
      case MESSAGE -> writeMessage((Message) value, out);
      case BYTES -> out.append('"').append(encoded((ByteString) value)).append('"');
      case ENUM -> out.append(((EnumValueDescriptor) value).getNumber());
      case STRING -> out.append(text(new JsonPrimitive((String) value)));
      case UINT64, FIXED64 -> out.append(Long.toUnsignedString((Long) value));
      case UINT32, FIXED32 -> out.append(Integer.toUnsignedLong((Integer) value));
      default -> out.append(value);
    }
  }

  static JsonPrimitive unsigned(long value) {
    return new JsonPrimitive(new BigInteger(Long.toUnsignedString(value)));
  }

  static JsonPrimitive base64(ByteString bytes) {
    return new JsonPrimitive(encoded(bytes));
  }

  private static String encoded(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Converts {@code target_union} to {@code TargetUnion}. */
  private static String camel(String name) {
    StringBuilder text = new StringBuilder();
    for (String word : name.split("_", -1)) {
      text.append(word.substring(0, 1).toUpperCase(Locale.ROOT)).append(word.substring(1));
    }
    return text.toString();
  }
}
