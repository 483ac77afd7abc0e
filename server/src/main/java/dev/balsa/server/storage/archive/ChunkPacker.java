package dev.balsa.server.storage.archive;

import dev.balsa.raft.Entry;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.Deflater;

/**
 * Encodes and compresses the entries of a {@link Chunk}. Not thread-safe.
 *
 * <p>zlib gets direct buffers only. While it works on an array, the serial and the parallel
 * collector have to wait, and with them every thread that allocates.
 */
final class ChunkPacker {
  private static final int BUFFER_BYTES = 16 << 10;

  private final ByteBuffer plain = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final ByteBuffer packed = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final byte[] copy = new byte[BUFFER_BYTES];

  byte[] pack(List<Entry> entries) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteBuffer head = ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES);
    Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    try {
      plain.clear();
      for (Entry entry : entries) {
        head.clear().put((byte) entry.type().number()).putLong(entry.term());
        add(head.putInt(entry.data().length).array(), deflater, out);
        add(entry.data(), deflater, out);
      }
      deflater.setInput(plain.flip());
      deflater.finish();
      while (!deflater.finished()) {
        deflate(deflater, out);
      }
    } finally {
      deflater.end();
    }
    return out.toByteArray();
  }

  private void add(byte[] bytes, Deflater deflater, ByteArrayOutputStream out) {
    for (int at = 0; at < bytes.length; ) {
      int count = Math.min(bytes.length - at, plain.remaining());
      plain.put(bytes, at, count);
      at += count;
      if (!plain.hasRemaining()) {
        deflater.setInput(plain.flip());
        while (!deflater.needsInput()) {
          deflate(deflater, out);
        }
        plain.clear();
      }
    }
  }

  private void deflate(Deflater deflater, ByteArrayOutputStream out) {
    int count = deflater.deflate(packed.clear());
    packed.get(0, copy, 0, count);
    out.write(copy, 0, count);
  }
}
