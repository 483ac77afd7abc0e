package dev.balsa.wal;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Encodes records into one reused buffer and writes many of them to the file in one call.
 *
 * <pre>
 *   0        8                                                        multiple of 8
 *   +--------+--------------------------------------------------------+--------+
 *   | length | 08 type  10 crc  [1a size data ...]                    | zeros  |
 *   +--------+--------------------------------------------------------+--------+
 *    little    a protobuf message of L bytes, numbers as varints       0 to 7
 *    endian
 *
 *   length = L in the low 56 bits; the top byte is 0 without padding, else 0x80 | padding
 *   crc    = CRC-32C of the data of all records up to this one, across segments
 * </pre>
 *
 * <p>An entry's bytes are copied once and nothing is allocated per record. Not thread-safe.
 */
final class RecordWriter {

  private static final int INITIAL_BYTES = 1 << 16;

  /** A batch up to this size is written in one call; a larger one in several. */
  private static final int MAX_BYTES = 256 << 10;

  private static final byte[] NOTHING = {};

  private final RollingCrc crc;

  /** What stands in the data of a record before the bytes that are copied from elsewhere. */
  private final ProtoWriter head = new ProtoWriter(new byte[64]);

  /** A frame up to those bytes: an array takes single bytes faster than a buffer. */
  private final ProtoWriter frame = new ProtoWriter(new byte[128]);

  private ByteBuffer buffer = ByteBuffer.allocateDirect(INITIAL_BYTES);
  private DiskFile file;
  private long position;
  private long writtenBytes;

  /** Creates a writer that continues a running checksum and takes ownership of it. */
  RecordWriter(RollingCrc crc) {
    this.crc = crc;
  }

  /** Writes the following records to a file. */
  void startAt(DiskFile target, long targetPosition) {
    file = target;
    position = targetPosition;
    buffer.clear();
  }

  /** Position of the next record in the file. */
  long position() {
    return position + buffer.position();
  }

  void crcMark() throws IOException {
    int padding = beginFrame(RecordType.CRC, 0);
    endFrame(NOTHING, padding);
  }

  void metadata(byte[] metadata) throws IOException {
    head.reset();
    frame(RecordType.METADATA, metadata);
  }

  void entry(Entry entry) throws IOException {
    byte[] data = entry.data();
    head.reset();
    head.varintField(1, entry.type().number());
    head.varintField(2, entry.term());
    head.varintField(3, entry.index());
    if (data.length > 0 || entry.type() != EntryType.NORMAL) {
      head.bytesHeader(
          4, data.length); // The field also distinguishes a configuration change from a hard state.
    }
    frame(RecordType.ENTRY, data);
  }

  void state(HardState state) throws IOException {
    head.reset();
    head.varintField(1, state.term());
    head.varintField(2, state.vote());
    head.varintField(3, state.commit());
    frame(RecordType.STATE, NOTHING);
  }

  void snapshot(SnapshotMetadata mark) throws IOException {
    head.reset();
    frame(RecordType.SNAPSHOT, Payloads.encode(mark));
  }

  /** Bytes written to files since this writer was created. */
  long writtenBytes() {
    return writtenBytes;
  }

  /** Writes everything encoded so far to the file. */
  void flush() throws IOException {
    int length = buffer.flip().remaining();
    if (length > 0) {
      file.write(buffer, position);
      position += length;
      writtenBytes += length;
    }

    buffer.clear();
  }

  /** Encodes a record whose data is the content of {@link #head} followed by {@code body}. */
  private void frame(RecordType type, byte[] body) throws IOException {
    crc.update(head.array(), 0, head.length());
    crc.update(body, 0, body.length);
    int dataLength = head.length() + body.length;
    int padding = beginFrame(type, 1 + ProtoWriter.varintBytes(dataLength) + dataLength);
    frame.bytesHeader(3, dataLength);
    frame.raw(head.array(), head.length());
    endFrame(body, padding);
  }

  /**
   * Starts a frame with its length field, type and checksum.
   *
   * @param fieldBytes the length of the data's field; 0 for none
   * @return the padding that its end needs
   */
  private int beginFrame(RecordType type, int fieldBytes) {
    long checksum = crc.value() & 0xffffffffL;
    int length = 3 + ProtoWriter.varintBytes(checksum) + fieldBytes;
    int padding = -length & 7;
    frame.reset();
    frame.fixed64(padding == 0 ? length : length | (0x80L | padding) << 56);
    frame.varintField(1, type.number());
    frame.varintField(2, checksum);
    return padding;
  }

  private void endFrame(byte[] body, int padding) throws IOException {
    if (body.length > 0) {
      if ((long) frame.length() + body.length + padding > Integer.MAX_VALUE - 8) {
        throw new IllegalArgumentException("a record of " + body.length + " bytes is too long");
      }
      put(frame.array(), frame.length());
      put(body, body.length);
      frame.reset();
    }
    frame.zeros(padding);
    put(frame.array(), frame.length());
  }

  /** The buffer does not grow with a record, because direct memory may be scarce. */
  private void put(byte[] bytes, int length) throws IOException {
    int at = 0;
    while (length - at > buffer.remaining()) {
      if (buffer.capacity() < MAX_BYTES) {
        buffer = ByteBuffer.allocateDirect(MAX_BYTES).put(buffer.flip());
      } else {
        int part = buffer.remaining();
        buffer.put(bytes, at, part);
        at += part;
        flushWholeSectors();
      }
    }
    buffer.put(bytes, at, length - at);
  }

  /**
   * Makes room in the middle of a record. If the process were killed after a write that ends inside
   * a sector, the {@link TornTailDetector} would take the half-written sector for damage.
   */
  private void flushWholeSectors() throws IOException {
    int end = buffer.position();
    int whole = end - (int) (position() % file.sectorBytes());
    buffer.position(whole);
    flush();
    buffer.limit(end).position(whole).compact();
  }
}
