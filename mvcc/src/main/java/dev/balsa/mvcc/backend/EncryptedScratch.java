package dev.balsa.mvcc.backend;

import java.nio.ByteBuffer;

/** Scratch space whose content is encrypted. Readers verify the content anyway. */
final class EncryptedScratch implements ScratchSpace {

  private final ScratchSpace raw;
  private final ScratchCipher cipher = new ScratchCipher();

  EncryptedScratch(ScratchSpace raw) {
    this.raw = raw;
  }

  @Override
  public boolean write(ByteBuffer bytes, long at, long position) {
    cipher.crypt(bytes, position);
    return raw.write(bytes, at, position);
  }

  @Override
  public boolean read(ByteBuffer target, long at, long position) {
    int from = target.position();
    if (!raw.read(target, at, position)) {
      return false;
    }
    cipher.crypt(target.duplicate().flip().position(from), position);
    return true;
  }

  @Override
  public long availableBytes() {
    return raw.availableBytes();
  }

  @Override
  public long sizeBytes() {
    return raw.sizeBytes();
  }

  @Override
  public int minValueBytes() {
    return raw.minValueBytes();
  }

  @Override
  public boolean tryAcquire(int bytes) {
    return raw.tryAcquire(bytes);
  }

  @Override
  public void clear() {
    raw.clear();
  }

  @Override
  public void close() {
    raw.close();
  }
}
