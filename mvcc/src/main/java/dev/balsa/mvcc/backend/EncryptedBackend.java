package dev.balsa.mvcc.backend;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A backend whose records are encrypted and authenticated in another backend.
 *
 * <pre>
 *   record                   stored in            under                                 as
 *   of the history           the same space       its revision                          ciphertext of the value
 *   of the other spaces      {@link Space#META}   00 | space, 1 B | name or pseudonym   ciphertext, see {@link RecordCodec}
 *   {@code balsaFormat}      the same space       its name                              "2" instead of "1"
 * </pre>
 *
 * <p>So revisions, the names of metadata records and the sizes and numbers of records stay
 * readable. Each ciphertext is bound to the key that it is stored under, and the {@link
 * StoreDigest} detects missing records. A checkpoint can only be read with the same keys.
 *
 * <p>If the cipher accepts plain text or has several keys, or no longer encrypts, existing records
 * are rewritten: those of the small spaces while the backend is opened, those of the history by
 * {@link #reencryption()}, while the backend is in use.
 */
public final class EncryptedBackend extends ForwardingBackend {

  private final Backend raw;
  private final RecordCodec codec;
  private final SmallSpaces small;

  /** Guarded by {@link #writing}. */
  private final StoreDigest digest;

  private final OpenSnapshots snapshots = new OpenSnapshots();

  /**
   * Held while records are written, so that rewriting never restores a deleted one. Fair, so that
   * the apply thread does not wait for more than one small batch.
   */
  private final ReentrantLock writing = new ReentrantLock(true);

  private final Reencryption reencryption;
  private final ScratchSpace scratch;

  /** The batch in its stored form. Guarded by {@link #writing}. */
  private final Batch stored = new Batch();

  private EncryptedBackend(Backend raw, RecordCodec codec, StoreDigest digest, SmallSpaces small) {
    super(raw);
    this.digest = digest;
    this.raw = raw;
    this.codec = codec;
    this.small = small;
    this.reencryption = new Reencryption(raw, codec, small, snapshots, writing);
    this.scratch = new EncryptedScratch(raw.scratch());
  }

  /**
   * Opens a backend and first rewrites the small spaces if necessary.
   *
   * @param raw opens the backend that holds the stored records; called twice if records were
   *     rewritten, because RocksDB's manifest contains names until the next start
   * @throws dev.balsa.mvcc.MvccException CORRUPT if a record is missing
   */
  public static EncryptedBackend open(Supplier<? extends Backend> raw, RecordCipher cipher) {
    Backend opened = raw.get();
    RecordCodec codec = new RecordCodec(cipher);
    boolean complete = false;
    try {
      StoreDigest digest = StoreDigest.verify(opened, codec);
      if (!codec.isSettled() || digest.isOutdated()) {
        digest.renew();
        new SmallSpaceConversion(opened, codec, digest).run();
        opened.flush();
        opened.purge(false);
        opened.close();
        opened = raw.get();
        digest = StoreDigest.verify(opened, codec);
      }
      EncryptedBackend backend =
          new EncryptedBackend(opened, codec, digest, SmallSpaces.converted(opened, codec, digest));
      complete = true;
      return backend;
    } finally {
      if (!complete) {
        opened.discard();
      }
    }
  }

  /**
   * Decrypts a backend that is open for reading only; rewrites nothing.
   *
   * @throws dev.balsa.mvcc.MvccException CORRUPT if a record is missing; {@code raw} is discarded
   */
  public static EncryptedBackend readOnly(Backend raw, RecordCipher cipher) {
    RecordCodec codec = new RecordCodec(cipher);
    try {
      StoreDigest digest = StoreDigest.verify(raw, codec);
      return new EncryptedBackend(raw, codec, digest, SmallSpaces.unconverted(codec, digest));
    } catch (RuntimeException | Error e) {
      raw.discard();
      throw e;
    }
  }

  /**
   * Marks an encrypted backend without a format version, on disk, too. Otherwise, if the process
   * were killed before the first flush, earlier releases would take the store for a lost one, and
   * advise the operator to remove the member.
   */
  public void markNew() {
    Batch batch = new Batch();
    if (codec.encrypts() && SmallSpaces.markNew(raw, batch)) {
      raw.write(batch);
      raw.flush();
    }
  }

  /** The rewriting of the history with the current key. */
  public Reencryption reencryption() {
    return reencryption;
  }

  @Override
  public byte[] get(Space space, byte[] key) {
    if (space != Space.KEY) {
      return small.get(RawReader.of(raw), space, key);
    }
    byte[] value = raw.get(space, key);
    return value == null ? null : codec.decryptVersion(key, value);
  }

  @Override
  public List<byte[]> getVersions(List<byte[]> keys, long maxBytes) {
    List<byte[]> values = new ArrayList<>(keys.size());
    for (byte[] value : raw.getVersions(keys, maxBytes)) {
      values.add(value == null ? null : codec.decryptVersion(keys.get(values.size()), value));
    }
    return values;
  }

  @Override
  public void scan(Space space, byte[] from, byte[] to, Visitor visitor) {
    if (space == Space.KEY && from == null && to == null) {
      scanHistory(visitor);
    } else if (space == Space.KEY) {
      raw.scan(
          space, from, to, (key, value) -> visitor.visit(key, codec.decryptVersion(key, value)));
    } else {
      small.scan(RawReader.of(raw), space, from, to, visitor);
    }
  }

  /** Scans the whole history, which shows whether records are missing. */
  private void scanHistory(Visitor visitor) {
    StoreDigest.HistoryCount expected;
    writing.lock();
    try {
      expected = digest.historyCount();
    } finally {
      writing.unlock();
    }
    long[] found = {0};
    boolean[] complete = {true};
    raw.scan(
        Space.KEY,
        null,
        null,
        (key, value) -> {
          found[0]++;
          complete[0] = visitor.visit(key, codec.decryptVersion(key, value));
          return complete[0];
        });
    if (complete[0]) {
      writing.lock();
      try {
        digest.verifyHistory(expected, found[0]);
      } finally {
        writing.unlock();
      }
    }
  }

  @Override
  public void write(Batch batch) {
    writing.lock();
    try {
      stored.clear();
      batch.forEach(
          new Batch.Handler() {
            @Override
            public void put(Space space, byte[] key, byte[] value) {
              small.put(stored, space, key, value);
            }

            @Override
            public void put(Space space, byte[] key, byte[] source, int from, int length) {
              if (space == Space.KEY) {
                digest.putVersion(key);
                codec.putVersion(stored, key, source, from, length);
              } else {
                Batch.Handler.super.put(space, key, source, from, length);
              }
            }

            @Override
            public void delete(Space space, byte[] key) {
              if (space == Space.KEY) {
                digest.deleteVersion(key);
                stored.delete(space, key);
              } else {
                small.delete(stored, space, key);
              }
            }

            @Override
            public void deleteVersions(byte[] from, byte[] to) {
              digest.deleteRange(from, to);
              stored.deleteVersions(from, to, 0);
            }
          });
      digest.countDeleted(batch.versionsInRanges());
      digest.appendTo(stored);
      raw.write(stored);
    } finally {
      writing.unlock();
    }
  }

  @Override
  public BackendSnapshot snapshot() {
    long number = snapshots.add();
    BackendSnapshot taken = null;
    try {
      taken = raw.snapshot();
      return new EncryptedSnapshot(taken, codec, small, () -> snapshots.remove(number));
    } finally {
      if (taken == null) {
        snapshots.remove(number);
      }
    }
  }

  /** Counts a record once while it is being rewritten, so that rewriting uses up no quota. */
  @Override
  public long sizeBytes() {
    long size = raw.sizeBytes();
    return size - Math.min(size / 2, reencryption.duplicateBytes());
  }

  /** The size with both copies of rewritten records. */
  public long storedBytes() {
    return raw.sizeBytes();
  }

  @Override
  public long sizeInUseBytes(long historyRecords) {
    return Math.min(sizeBytes(), raw.sizeInUseBytes(historyRecords));
  }

  @Override
  public ScratchSpace scratch() {
    return scratch;
  }
}
