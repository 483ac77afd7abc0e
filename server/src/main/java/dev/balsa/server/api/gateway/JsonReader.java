package dev.balsa.server.api.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a message from a JSON value, as leniently as Go's protobuf library and with its error
 * messages: unknown fields and enum names are ignored, numbers may be quoted, all other values must
 * have the right type. {@link JsonValues} has already checked that the text is valid JSON.
 */
final class JsonReader {

  /**
   * The maximum nesting of messages: deeper ones could not be parsed from their bytes afterwards.
   */
  private static final int MAX_DEPTH = 100;

  private final JsonTokens tokens;

  private JsonReader(JsonTokens tokens) {
    this.tokens = tokens;
  }

  /**
   * Reads a message.
   *
   * @throws IllegalArgumentException if the value is not a valid message
   */
  static Message read(byte[] value, Message prototype) {
    JsonReader reader = new JsonReader(new JsonTokens(value));
    return reader.message(prototype.newBuilderForType(), MAX_DEPTH);
  }

  private Message message(Message.Builder builder, int mayNest) {
    if (mayNest == 0) {
      throw JsonTokens.error("exceeded max recursion depth");
    }
    if (tokens.next() != '{') {
      throw tokens.unexpected();
    }
    Set<FieldDescriptor> seen = new HashSet<>();
    Set<OneofDescriptor> chosen = new HashSet<>();
    while (tokens.next() != '}') {
      FieldDescriptor field = field(builder.getDescriptorForType(), tokens.string());
      if (field == null) {
        tokens.skipValue();
        continue;
      }
      if (!seen.add(field)) {
        throw tokens.errorHere("duplicate field " + tokens.raw());
      }
      int name = tokens.begin();
      String rawName = tokens.raw();
      if (tokens.next() == 'n') {
        continue;
      }
      if (field.isRepeated()) {
        list(builder, field, mayNest);
        continue;
      }
      OneofDescriptor oneof = field.getContainingOneof();
      if (oneof != null && !chosen.add(oneof)) {
        throw tokens.errorAt(
            name,
            "error parsing " + rawName + ", oneof " + oneof.getFullName() + " is already set");
      }
      Object value = value(builder, field, mayNest);
      if (value != null) {
        builder.setField(field, value);
      }
    }
    return builder.build();
  }

  /** Finds a field by its JSON name or its protobuf name; null if it does not exist. */
  private static FieldDescriptor field(Descriptor type, String name) {
    for (FieldDescriptor each : type.getFields()) {
      if (each.getJsonName().equals(name)) {
        return each;
      }
    }
    return type.findFieldByName(name);
  }

  private void list(Message.Builder builder, FieldDescriptor field, int mayNest) {
    if (tokens.kind() != '[') {
      throw tokens.unexpected();
    }
    while (tokens.next() != ']') {
      Object value = value(builder, field, mayNest);
      if (value != null) {
        builder.addRepeatedField(field, value);
      }
    }
  }

  /** The value that starts with the current token; null for an unknown enum name. */
  private Object value(Message.Builder builder, FieldDescriptor field, int mayNest) {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      tokens.again();
      return message(builder.newBuilderForField(field), mayNest - 1);
    }
    char kind = tokens.kind();
    if (kind == '"' && field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
      return field.getEnumType().findValueByName(tokens.string());
    }
    Object value =
        switch (field.getJavaType()) {
          case BOOLEAN -> kind == 't' ? Boolean.TRUE : kind == 'f' ? Boolean.FALSE : null;
          case STRING -> kind == '"' ? tokens.string() : null;
          case BYTE_STRING -> kind == '"' ? bytes(tokens.string()) : null;
          case ENUM -> kind == '0' ? enumValue(field.getEnumType()) : null;
          case INT, LONG -> Numbers.whole(number(), bits(field), isUnsigned(field));
          case FLOAT, DOUBLE, MESSAGE ->
              throw new IllegalStateException("unsupported field: " + field);
        };
    if (value == null) {
      throw tokens.errorHere(
          "invalid value for "
              + field.getType().name().toLowerCase(Locale.ROOT)
              + " field "
              + field.getJsonName()
              + ": "
              + tokens.raw());
    }
    return value;
  }

  private String number() {
    return switch (tokens.kind()) {
      case '0' -> tokens.raw();
      case '"' -> tokens.string();
      default -> "";
    };
  }

  private Object enumValue(EnumDescriptor type) {
    Object number = Numbers.whole(tokens.raw(), Integer.SIZE, false);
    return number == null ? null : type.findValueByNumberCreatingIfUnknown((int) number);
  }

  private static int bits(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.INT ? Integer.SIZE : Long.SIZE;
  }

  private static boolean isUnsigned(FieldDescriptor field) {
    return switch (field.getType()) {
      case UINT32, UINT64, FIXED32, FIXED64 -> true;
      default -> false;
    };
  }

  /** Decodes standard or URL-safe base64, with or without padding; null if it is not valid. */
  private static ByteString bytes(String text) {
    boolean forUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
    boolean padded = text.length() % 4 == 0;
    String plain = text.replaceAll("[\r\n]", "");
    if (padded ? plain.length() % 4 != 0 : plain.indexOf('=') >= 0) {
      return null;
    }
    try {
      return ByteString.copyFrom(
          (forUrls ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(plain));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Parses integers in all JSON notations: {@code 100}, {@code 1e2}, {@code 100.0}. */
  static final class Numbers {

    /** A number up to its end; as in Go, text after a separator is ignored. */
    private static final Pattern NUMBER =
        Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][-+]?[0-9]+)?(?![-+._a-zA-Z0-9])");

    private static final int MAX_DIGITS = 20;

    private Numbers() {}

    /**
     * Parses the integer at the start of a text.
     *
     * @param bits 32 for an {@link Integer}, 64 for a {@link Long}
     * @return null if there is none or it is out of range
     */
    static Object whole(String text, int bits, boolean unsigned) {
      Matcher matcher = NUMBER.matcher(text);
      if (!matcher.lookingAt() || text.charAt(text.length() - 1) <= ' ') {
        return null;
      }
      BigDecimal number;
      try {
        number = new BigDecimal(matcher.group()).stripTrailingZeros();
      } catch (NumberFormatException e) { // an exponent of more than nine digits
        return null;
      }
      boolean fits =
          number.scale() <= 0
              && (long) number.precision() - number.scale() <= MAX_DIGITS
              && (unsigned
                  ? number.signum() >= 0 && number.toBigInteger().bitLength() <= bits
                  : number.toBigInteger().bitLength() < bits);
      if (!fits) {
        return null;
      }
      long value = number.toBigInteger().longValue();
      return bits == Integer.SIZE ? (Object) (int) value : (Object) value;
    }
  }
}
