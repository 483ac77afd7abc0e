package dev.balsa.wal.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** A file of the operating system. */
final class ChannelFile implements DiskFile {

  /**
   * One page. Linux caches a larger write in one piece, and each later sync of a few bytes in it
   * examines the whole piece and counts it as written.
   */
  private static final int ZERO_BYTES_AT_ONCE = 1 << 12;

  /** The JDK copies a heap buffer into a direct one of its size, which the thread then keeps. */
  private static final int HEAP_BYTES_AT_ONCE = 128 << 10;

  private final FileChannel channel;
  private final Object key;
  private final LockedFiles locked;
  private volatile Path path;
  private ByteBuffer zeros;
  private boolean closed;

  /**
   * @param key identifies the file in {@code locked}
   */
  ChannelFile(Path path, FileChannel channel, Object key, LockedFiles locked) {
    this.key = key;
    this.locked = locked;
    this.path = path;
    this.channel = channel;
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public boolean isNamed(Path name) throws IOException {
    try {
      boolean named = Objects.equals(key, FileDisk.keyOf(name));
      if (named) {
        path = name;
      }
      return named;
    } catch (NoSuchFileException deleted) {
      return false;
    } catch (AccessDeniedException hidden) {
      return true; // wrong permissions lose nothing
    }
  }

  @Override
  public long sizeBytes() throws IOException {
    return FileFailures.calling("read the size", path, channel::size);
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int start = target.position();
    int total = 0;
    while (target.hasRemaining()) {
      int count;
      try {
        count = channel.read(piece(target), position + total);
      } catch (IOException e) {
        throw FileFailures.ofRead(path, position + total, e);
      }
      if (count < 0) {
        break;
      }
      total += count;
      target.position(start + total);
    }
    return total;
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    int start = source.position();
    long at = position;
    while (source.hasRemaining()) {
      int count;
      try {
        count = channel.write(piece(source), at);
      } catch (IOException e) {
        throw FileFailures.of("write", path, e);
      }
      if (count <= 0) {
        throw new EOFException(path + ": write made no progress at byte " + at);
      }
      at += count;
      source.position(start + (int) (at - position));
    }
  }

  private static ByteBuffer piece(ByteBuffer buffer) {
    return buffer.isDirect() || buffer.remaining() <= HEAP_BYTES_AT_ONCE
        ? buffer
        : buffer.slice(buffer.position(), HEAP_BYTES_AT_ONCE);
  }

  @Override
  public void preallocate(long from, long to) throws IOException {
    if (zeros == null) {
      zeros = ByteBuffer.allocateDirect(ZERO_BYTES_AT_ONCE);
    }
    for (long at = from; at < to; at += ZERO_BYTES_AT_ONCE) {
      zeros.clear().limit((int) Math.min(ZERO_BYTES_AT_ONCE, to - at));
      write(zeros, at);
    }
  }

  @Override
  public void resize(long sizeBytes) throws IOException {
    long size = sizeBytes();
    if (sizeBytes < size) {
      FileFailures.calling("truncate", path, () -> channel.truncate(sizeBytes));
    } else if (sizeBytes > size) {
      write(ByteBuffer.allocate(1), sizeBytes - 1);
    }
  }

  @Override
  public void sync() throws IOException {
    try {
      channel.force(false);
    } catch (IOException e) {
      throw FileFailures.of("sync", path, e);
    }
  }

  @Override
  public boolean tryLock() throws IOException {
    try {
      return FileFailures.calling("lock", path, () -> locked.tryLock(key, channel));
    } catch (OverlappingFileLockException e) {
      return false; // Held by another handle in this process.
    }
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      try {
        locked.close(key, channel);
      } catch (IOException e) {
        throw FileFailures.of("close", path, e);
      }
    }
  }
}
