package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.backend.ScratchCipher;
import dev.balsa.mvcc.bolt.BoltFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * The bytes of a backup: those of its own file, or of a temporary copy. A copy is encrypted,
 * because its blocks stay on the disk after it is deleted. Threads may read at the same time.
 *
 * @param cipher null for the backup's own file
 */
record BackupSource(FileChannel file, ScratchCipher cipher) implements BoltFile.Source {

  private static final int COPY_BYTES = 64 << 10;

  /** Fills a new copy. */
  void copyFrom(InputStream in) throws IOException {
    byte[] buffer = new byte[COPY_BYTES];
    for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; ) {
      ByteBuffer bytes = ByteBuffer.wrap(buffer, 0, count);
      cipher.crypt(bytes, file.position());
      while (bytes.hasRemaining()) {
        file.write(bytes);
      }
    }
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int from = target.position();
    int count = file.read(target, position);
    if (cipher != null && count > 0) {
      cipher.crypt(target.duplicate().flip().position(from), position);
    }
    return count;
  }

  /** All bytes, from the start. Need not be closed. */
  InputStream stream() {
    return new InputStream() {
      private long position;

      @Override
      public int read() throws IOException {
        byte[] one = readNBytes(1);
        return one.length == 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] target, int from, int length) throws IOException {
        int count = BackupSource.this.read(ByteBuffer.wrap(target, from, length), position);
        position += Math.max(0, count);
        return count;
      }
    };
  }

  @Override
  public long sizeBytes() throws IOException {
    return file.size();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
