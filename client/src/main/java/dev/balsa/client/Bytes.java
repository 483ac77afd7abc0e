package dev.balsa.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.balsa.api.WellFormedText;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sequence of bytes, used for keys and values.
 *
 * <p>The order is that in which servers sort keys: lexicographic, by unsigned bytes. Thread-safe.
 */
public final class Bytes implements Comparable<Bytes> {

  /** The empty sequence. */
  public static final Bytes EMPTY = new Bytes(ByteString.EMPTY);

  private final ByteString bytes;

  /** 0 until it is needed. Threads may race to compute it, as for a string's hash code. */
  private int idHash;

  private Bytes(ByteString bytes) {
    this.bytes = bytes;
  }

  /**
   * Returns the UTF-8 bytes of a string.
   *
   * @throws IllegalArgumentException if it has half of a surrogate pair, as does every method of
   *     the client that takes a key, a name or a value as a string
   */
  public static Bytes of(String text) {
    return from(ByteString.copyFromUtf8(WellFormedText.require(text)));
  }

  /** Returns a copy of an array. */
  public static Bytes of(byte[] bytes) {
    return from(ByteString.copyFrom(bytes));
  }

  /** Wraps an array without copying it. The caller must not modify the array afterwards. */
  public static Bytes wrap(byte[] bytes) {
    return from(UnsafeByteOperations.unsafeWrap(bytes));
  }

  /** Wraps a protobuf {@code ByteString} without copying it. */
  public static Bytes from(ByteString bytes) {
    return bytes.isEmpty() && EMPTY != null ? EMPTY : new Bytes(bytes);
  }

  /** Returns a protobuf {@code ByteString} without copying the bytes. */
  public ByteString toByteString() {
    return bytes;
  }

  /** Returns a copy as an array. */
  public byte[] toByteArray() {
    return bytes.toByteArray();
  }

  /** Decodes the bytes as UTF-8; invalid bytes become U+FFFD. */
  public String utf8() {
    return bytes.toStringUtf8();
  }

  /** Returns the number of bytes. */
  public int size() {
    return bytes.size();
  }

  /** Returns whether there are no bytes. */
  public boolean isEmpty() {
    return bytes.isEmpty();
  }

  /** Returns the byte at an index. */
  public byte at(int index) {
    return bytes.byteAt(index);
  }

  /** Returns whether these bytes start with a prefix. */
  public boolean startsWith(Bytes prefix) {
    return bytes.startsWith(prefix.bytes);
  }

  /** Returns these bytes followed by others. */
  public Bytes plus(Bytes more) {
    return from(bytes.concat(more.bytes));
  }

  /** Returns these bytes followed by the UTF-8 bytes of a string. */
  public Bytes plus(String more) {
    return plus(of(more));
  }

  /** Returns the bytes from an index to the end. */
  public Bytes from(int index) {
    return from(bytes.substring(index));
  }

  /**
   * Returns the end of the range of keys with this prefix: the smallest key greater than all of
   * them. It is these bytes with the last one that is not {@code 0xff} incremented and the rest cut
   * off; empty if all are {@code 0xff}.
   */
  public Bytes afterPrefix() {
    for (int last = bytes.size() - 1; last >= 0; last--) {
      if (bytes.byteAt(last) != (byte) 0xff) {
        byte[] end = bytes.substring(0, last + 1).toByteArray();
        end[last]++;
        return wrap(end);
      }
    }
    return EMPTY;
  }

  @Override
  public int compareTo(Bytes other) {
    return ByteString.unsignedLexicographicalComparator().compare(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Bytes that && bytes.equals(that.bytes);
  }

  @Override
  public int hashCode() {
    return bytes.hashCode();
  }

  /** Returns {@link IdHash#of(byte[])}, which takes longer than the rest of a cache's read. */
  int idHash() {
    int hash = idHash;
    if (hash == 0) {
      hash = IdHash.of(toByteArray());
      idHash = hash;
    }
    return hash;
  }

  /**
   * Returns the bytes as text, or, if they are not printable UTF-8, as ASCII with {@code \xNN}
   * escapes.
   */
  @Override
  public String toString() {
    if (bytes.isValidUtf8()) {
      String text = bytes.toStringUtf8();
      if (text.chars().noneMatch(Character::isISOControl)) {
        return text;
      }
    }
    StringBuilder escaped = new StringBuilder();
    for (byte each : bytes) {
      if (each >= ' ' && each < 0x7f) {
        escaped.append((char) each);
      } else {
        escaped.append(String.format("\\x%02x", each));
      }
    }
    return escaped.toString();
  }
}
