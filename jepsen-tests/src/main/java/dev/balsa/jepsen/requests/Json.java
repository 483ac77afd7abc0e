package dev.balsa.jepsen.requests;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonReader;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;

/** The gateway's JSON, written independently of the server's. */
final class Json {
  private Json() {}

  static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  static ByteString bytes(String base64) {
    return UnsafeByteOperations.unsafeWrap(Base64.getDecoder().decode(base64));
  }

  static JsonObject of(Message message) {
    JsonObject json = new JsonObject();
    message.getAllFields().forEach((field, value) -> json.add(field.getName(), of(field, value)));
    return json;
  }

  private static JsonElement of(FieldDescriptor field, Object value) {
    if (value instanceof List<?> list) {
      JsonArray array = new JsonArray();
      list.forEach(each -> array.add(of(field, each)));
      return array;
    }
    return switch (field.getType()) {
      case MESSAGE -> of((Message) value);
      case BYTES -> new JsonPrimitive(base64((ByteString) value));
      case BOOL -> new JsonPrimitive((Boolean) value);
      case ENUM -> new JsonPrimitive(((EnumValueDescriptor) value).getNumber());
      case UINT64 -> new JsonPrimitive(Long.toUnsignedString((Long) value));
      default -> new JsonPrimitive(value.toString());
    };
  }

  /** Reads a response of any size, and replaces each value with its digest. */
  static Message read(JsonReader in, Message.Builder message) throws IOException {
    in.beginObject();
    while (in.hasNext()) {
      String name = in.nextName();
      FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
      if (field == null) {
        in.skipValue(); // of another release
      } else if (field.isRepeated()) {
        in.beginArray();
        while (in.hasNext()) {
          message.addRepeatedField(field, value(in, message, field));
        }
        in.endArray();
      } else {
        message.setField(field, value(in, message, field));
      }
    }
    in.endObject();
    return message.build();
  }

  private static Object value(JsonReader in, Message.Builder parent, FieldDescriptor field)
      throws IOException {
    return switch (field.getJavaType()) {
      case MESSAGE -> read(in, parent.newBuilderForField(field));
      case BYTE_STRING ->
          Values.isDigested(field) ? Values.digest(bytes(in.nextString())) : bytes(in.nextString());
      case BOOLEAN -> in.nextBoolean();
      case ENUM -> field.getEnumType().findValueByName(in.nextString());
      case LONG -> new BigInteger(in.nextString()).longValue();
      case INT -> (int) in.nextLong();
      default -> in.nextString();
    };
  }
}
