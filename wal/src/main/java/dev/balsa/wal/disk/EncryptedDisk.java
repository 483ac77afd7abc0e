package dev.balsa.wal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;

/**
 * A disk that encrypts and authenticates the contents of files. Names stay readable.
 *
 * <p>Every file says in its header whether and with which key it is encrypted, so files of several
 * keys and plain ones can be side by side while a key is replaced. {@link EncryptedFile} describes
 * the format.
 */
public final class EncryptedDisk extends ForwardingDisk {

  /** How much {@link #rewrite} copies at once. */
  private static final int COPY_BYTES = 1 << 20;

  private final FileKeys keys;

  /** Encrypts files on {@code disk}. */
  public EncryptedDisk(Disk disk, FileKeys keys) {
    super(disk);
    this.keys = Objects.requireNonNull(keys);
  }

  @Override
  public DiskFile open(Path file, Access access) throws IOException {
    DiskFile opened = super.open(file, access);
    if (!keys.covers(file)) {
      return opened;
    }
    try {
      if (access == Access.CREATE) {
        return keys.currentKey() == FileKeys.NONE
            ? opened
            : encrypted(opened, FileHeader.create(opened, keys));
      }
      FileHeader header = FileHeader.read(opened, keys);
      if (header != null) {
        return encrypted(opened, header);
      }
      if (!keys.acceptsPlainText()) {
        throw new DamagedBlockException(
            file, 0, "the file is not encrypted, but the directory is fully encrypted");
      }
      return opened;
    } catch (IOException | RuntimeException | Error e) {
      opened.close();
      throw e;
    }
  }

  private DiskFile encrypted(DiskFile file, FileHeader header) throws IOException {
    // Where an open file cannot be replaced, the end of the log is rewritten in place.
    int maxUnitBlocks = replacesOpenFiles() ? BlockCipher.MAX_UNIT_BLOCKS : 1;
    return new EncryptedFile(file, header, keys, maxUnitBlocks);
  }

  /**
   * Whether a file is stored as a new one would be: encrypted with the current key, or in plain
   * text if there is none.
   */
  public boolean isCurrent(Path file) throws IOException {
    if (!keys.covers(file)) {
      return true;
    }
    try (DiskFile opened = super.open(file, Access.READ)) {
      return FileHeader.keyOf(opened) == keys.currentKey();
    }
  }

  /**
   * Replaces a file by a copy that is encrypted with the current key, or in plain text if there is
   * none. After a crash there is either the old file or the new one.
   *
   * @param temporary a name in the same directory, which is overwritten
   */
  public void rewrite(Path file, Path temporary) throws IOException {
    if (exists(temporary)) {
      delete(temporary);
    }
    try (DiskFile from = open(file, Access.READ);
        DiskFile to = open(temporary, Access.CREATE)) {
      long size = from.sizeBytes();
      ByteBuffer part = ByteBuffer.allocate((int) Math.min(COPY_BYTES, size));
      for (long at = 0; at < size; at += part.capacity()) {
        part.clear().limit((int) Math.min(part.capacity(), size - at));
        from.read(part, at);
        int end = part.position();
        while (end > 0 && part.get(end - 1) == 0) {
          end--; // a log is mostly zeros, which need not be written
        }
        to.write(part.position(0).limit(end), at);
      }
      to.resize(size);
      to.sync();
    }
    rename(temporary, file);
    syncDirectory(file.toAbsolutePath().getParent());
  }
}
