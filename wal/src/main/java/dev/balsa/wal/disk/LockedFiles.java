package dev.balsa.wal.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * The files that are locked through one {@link FileDisk}. POSIX releases a process's lock when any
 * of its channels to the file is closed, so other channels stay open until the lock's own is
 * closed, and readers reuse them. Thread-safe.
 *
 * <p>Files are identified by their file key, which is null on systems without that rule.
 */
final class LockedFiles {

  private record Locked(FileChannel owner, Deque<FileChannel> idle) {}

  private final Map<Object, Locked> files = new HashMap<>();

  /** Locks a file; returns false if another process has locked it. */
  synchronized boolean tryLock(Object key, FileChannel channel) throws IOException {
    if (channel.tryLock() == null) {
      return false;
    }
    if (key != null) {
      files.put(key, new Locked(channel, new ArrayDeque<>()));
    }
    return true;
  }

  /** Takes a channel to a locked file that is no longer used; null if there is none. */
  synchronized FileChannel reuse(Object key) {
    Locked locked = files.get(key);
    return locked == null ? null : locked.idle().poll();
  }

  /** Closes a channel, or keeps it if closing would release the lock of another one. */
  @SuppressWarnings("ReferenceEquality")
  void close(Object key, FileChannel channel) throws IOException {
    Locked locked;
    synchronized (this) {
      locked = files.get(key);
      if (locked != null && locked.owner() != channel) {
        if (channel.isOpen()) {
          locked.idle().add(channel);
        }
        return;
      }
      files.remove(key);
    }
    // Outside the monitor: closing a deleted file frees its space, which takes a while.
    try (channel) {
      if (locked != null) {
        for (FileChannel idle : locked.idle()) {
          idle.close();
        }
      }
    }
  }
}
