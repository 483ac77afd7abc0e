package dev.balsa.client;

import java.util.Objects;

/**
 * Converts the values of a {@link SharedMap} to the bytes that are stored, and back. Immutable; its
 * functions must be thread-safe.
 *
 * <pre>{@code
 * ValueCodec<Item> json =
 *     ValueCodec.ofText(mapper::writeValueAsString, text -> mapper.readValue(text, Item.class));
 * ValueCodec<Order> proto = ValueCodec.ofBytes(Order::toByteArray, Order::parseFrom);
 * }</pre>
 *
 * @param <V> the type of the values
 */
public final class ValueCodec<V> {

  /**
   * A function that may throw a checked exception, as those of serialization libraries do.
   *
   * @param <A> the type of the argument
   * @param <B> the type of the result
   */
  @FunctionalInterface
  public interface Converter<A, B> {

    /** Converts a value. The result must not be null. */
    B convert(A value) throws Exception;
  }

  private final Converter<V, Bytes> encoder;
  private final Converter<Bytes, V> decoder;

  private ValueCodec(Converter<V, Bytes> encoder, Converter<Bytes, V> decoder) {
    this.encoder = encoder;
    this.decoder = decoder;
  }

  /** Returns a codec that stores strings in UTF-8. */
  public static ValueCodec<String> text() {
    return ofText(value -> value, text -> text);
  }

  /** Returns a codec that stores values as text in UTF-8, such as JSON. */
  public static <V> ValueCodec<V> ofText(
      Converter<? super V, String> format, Converter<String, ? extends V> parse) {
    return new ValueCodec<>(
        value -> utf8(format.convert(value)), bytes -> parse.convert(textOf(bytes)));
  }

  /** Returns a codec that stores values in a binary format. */
  public static <V> ValueCodec<V> ofBytes(
      Converter<? super V, byte[]> format, Converter<byte[], ? extends V> parse) {
    return new ValueCodec<>(
        value -> Bytes.of(format.convert(value)), bytes -> parse.convert(bytes.toByteArray()));
  }

  /** Encoding would replace half of a surrogate pair by a question mark. */
  static Bytes utf8(String text) {
    Bytes bytes = Bytes.of(text);
    if (!bytes.utf8().equals(text)) {
      throw new IllegalArgumentException("the text has half of a surrogate pair");
    }
    return bytes;
  }

  /** Decoding would replace other bytes, and the next update would store the damage. */
  private static String textOf(Bytes bytes) {
    if (!bytes.toByteString().isValidUtf8()) {
      throw new IllegalArgumentException("it is not text in UTF-8");
    }
    return bytes.utf8();
  }

  Bytes encode(Bytes key, V value) {
    Objects.requireNonNull(value, "a map cannot hold null");
    try {
      return encoder.convert(value);
    } catch (Exception e) {
      throw new IllegalArgumentException(
          "cannot encode the value for the key " + key + ": " + e, e);
    }
  }

  V decode(Bytes key, Bytes stored) {
    try {
      return Objects.requireNonNull(decoder.convert(stored), "the codec returned null");
    } catch (Exception e) {
      throw new InvalidRequestException("cannot decode the value of the key " + key + ": " + e, e);
    }
  }
}
