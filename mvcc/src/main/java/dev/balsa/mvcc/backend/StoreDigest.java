package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects records that were removed from an encrypted store, which the authentication of single
 * records cannot. It is an encrypted record that every batch updates:
 *
 * <pre>
 *   16 B   the XOR of a keyed hash of each record outside the history, with its ciphertext's tag
 *    8 B   a lower bound of the number of records in the history
 *    1 B   whether the next key has not been deleted
 *   rest   the highest key that the history has had
 * </pre>
 *
 * <p>Older releases ignore the digest and do not update it. They are recognized by the ciphertexts
 * of the metadata that they write with each entry, and the digest is then computed anew; so it is
 * while the store may contain plain text, which anyone can forge. Removing the digest itself does
 * not help an attacker, because the metadata says that there was one.
 *
 * <p>Not thread-safe.
 */
final class StoreDigest {

  /** No other record has this prefix, because the history is not stored in {@link Space#META}. */
  private static final byte[] KEY = RecordCodec.prefix(Space.KEY);

  private static final byte[] NOTHING = {};
  private static final int HASH_BYTES = 16;
  private static final byte[] ABSENT = new byte[HASH_BYTES];

  private final Backend raw;
  private final RecordCodec codec;

  private final byte[] sum = new byte[HASH_BYTES];
  private long versions;
  private byte[] newest = NOTHING;
  private boolean hasNewest;

  /** The hashes of the metadata records, which change with each batch, by stored key. */
  private final Map<ByteBuffer, byte[]> metadata = new HashMap<>();

  /** The hashes of other records that the current batch changes. */
  private final Map<ByteBuffer, byte[]> pending = new HashMap<>();

  /** The stored keys of metadata records that an older release wrote. */
  private final List<byte[]> older = new ArrayList<>();

  private long deletions;
  private boolean changed;

  private StoreDigest(Backend raw, RecordCodec codec) {
    this.raw = raw;
    this.codec = codec;
  }

  /**
   * Reads the digest of a store and compares it with all records outside the history.
   *
   * @throws MvccException CORRUPT if they differ
   */
  static StoreDigest verify(Backend raw, RecordCodec codec) {
    StoreDigest digest = new StoreDigest(raw, codec);
    if (codec.encrypts()) {
      raw.scan(Space.META, RecordCodec.endOf(Space.KEY), new byte[] {1}, digest::load);
      byte[] stored = raw.get(Space.META, KEY);
      if (codec.acceptsPlainText() || !digest.older.isEmpty()) {
        digest.countHistory();
      } else if (stored == null) {
        digest.requireEmpty();
      } else {
        digest.compare(ByteBuffer.wrap(codec.decrypt(KEY, stored).value()));
      }
    }
    return digest;
  }

  private boolean load(byte[] key, byte[] stored) {
    byte[] hash = codec.hash(key, stored, HASH_BYTES);
    toggle(hash);
    if (isMetadata(key)) {
      metadata.put(ByteBuffer.wrap(key), hash);
      if (codec.isFromOlderRelease(key, stored)) {
        older.add(key);
      }
    }
    return true;
  }

  private static boolean isMetadata(byte[] key) {
    return key[1] == Space.META.number();
  }

  private void countHistory() {
    raw.scan(
        Space.KEY,
        null,
        null,
        (key, value) -> {
          putVersion(key);
          return true;
        });
  }

  private void requireEmpty() {
    countHistory();
    if (versions > 0 || !Arrays.equals(sum, ABSENT)) {
      throw damaged("its digest is missing");
    }
  }

  private void compare(ByteBuffer stored) {
    byte[] expected = new byte[HASH_BYTES];
    versions = stored.get(expected).getLong();
    hasNewest = stored.get() != 0;
    newest = new byte[stored.remaining()];
    stored.get(newest);
    if (!Arrays.equals(expected, sum)) {
      throw damaged(
          "a record of authentication, users, roles, leases, members or metadata was deleted or"
              + " replaced by an earlier version");
    }
    if (hasNewest && raw.get(Space.KEY, newest) == null) {
      throw damaged("the latest history record was deleted");
    }
  }

