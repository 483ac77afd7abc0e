package dev.balsa.wal;

import dev.balsa.wal.disk.DamagedBlockException;
import dev.balsa.wal.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads the records of one segment strictly: a frame must be exactly what {@link RecordWriter}
 * writes for the same data.
 *
 * <p>{@link #array} contains the data of the current record until the next call.
 */
final class RecordReader {

  /** The result of reading at {@link #offset}. */
  enum Outcome {
    /** A complete record with a valid checksum. */
    RECORD,
    /** No record begins here: a zero length, or the end of the file. */
    END,
    /** Not a valid record; {@link #problem} says why. */
    BROKEN
  }

  private static final int INITIAL_BYTES = 1 << 18;

  private final DiskFile file;
  private final long sizeBytes;
  private byte[] bytes;
  private ByteBuffer buffer;
  private long bufferStart;
  private long offset;
  private long end;
  private final FrameHeader header = new FrameHeader();
  private String problem;

  /** Whether a later part cannot be read; then the records before it are read one by one. */
  private boolean damageAhead;

  RecordReader(DiskFile file) throws IOException {
    this(file, 0);
  }

  /**
   * @param start where a record begins
   */
  RecordReader(DiskFile file, long start) throws IOException {
    this.file = file;
    this.end = start;
    this.sizeBytes = file.sizeBytes();
    this.bytes = new byte[(int) Math.min(INITIAL_BYTES, Math.max(0, sizeBytes - start))];
    this.buffer = view(bytes).limit(0);
  }

  /** Reads the next record and adds its data to the running checksum. */
  Outcome next(RollingCrc crc) throws IOException {
    offset = end;
    if (sizeBytes - offset < FrameHeader.LENGTH_FIELD_BYTES) {
      return Outcome.END;
    }
    load(FrameHeader.LENGTH_FIELD_BYTES);
    if (buffer.getLong(at()) == 0) {
      return Outcome.END;
    }
    problem = header.parseLength(buffer.getLong(at()), sizeBytes - offset);
    if (problem != null) {
      return Outcome.BROKEN;
    }
    load((int) header.frameBytes());
    problem = header.parseRecord(bytes, at());
    if (problem != null) {
      return Outcome.BROKEN;
    }
    if (header.type() != RecordType.CRC) {
      crc.update(array(), dataOffset(), dataLength());
      if (crc.value() != header.crc()) {
        problem = "checksum mismatch";
        return Outcome.BROKEN;
      }
    }
    problem = header.checkPadding(bytes, at());
    if (problem != null) {
      return Outcome.BROKEN;
    }
    end = offset + header.frameBytes();
    return Outcome.RECORD;
  }

  RecordType type() {
    return header.type();
  }

  /** The checksum stored in the record. */
  int crc() {
    return header.crc();
  }

  byte[] array() {
    return bytes;
  }

  int dataOffset() {
    return at() + header.dataOffset();
  }

  int dataLength() {
    return header.dataLength();
  }

  /** Offset of the current frame in the file. */
  long offset() {
    return offset;
  }

  /** Offset of the end of the last complete record. */
  long end() {
    return end;
  }

  String problem() {
    return problem;
  }

  private int at() {
    return (int) (offset - bufferStart);
  }

  /** Loads {@code count} bytes from {@link #offset} into the buffer. */
  private void load(int count) throws IOException {
    if (offset + count <= bufferStart + buffer.limit()) {
      return;
    }
    if (count > buffer.capacity()) {
      bytes = new byte[Math.max(count, (int) Math.min(2L * bytes.length, 1 << 30))];
      buffer = view(bytes);
    }
    int wanted = (int) Math.min(damageAhead ? count : buffer.capacity(), sizeBytes - offset);
    buffer.clear().limit(wanted);
    bufferStart = offset;
    try {
      file.read(buffer, offset);
    } catch (DamagedBlockException e) {
      if (damageAhead) {
        throw e;
      }
      damageAhead = true;
      file.read(buffer.clear().limit(count), offset);
    }
    buffer.flip();
    if (buffer.limit() < count) {
      throw new EOFException(file.path() + " was truncated while it was being read");
    }
  }

  private static ByteBuffer view(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
