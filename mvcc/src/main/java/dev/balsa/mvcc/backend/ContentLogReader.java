package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/** Writes a {@link ContentLog} to a backend as it arrives. Not thread-safe. */
public final class ContentLogReader {

  private final Backend target;
  private final ByteBuffer block =
      ByteBuffer.allocate(LogRecords.BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private final ByteArrayOutputStream change = new ByteArrayOutputStream();
  private boolean isInChange;

  public ContentLogReader(Backend target) {
    this.target = target;
  }

  /**
   * Takes the next bytes, which may be split anywhere.
   *
   * @throws MvccException CORRUPT if they are damaged
   */
  public void write(ByteBuffer bytes) {
    while (bytes.hasRemaining()) {
      int count = Math.min(bytes.remaining(), block.remaining());
      block.put(bytes.slice().limit(count));
      bytes.position(bytes.position() + count);
      if (!block.hasRemaining()) {
        readBlock();
      }
    }
  }

  /** Called after the last bytes. */
  public void finish() {
    readBlock();
    if (isInChange) {
      throw damaged("unexpected end of data");
    }
  }

  private void readBlock() {
    block.flip();
    while (block.remaining() >= LogRecords.HEADER_BYTES) {
      int checksum = block.getInt();
      int length = Short.toUnsignedInt(block.getShort());
      int type = block.get();
      if (length > block.remaining()) {
        throw damaged("record is longer than its block");
      }
      CRC32C crc = new CRC32C();
      crc.update(type);
      crc.update(block.array(), block.position(), length);
      if (LogRecords.masked(crc) != checksum) {
        throw damaged("record checksum mismatch");
      }
      boolean begins = type == LogRecords.WHOLE || type == LogRecords.FIRST;
      if (begins == isInChange || type > LogRecords.LAST) {
        throw damaged("unexpected record of type " + type);
      }
      change.write(block.array(), block.position(), length);
      block.position(block.position() + length);
      isInChange = type == LogRecords.FIRST || type == LogRecords.MIDDLE;
      if (!isInChange) {
        target.write(Batch.decode(change.toByteArray()));
        change.reset();
      }
    }
    block.clear();
  }

  private static MvccException damaged(String reason) {
    return new MvccException(Kind.CORRUPT, "the received snapshot is damaged: " + reason);
  }
}