  private static MvccException damaged(String reason) {
    return new MvccException(Kind.CORRUPT, "the encrypted store is damaged: " + reason);
  }

  /**
   * Stores the digest with the current key, and rewrites the metadata of an older release so that
   * the next start verifies it. Removes it while encryption is being disabled.
   */
  void renew() {
    Batch batch = new Batch();
    if (!codec.encrypts()) {
      batch.delete(Space.META, KEY);
    }
    for (byte[] key : older) {
      RecordCodec.Named record = codec.decrypt(key, raw.get(Space.META, key));
      put(batch, key, codec.encrypt(key, record.name(), record.value()));
    }
    older.clear();
    changed = true;
    appendTo(batch);
    raw.write(batch);
  }

  /** Whether an older release has written to the store, so that {@link #renew} is due. */
  boolean isOutdated() {
    return !older.isEmpty();
  }

  /**
   * Adds an encrypted record outside the history to a batch.
   *
   * @param stored its ciphertext; null to delete it
   */
  void put(Batch batch, byte[] key, byte[] stored) {
    if (stored == null) {
      batch.delete(Space.META, key);
    } else {
      batch.put(Space.META, key, stored);
    }
    if (!codec.encrypts()) {
      return;
    }
    byte[] hash = hash(key, stored);
    ByteBuffer name = ByteBuffer.wrap(key);
    byte[] before;
    if (isMetadata(key)) {
      before = stored == null ? metadata.remove(name) : metadata.put(name, hash);
      before = before == null ? ABSENT : before;
    } else {
      before = pending.put(name, hash);
      before = before == null ? hash(key, raw.get(Space.META, key)) : before;
    }
    toggle(before);
    toggle(hash);
    changed = true;
  }

  private byte[] hash(byte[] key, byte[] stored) {
    return stored == null ? ABSENT : codec.hash(key, stored, HASH_BYTES);
  }

  private void toggle(byte[] hash) {
    for (int i = 0; i < HASH_BYTES; i++) {
      sum[i] = (byte) (sum[i] ^ hash[i]);
    }
  }

  /** Counts a record of the history if it is certainly new, which needs no read. */
  void putVersion(byte[] key) {
    if (Arrays.compareUnsigned(key, newest) > 0) {
      newest = key;
      hasNewest = true;
      versions++;
      changed = true;
    }
  }

  void deleteVersion(byte[] key) {
    hasNewest &= !Arrays.equals(key, newest);
    countDeleted(1);
  }

  /** The records in the range are left to {@link #countDeleted}. */
  void deleteRange(byte[] from, byte[] to) {
    hasNewest &=
        Arrays.compareUnsigned(newest, from) < 0 || Arrays.compareUnsigned(newest, to) >= 0;
    changed = true;
  }

  void countDeleted(long records) {
    versions = Math.max(0, versions - records);
    deletions += records;
    changed |= records > 0;
  }

  /** Completes a batch, which must be written next. */
  void appendTo(Batch batch) {
    if (changed && codec.encrypts()) {
      ByteBuffer value = ByteBuffer.allocate(HASH_BYTES + Long.BYTES + 1 + newest.length);
      value.put(sum).putLong(versions).put((byte) (hasNewest ? 1 : 0)).put(newest);
      batch.put(Space.META, KEY, codec.encrypt(KEY, NOTHING, value.array()));
    }
    changed = false;
    pending.clear();
  }

  /** What a scan of the whole history that begins now must find. */
  HistoryCount historyCount() {
    return new HistoryCount(codec.encrypts() ? versions : 0, deletions);
  }

  /**
   * @param deletions the number of deletions before the scan
   */
  record HistoryCount(long versions, long deletions) {}

  /**
   * Checks the result of a scan, unless records were deleted meanwhile.
   *
   * @throws MvccException CORRUPT if records are missing
   */
  void verifyHistory(HistoryCount expected, long found) {
    if (deletions == expected.deletions() && found < expected.versions()) {
      throw damaged("the history has " + found + " records instead of " + expected.versions());
    }
  }
}
