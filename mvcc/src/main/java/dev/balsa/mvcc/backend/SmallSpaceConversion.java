package dev.balsa.mvcc.backend;

/**
 * Rewrites all records other than the history in the form in which new ones are stored: encrypted
 * with the current key, or in plain text while encryption is being disabled. After an interruption
 * it starts over and skips what is done.
 */
final class SmallSpaceConversion {

  private static final int BATCH_BYTES = 256 << 10;

  private final Backend raw;
  private final RecordCodec codec;
  private final StoreDigest digest;
  private final SmallSpaces target;
  private final Batch batch = new Batch();

  SmallSpaceConversion(Backend raw, RecordCodec codec, StoreDigest digest) {
    this.digest = digest;
    this.raw = raw;
    this.codec = codec;
    this.target = SmallSpaces.converted(raw, codec, digest);
  }

  void run() {
    if (codec.encrypts()) {
      SmallSpaces.mark(raw, batch);
    }
    if (codec.encrypts() && codec.acceptsPlainText()) {
      for (Space space : Space.values()) {
        if (space != Space.KEY) {
          byte[] from = space == Space.META ? new byte[] {1} : null;
          raw.scan(space, from, null, (name, value) -> encrypt(space, name, value));
        }
      }
    }
    for (Space space : Space.values()) {
      if (space != Space.KEY) {
        raw.scan(
            Space.META,
            RecordCodec.prefix(space),
            RecordCodec.endOf(space),
            (key, stored) ->
                (codec.encrypts() && codec.isCurrent(stored)) || rewrite(space, key, stored));
      }
    }
    write();
  }

  private boolean encrypt(Space space, byte[] name, byte[] value) {
    if (!SmallSpaces.isFormat(space, name)) {
      batch.delete(space, name);
      target.put(batch, space, name, value);
      writeIfFull();
    }
    return true;
  }

  private boolean rewrite(Space space, byte[] key, byte[] stored) {
    RecordCodec.Named record = codec.decrypt(key, stored);
    digest.put(batch, key, null);
    target.put(batch, space, record.name(), record.value());
    writeIfFull();
    return true;
  }

  private void writeIfFull() {
    if (batch.sizeBytes() >= BATCH_BYTES) {
      write();
    }
  }

  private void write() {
    if (!batch.isEmpty()) {
      digest.appendTo(batch);
      raw.write(batch);
      batch.clear();
    }
  }
}
