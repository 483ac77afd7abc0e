package dev.balsa.mvcc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;

/**
 * Writes a snapshot of the key index and the keys attached to leases, block by block with bounded
 * memory. Any thread, while the store changes.
 *
 * <p>The index is exactly that of its revision. The attached keys are read one by one from a table
 * that changes meanwhile, which does no harm: loading the image also reads the history after its
 * revision, which contains the lease of every key changed since, and an unchanged key keeps its
 * lease. That is why the image may be used only after the store is durable up to the end of the
 * writing.
 */
final class IndexImage {

  private final WritableByteChannel out;

  private byte[] block = new byte[ImageFormat.BLOCK_BYTES * 2];
  private int length;
  private byte kind;
  private long blocks;
  private byte[] lastKey = {};
  private long keys;
  private long attachments;

  private IndexImage(WritableByteChannel out) {
    this.out = out;
  }

  static void write(IndexSnapshot index, LeaseTable leases, long revision, WritableByteChannel out)
      throws IOException {
    IndexImage image = new IndexImage(out);
    image.header(revision);
    image.begin(ImageFormat.KEYS);
    IOException[] failure = {null};
    index.ascend(
        KeyRange.from(new byte[0]),
        (key, history) -> {
          try {
            image.add(key, history, history.find(revision) + 1);
            return true;
          } catch (IOException e) {
            failure[0] = e;
            return false;
          }
        });
    if (failure[0] != null) {
      throw failure[0];
    }
    image.finish(ImageFormat.LEASES);
    for (LeaseTable.Attachment attachment : leases.attachments()) {
      image.add(attachment);
    }
    image.finish(ImageFormat.END);
    image.number(image.keys);
    image.number(image.attachments);
    image.finish(ImageFormat.END);
  }

  private void header(long revision) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(ImageFormat.HEADER_BYTES);
    header.put(ImageFormat.MAGIC).putInt(ImageFormat.VERSION).putLong(revision);
    header.putInt(ImageFormat.checksum(0, header.array(), 0, header.position()));
    send(header.flip());
  }

  private void send(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      int unused = out.write(bytes);
    }
  }

  private void begin(byte nextKind) {
    kind = nextKind;
    length = ImageFormat.BLOCK_HEADER_BYTES;
    lastKey = new byte[0];
  }

  /** Writes the block unless it is empty, and begins one of the next kind. */
  private void finish(byte nextKind) throws IOException {
    if (length > ImageFormat.BLOCK_HEADER_BYTES) {
      blocks++;
      ByteBuffer header = ByteBuffer.wrap(block);
      header.put(kind).putInt(length - ImageFormat.BLOCK_HEADER_BYTES);
      header.putInt(ImageFormat.checksum(blocks, block, 0, header.position()));
      int payload = ImageFormat.BLOCK_HEADER_BYTES;
      int checksum = ImageFormat.checksum(blocks, block, payload, length);
      reserve(Integer.BYTES);
      ByteBuffer.wrap(block).putInt(length, checksum);
      send(ByteBuffer.wrap(block, 0, length + Integer.BYTES));
    }
    begin(nextKind);
  }

  private void add(byte[] key, KeyHistory history, int size) throws IOException {
    name(key);
    history(history, size);
    keys++;
    closeIfFull();
  }

  private void add(LeaseTable.Attachment attachment) throws IOException {
    name(attachment.key());
    number(attachment.leaseId());
    attachments++;
    closeIfFull();
  }

  private void closeIfFull() throws IOException {
    if (length >= ImageFormat.BLOCK_BYTES) {
      finish(kind);
    }
  }

  /**
   * A key, encoded as the length of the prefix shared with the previous key and the remaining
   * bytes.
   */
  private void name(byte[] key) {
    int mismatch = Arrays.mismatch(lastKey, key);
    int shared = mismatch < 0 ? key.length : mismatch;
    number(shared);
    number(key.length - shared);
    reserve(key.length - shared);
    System.arraycopy(key, shared, block, length, key.length - shared);
    length += key.length - shared;
    lastKey = key;
  }

  /** The first {@code size} entries of a history; later ones are newer than the image. */
  private void history(KeyHistory history, int size) {
    boolean subs = hasSubs(history, size);
    boolean deleted = history.isTombstone(0);
    boolean earlierVersions = deleted || history.version(0) != 1 || beganEarlier(history);
    long flags =
        (subs ? ImageFormat.HAS_SUBS : 0)
            | (earlierVersions ? ImageFormat.HAS_EARLIER_VERSIONS : 0);
    number((long) size << ImageFormat.FLAG_BITS | flags);
    if (earlierVersions) {
      number(deleted ? 0 : history.createRevision(0));
      number(deleted ? 0 : history.version(0));
    }
    long before = 0;
    for (int i = 0; i < size; i++) {
      long main = history.main(i);
      number((main - before) << 1 | (history.isTombstone(i) ? 1 : 0));
      before = main;
      if (subs) {
        number(history.sub(i));
      }
    }
  }

  private static boolean beganEarlier(KeyHistory history) {
    return history.createRevision(0) != history.main(0);
  }

  private static boolean hasSubs(KeyHistory history, int size) {
    for (int i = 0; i < size; i++) {
      if (history.sub(i) != 0) {
        return true;
      }
    }
    return false;
  }

  private void number(long value) {
    reserve(ProtoEncoding.varintSize(value));
    length = ProtoEncoding.putVarint(block, length, value);
  }

  private void reserve(int more) {
    if (block.length - length < more) {
      long wanted = Math.max(Math.addExact(length, more), block.length * 2L);
      block = Arrays.copyOf(block, (int) Math.min(wanted, Integer.MAX_VALUE - 8));
    }
  }
}
