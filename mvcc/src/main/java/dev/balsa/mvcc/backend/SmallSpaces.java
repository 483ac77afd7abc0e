package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.backend.Backend.Visitor;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The records of an {@link EncryptedBackend} other than the history. Their names are encrypted,
 * too, so a scan decrypts and sorts a whole space; the spaces are small or rarely scanned. Any
 * thread may read; one at a time writes.
 */
final class SmallSpaces {

  /**
   * The record with the format's version. It always stays in plain text, and an encrypted store has
   * another version, so that earlier releases refuse it.
   */
  private static final byte[] FORMAT = "balsaFormat".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] PLAIN = {'1'};
  private static final byte[] ENCRYPTED = {'2'};

  private final RecordCodec codec;
  private final StoreDigest digest;

  /** Whether all records have the form in which new ones are stored. */
  private final boolean isConverted;

  /** Whether the format's version is that of an encrypted store. */
  private volatile boolean isMarked;

  private SmallSpaces(
      RecordCodec codec, StoreDigest digest, boolean isConverted, boolean isMarked) {
    this.codec = codec;
    this.digest = digest;
    this.isConverted = isConverted;
    this.isMarked = isMarked;
  }

  /** The spaces after a {@link SmallSpaceConversion}. */
  static SmallSpaces converted(Backend raw, RecordCodec codec, StoreDigest digest) {
    byte[] format = raw.get(Space.META, FORMAT);
    return new SmallSpaces(
        codec, digest, true, codec.encrypts() || Arrays.equals(format, ENCRYPTED));
  }

  /** The spaces of a backend that is only read and may contain records in several forms. */
  static SmallSpaces unconverted(RecordCodec codec, StoreDigest digest) {
    return new SmallSpaces(codec, digest, codec.isSettled(), true);
  }

  static boolean isFormat(Space space, byte[] name) {
    return space == Space.META && Arrays.equals(name, FORMAT);
  }

  /** Marks the store as encrypted, if it has a format version. */
  static void mark(Backend raw, Batch batch) {
    if (Arrays.equals(raw.get(Space.META, FORMAT), PLAIN)) {
      batch.put(Space.META, FORMAT, ENCRYPTED);
    }
  }

  /** Marks the store as encrypted if it has no format version yet; returns whether it had none. */
  static boolean markNew(Backend raw, Batch batch) {
    if (raw.get(Space.META, FORMAT) != null) {
      return false;
    }
    batch.put(Space.META, FORMAT, ENCRYPTED);
    return true;
  }

  /** Removes the mark after the last encrypted record has been rewritten in plain text. */
  void unmark(Backend raw) {
    if (isMarked && !codec.encrypts()) {
      isMarked = false;
      if (Arrays.equals(raw.get(Space.META, FORMAT), ENCRYPTED)) {
        Batch batch = new Batch();
        batch.put(Space.META, FORMAT, PLAIN);
        raw.write(batch);
      }
    }
  }

  private static byte[] plainFormat(byte[] stored) {
    return Arrays.equals(stored, ENCRYPTED) ? PLAIN : stored;
  }

  byte[] get(RawReader raw, Space space, byte[] name) {
    if (isFormat(space, name)) {
      return plainFormat(raw.get(space, name));
    }
    if (!isConverted) {
      return load(raw, space).get(name);
    }
    if (!codec.encrypts()) {
      return raw.get(space, name);
    }
    byte[] key = codec.storedKey(space, name);
    byte[] stored = raw.get(Space.META, key);
    return stored == null ? null : codec.decrypt(key, stored).value();
  }

  void scan(RawReader raw, Space space, byte[] from, byte[] to, Visitor visitor) {
    if (from != null && to != null && Arrays.compareUnsigned(from, to) >= 0) {
      return;
    }
    NavigableMap<byte[], byte[]> records = load(raw, space);
    if (from != null) {
      records = records.tailMap(from, true);
    }
    if (to != null) {
      records = records.headMap(to, false);
    }
    for (Map.Entry<byte[], byte[]> record : records.entrySet()) {
      if (!visitor.visit(record.getKey(), record.getValue())) {
        return;
      }
    }
  }

  /** All records of a space by name, whatever their form. */
  NavigableMap<byte[], byte[]> load(RawReader raw, Space space) {
    NavigableMap<byte[], byte[]> records = new TreeMap<>(Arrays::compareUnsigned);
    if (!isConverted || !codec.encrypts()) {
      byte[] from = space == Space.META ? new byte[] {1} : null;
      raw.scan(
          space,
          from,
          null,
          (name, value) -> {
            records.put(name, value);
            return true;
          });
    }
    if (space == Space.META) {
      byte[] format = plainFormat(raw.get(space, FORMAT));
      if (format != null) {
        records.put(FORMAT, format);
      }
    }
    if (!isConverted || codec.encrypts()) {
      raw.scan(
          Space.META,
          RecordCodec.prefix(space),
          RecordCodec.endOf(space),
          (key, stored) -> {
            RecordCodec.Named record = codec.decrypt(key, stored);
            records.put(record.name(), record.value());
            return true;
          });
    }
    return records;
  }

  void put(Batch target, Space space, byte[] name, byte[] value) {
    if (isFormat(space, name)) {
      target.put(space, name, isMarked && Arrays.equals(value, PLAIN) ? ENCRYPTED : value);
    } else if (codec.encrypts()) {
      byte[] key = codec.storedKey(space, name);
      digest.put(target, key, codec.encrypt(key, name, value));
    } else {
      target.put(space, name, value);
    }
  }

  void delete(Batch target, Space space, byte[] name) {
    if (codec.encrypts() && !isFormat(space, name)) {
      digest.put(target, codec.storedKey(space, name), null);
    } else {
      target.delete(space, name);
    }
  }
}
