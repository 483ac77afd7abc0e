package dev.balsa.client;

import dev.balsa.api.RedactedException;
import dev.balsa.api.UnusableValueException;
import dev.balsa.api.WellFormedText;
import dev.balsa.client.json.JsonCodec;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of a {@link SharedMap} to the bytes that are stored, and back. Thread-safe,
 * as its functions must be. For JSON without a mapper of your own, {@link Kv#map(String, Class)}
 * needs none.
 *
 * <pre>{@code
 * ValueCodec<Item> json =
 *     ValueCodec.ofJson(mapper::writeValueAsString, text -> mapper.readValue(text, Item.class));
 * ValueCodec<Order> proto = ValueCodec.ofBytes(Order::toByteArray, Order::parseFrom);
 * }</pre>
 *
 * <p>If a function throws, the client reports the key, and the exception's type, stack trace and
 * position in the text, and the field if Jackson or Gson names it. It leaves out the message,
 * because parsers quote their input there.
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

  /** One object, so that maps of text may lie inside each other. */
  private static final ValueCodec<String> TEXT = ofText(value -> value, text -> text);

  private final Converter<V, Bytes> encoder;
  private final Converter<Bytes, V> decoder;

  /** Null if updates keep nothing of the stored bytes. */
  private final @Nullable JsonCodec<V> json;

  /**
   * What the last update of any key has encoded, if that cannot have unknown fields. A record with
   * these bytes needs no merge, which helps consecutive updates of one record.
   */
  private volatile @Nullable Bytes lastPlain;

  private ValueCodec(
      Converter<V, Bytes> encoder, Converter<Bytes, V> decoder, @Nullable JsonCodec<V> json) {
    this.json = json;
    this.encoder = encoder;
    this.decoder = decoder;
  }

  /** Returns a codec that stores strings in UTF-8. */
  public static ValueCodec<String> text() {
    return TEXT;
  }

  /** Returns a codec that stores values as text in UTF-8. For JSON, use {@link #ofJson}. */
  public static <V> ValueCodec<V> ofText(
      Converter<? super V, String> format, Converter<String, ? extends V> parse) {
    return new ValueCodec<>(
        value -> utf8(format.convert(value)), bytes -> parse.convert(textOf(bytes)), null);
  }

  /**
   * Returns a codec that stores values as JSON, with any library that ignores unknown fields. It
   * lets old and new versions of a class update the same records: a read gives what was stored, and
   * an update stores exactly what its function changed, or the call fails and names the field.
   *
   * <p><b>Writes.</b> The codec reads each value back, and compares the two field by field: times
   * by instant, numbers by value, and no transient fields. At the first difference, the write fails
   * with {@link IllegalArgumentException}. On the module path, open the package of your classes to
   * {@code balsa.client}.
   *
   * <p><b>Reads.</b> The codec compares the stored JSON with what its object writes. The record is
   * unreadable if the library or the class turns a value into null, drops an element, cuts off a
   * fraction, or puts a default in the place of a new enum constant. A name that differs only in
   * letter case, inner underscores or dashes is read, which takes a second pass.
   *
   * <p><b>Updates.</b> {@link SharedMap#compute}, {@link SharedMap#replace} and an {@code Stm}
   * write only what the update has changed. They keep the fields that the class does not know, at
   * any depth and with exact numbers, for a value that stays under its field or map key and keeps
   * its class. A {@code put} or an unconditional {@code putOp} replaces the whole record, and a
   * copy under another ID has only the fields that the class knows.
   *
   * <p><b>Lists and sets.</b> An element that stays equal keeps its unknown fields, wherever in the
   * record it moves. A changed one keeps them only if it stays in its list, and its class has a
   * {@link ListKey}. Otherwise the update fails with {@link IllegalArgumentException} if it changes
   * an element with unknown fields, or removes it and adds another. It also fails if it removes
   * only some of several equal elements whose unknown fields differ, or if it removes a field or
   * entry with unknown fields and adds an equal value elsewhere.
   *
   * <p><b>Aliases.</b> An update of a renamed field goes under the name that is stored, so old
   * instances see it. They cannot see a value that a new instance has first stored under the new
   * name. If they then set the field, the record has two values for it, and is unreadable for new
   * instances. Keeping the stored name avoids that.
   */
  public static <V> ValueCodec<V> ofJson(
      Converter<? super V, String> format, Converter<String, ? extends V> parse) {
    return of(JsonCodec.<V>of(format::convert, parse::convert));
  }

  /** Returns the codec with Balsa's own format. */
  static <V> ValueCodec<V> of(Class<V> type) {
    return of(
        JsonCodec.of(
            type,
            Bytes.class,
            bytes -> Base64.getEncoder().encodeToString(bytes.toByteArray()),
            text -> Bytes.wrap(Base64.getDecoder().decode(text))));
  }

  private static <V> ValueCodec<V> of(JsonCodec<V> json) {
    return new ValueCodec<>(
        value -> utf8(json.write(value)), bytes -> json.read(textOf(bytes), false), json);
  }

  /** Returns a codec that stores values in a binary format. */
  public static <V> ValueCodec<V> ofBytes(
      Converter<? super V, byte[]> format, Converter<byte[], ? extends V> parse) {
    return new ValueCodec<>(
        value -> Bytes.of(format.convert(value)),
        bytes -> parse.convert(bytes.toByteArray()),
        null);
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
    if (json == null) {
      return encoded;
    }
    boolean keepsNothing = stored == null || stored.equals(lastPlain);
    lastPlain = json.readsAllItWrites() ? encoded : null;
    return keepsNothing ? encoded : mergeJson(key, stored, encoded);
  }

  /** Whether an update may keep something of the stored bytes. */
  boolean merges() {
    return json != null;
  }

  /** Whether an update has nothing to keep of these bytes. It spares a merge their second parse. */
  boolean isPlain(Bytes stored, V decoded) {
    try {
      return json == null || stored.equals(lastPlain) || json.isPlain(stored.utf8(), decoded);
    } catch (Exception e) {
      return false; // the merge reports it, unless the update removes the record
    }
  }

  private Bytes mergeJson(Bytes key, Bytes stored, Bytes encoded) {
    try {
      return utf8(json.merge(textOf(stored), encoded.utf8()));
    } catch (Exception e) {
      V unused = decode(key, stored); // an unreadable record fails as it does for any other call
      Exception cause = withoutValue(e);
      throw new IllegalArgumentException(
          "cannot keep the unknown fields of the key " + key + ": " + cause.getMessage(), cause);
    }
  }

  V decode(Bytes key, Bytes stored) {
    return decode(key, stored, false);
  }

  /**
   * Any error of the codec but a full heap makes the record unreadable, so that no cache, feed or
   * listener skips it or stops.
   *
   * @param shared whether a cache will give the value to many readers
   */
  V decode(Bytes key, Bytes stored, boolean shared) {
    try {
      V value = shared && json != null ? json.read(textOf(stored), true) : decoder.convert(stored);
      if (value == null) {
        throw new UnusableValueException("the codec returned null");
      }
      return value;
    } catch (OutOfMemoryError full) {
      throw full;
    } catch (Exception | Error e) {
      Exception cause = withoutValue(e);
      throw new InvalidRequestException(
              "cannot decode the value of the key " + key + ": " + cause.getMessage(), cause)
          .about(key);
    }
  }

  private static Exception withoutValue(Throwable failure) {
    return failure instanceof UnusableValueException own ? own : new RedactedException(failure);
  }
}
