package dev.balsa.mvcc;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads an index written by {@link IndexImage}. Anything damaged, such as a flipped bit, a missing
 * end or an additional block, throws an IOException that names the position.
 */
final class ImageReader {

  private final ReadableByteChannel in;

  /** The compaction revision up to which all compacted versions have been removed. */
  private final long finishedCompactRevision;

  private final IndexBuilder index = new IndexBuilder();
  private final List<LeaseTable.Attachment> attachments = new ArrayList<>();
  private long revision;
  private long keys;

  /** Offset of the current block. */
  private long offset;

  /** Offset of the next block. */
  private long following;

  private long blocks;

  private byte[] block = {};
  private final IndexDecoder payload = new IndexDecoder(block, 0, 0);

  /** How many bytes the current key has in common with the last one that was added, at least. */
  private int shared;

  private ImageReader(ReadableByteChannel in, long finishedCompactRevision) {
    this.in = in;
    this.finishedCompactRevision = finishedCompactRevision;
  }

  /**
   * Reads a whole image.
   *
   * @param finishedCompactRevision entries that a finished compaction at this revision has removed
   *     are left out
   * @throws IOException if the image is damaged, has another version, or cannot be read
   */
  static LoadedIndex read(ReadableByteChannel in, long finishedCompactRevision) throws IOException {
    ImageReader reader = new ImageReader(in, finishedCompactRevision);
    reader.header();
    try {
      reader.blocks();
    } catch (IndexDecoder.MalformedException e) {
      throw reader.damaged(e.getMessage() + " in block " + reader.blocks);
    }
    return new LoadedIndex(reader.revision, reader.index.build(), reader.attachments);
  }

  private void blocks() throws IOException {
    for (byte kind = nextBlock(); kind != ImageFormat.END; kind = nextBlock()) {
      while (payload.hasMore()) {
        if (kind == ImageFormat.KEYS) {
          readKey();
        } else {
          payload.nextKey(false);
          attachments.add(new LeaseTable.Attachment(payload.key(), payload.number()));
        }
      }
    }
    if (payload.number() != keys
        || payload.number() != attachments.size()
        || payload.hasMore()
        || in.read(ByteBuffer.allocate(1)) > 0) {
      throw damaged("the trailer");
    }
  }

  private void header() throws IOException {
    fill(ImageFormat.HEADER_BYTES);
    ByteBuffer header = ByteBuffer.wrap(block);
    byte[] magic = new byte[ImageFormat.MAGIC.length];
    header.get(magic);
    int version = header.getInt();
    revision = header.getLong();
    int checked = header.position();
    if (!Arrays.equals(magic, ImageFormat.MAGIC)
        || header.getInt() != ImageFormat.checksum(0, block, 0, checked)) {
      throw damaged("the header");
    }
    if (version != ImageFormat.VERSION) {
      throw new IOException("unsupported format version " + version);
    }
    following = ImageFormat.HEADER_BYTES;
  }

  /** Reads and checks the next block and returns its kind. */
  private byte nextBlock() throws IOException {
    blocks++;
    offset = following;
    fill(ImageFormat.BLOCK_HEADER_BYTES);
    ByteBuffer header = ByteBuffer.wrap(block);
    byte kind = header.get();
    int length = header.getInt();
    int checked = header.position();
    if (header.getInt() != ImageFormat.checksum(blocks, block, 0, checked)
        || length < 0
        || length > Integer.MAX_VALUE - Integer.BYTES
        || (kind != ImageFormat.KEYS && kind != ImageFormat.LEASES && kind != ImageFormat.END)) {
      throw damaged("the header of block " + blocks);
    }
    fill(length + Integer.BYTES);
    if (ByteBuffer.wrap(block).getInt(length) != ImageFormat.checksum(blocks, block, 0, length)) {
      throw damaged("block " + blocks);
    }
    following += (long) ImageFormat.BLOCK_HEADER_BYTES + length + Integer.BYTES;
    payload.continueWith(block, length);
    return kind;
  }

  /** The buffer grows only as bytes arrive, so that a wrong length cannot exhaust the heap. */
  private void fill(int bytes) throws IOException {
    for (int filled = 0; filled < bytes; ) {
      if (filled == block.length) {
        long doubled = Math.min(2L * filled, bytes);
        block = Arrays.copyOf(block, (int) Math.max(doubled, ImageFormat.BLOCK_BYTES * 2));
      }
      int count = in.read(ByteBuffer.wrap(block, filled, Math.min(bytes, block.length) - filled));
      if (count < 0) {
        throw new EOFException("the file is truncated in block " + blocks + " at byte " + offset);
      }
      filled += count;
    }
  }

  /** Neither copies nor compares whole keys, which would take most of the time. */
  private void readKey() throws IOException {
    shared = Math.min(shared, payload.nextKey(keys > 0));
    KeyHistory history = payload.history();
    if (history.main(0) < 1 || history.main(history.last()) > revision) {
      throw damaged("a key history in block " + blocks);
    }
    keys++;
    KeyHistory kept = history.withoutOldest(history.removableAt(finishedCompactRevision));
    if (kept != null) {
      index.add(payload.keyBuffer(), payload.keyLength(), shared, kept);
      shared = payload.keyLength();
    }
  }

  private IOException damaged(String what) {
    return new IOException(what + " is damaged, at or after byte " + offset);
  }
}
