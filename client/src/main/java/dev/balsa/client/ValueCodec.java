package dev.balsa.client;

import dev.balsa.api.RedactedException;
import dev.balsa.api.WellFormedText;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
 * <p>If a function throws, the client reports the key, and the exception's type, stack trace and
 * position in the text. It leaves out the message, because parsers quote their input there.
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

  private static Bytes utf8(String text) {
    if (!WellFormedText.is(text)) {
      throw new UnusableValueException("the text has half of a surrogate pair");
    }
    return Bytes.of(text);
  }

  /** Decoding would replace other bytes, and the next update would store the damage. */
  private static String textOf(Bytes bytes) {
    if (!bytes.toByteString().isValidUtf8()) {
      throw new UnusableValueException("it is not text in UTF-8");
    }
    return bytes.utf8();
  }

  Bytes encode(Bytes key, V value) {
    Objects.requireNonNull(value, "a map cannot hold null");
    try {
      return encoder.convert(value);
    } catch (Exception e) {
      Exception cause = withoutValue(e);
      throw new IllegalArgumentException(
          "cannot encode the value for the key " + key + ": " + cause.getMessage(), cause);
    }
  }

  /**
   * Returns what an update writes for an encoded value. The stored one is null if there is none.
   */
  Bytes merge(Bytes key, @Nullable Bytes stored, Bytes encoded) {
    return encoded;
  }

  V decode(Bytes key, Bytes stored) {
    try {
      V value = decoder.convert(stored);
      if (value == null) {
        throw new UnusableValueException("the codec returned null");
      }
      return value;
    } catch (Exception e) {
      Exception cause = withoutValue(e);
      throw new InvalidRequestException(
          "cannot decode the value of the key " + key + ": " + cause.getMessage(), cause);
    }
  }

  private static Exception withoutValue(Exception failure) {
    return failure instanceof UnusableValueException ? failure : new RedactedException(failure);
  }

  /** A finding of this class, whose message quotes nothing. */
  private static final class UnusableValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    UnusableValueException(String message) {
      super(message);
    }
  }
}
