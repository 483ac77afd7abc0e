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
import dev.balsa.api.KeyValue;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Writes messages as etcdctl's JSON, which differs from protobuf's own mapping: original field
 * names, numbers and enums as numbers, bytes as base64, empty fields left out, and the value of a
 * oneof inside an object that is named after the oneof.
 */
final class GoJson {

  private static final int PART_CHARS = 32 << 10;

  private final StringBuilder out = new StringBuilder();
  private final Consumer<String> parts;

  private GoJson(Consumer<String> parts) {
    this.parts = parts;
  }

  static String text(JsonElement json) {
    return json.toString().replace("<", "\\u003c").replace(">", "\\u003e").replace("&", "\\u0026");
  }

  static String text(Message message) {
    StringBuilder text = new StringBuilder();
    String rest = write(message, text::append);
    return text.append(rest).toString();
  }

  /**
   * Passes the text of a long list on in parts, so that it is never in memory as a whole.
   *
   * @return the rest, which is all of a short message
   */
  static String write(Message message, Consumer<String> parts) {
    GoJson json = new GoJson(parts);
    json.writeMessage(message);
    return json.out.toString();
  }

  /** A small message as a tree, for a command that changes or embeds it. */
  static JsonObject of(Message message) {
    return JsonParser.parseString(text(message)).getAsJsonObject();
  }

  private void writeMessage(Message message) {
    out.append('{');
    if (message instanceof KeyValue kv) {
      writeKeyValue(kv);
    } else {
      for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
        if (field.isRepeated()
            ? message.getRepeatedFieldCount(field) > 0
            : message.hasField(field)) {
          writeField(field, message.getField(field));
        }
      }
    }
    out.append('}');
  }

  /** Without reflection, which would take half the time of a long list. */
  private void writeKeyValue(KeyValue kv) {
    writeBytes("key", kv.getKey());
    writeNumber("create_revision", kv.getCreateRevision());
    writeNumber("mod_revision", kv.getModRevision());
    writeNumber("version", kv.getVersion());
    writeBytes("value", kv.getValue());
    writeNumber("lease", kv.getLease());
  }

  private void writeBytes(String name, ByteString value) {
    if (!value.isEmpty()) {
      writeName(name).append('"').append(encoded(value)).append('"');
    }
  }

  private void writeNumber(String name, long value) {
    if (value != 0) {
      writeName(name).append(value);
    }
  }

  private StringBuilder writeName(String name) {
    boolean isFirst = out.charAt(out.length() - 1) == '{';
    return out.append(isFirst ? "\"" : ",\"").append(name).append("\":");
  }

  private void writeField(FieldDescriptor field, Object value) {
    OneofDescriptor oneof = field.getRealContainingOneof();
    if (oneof != null) {
      writeName(camel(oneof.getName())).append('{');
    }
    writeName(field.getName());
    if (field.isRepeated()) {
      char separator = '[';
      for (Object each : (List<?>) value) {
        if (out.length() >= PART_CHARS) {
          parts.accept(out.toString());
          out.setLength(0);
        }
        out.append(separator);
        writeValue(field, each);
        separator = ',';
      }
      out.append(']');
    } else {
      writeValue(field, value);
    }
    if (oneof != null) {
      out.append('}');
    }
  }

  private void writeValue(FieldDescriptor field, Object value) {
    switch (field.getType()) {
      case MESSAGE -> writeMessage((Message) value);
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
