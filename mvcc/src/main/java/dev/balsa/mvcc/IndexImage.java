package dev.balsa.mvcc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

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

  private final IndexEncoder block = new IndexEncoder(ImageFormat.BLOCK_BYTES * 2);
  private byte kind;
  private long blocks;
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
        entry -> {
          try {
            image.add(entry, revision);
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
    image.block.number(image.keys);
    image.block.number(image.attachments);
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
    block.clear();
    block.skip(ImageFormat.BLOCK_HEADER_BYTES);
  }

  /** Writes the block unless it is empty, and begins one of the next kind. */
  private void finish(byte nextKind) throws IOException {
    int payload = ImageFormat.BLOCK_HEADER_BYTES;
    int end = block.length();
    if (end > payload) {
      blocks++;
      block.skip(Integer.BYTES);
      byte[] bytes = block.bytes();
      ByteBuffer buffer = ByteBuffer.wrap(bytes, 0, block.length());
      buffer.put(kind).putInt(end - payload);
      buffer.putInt(ImageFormat.checksum(blocks, bytes, 0, buffer.position()));
      buffer.putInt(end, ImageFormat.checksum(blocks, bytes, payload, end));
      send(buffer.rewind());
    }
    begin(nextKind);
  }

  /** Adds a key with its entries up to the image's revision, unless it has only later ones. */
  private void add(IndexEntry entry, long revision) throws IOException {
    int size = entry.history().find(revision) + 1;
    if (size > 0) {
      block.key(entry.key());
      block.history(entry.history(), size);
      keys++;
      closeIfFull();
    }
  }

  private void add(LeaseTable.Attachment attachment) throws IOException {
    block.key(attachment.key());
    block.number(attachment.leaseId());
    attachments++;
    closeIfFull();
  }

  private void closeIfFull() throws IOException {
    if (block.length() >= ImageFormat.BLOCK_BYTES) {
      finish(kind);
    }
  }
}
