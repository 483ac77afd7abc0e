package dev.balsa.server.storage.store;

import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.LogLock;
import dev.balsa.wal.WalLockedException;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Exclusive ownership of a member's directories. Every server and tool takes it before it reads or
 * changes anything there. Not thread-safe.
 *
 * <p>It is the operating system's lock of {@code balsa.lock} in the member's directory, and in that
 * of the log if that is elsewhere. The file is empty and is never replaced. POSIX releases the lock
 * when the process closes any handle of the file, as a second server in the same JVM would after
 * its attempt. So {@code balsa.jvm.lock} is locked first: the JVM remembers that lock whatever the
 * system does, across class loaders, and only its holder opens {@code balsa.lock}.
 *
 * <p>etcd and older releases know neither file. They are recognized by the {@link LogLock}, which
 * the open log holds in turn to keep them out.
 */
public final class DirectoryLock implements Closeable {

  /** The locked files, the last one first. */
  private final Deque<DiskFile> held = new ArrayDeque<>();

  private DirectoryLock() {}

  /** A lock that holds nothing. */
  public static DirectoryLock none() {
    return new DirectoryLock();
  }

  /**
   * Locks the directories, and creates them and the lock files if necessary.
   *
   * @param disk does not encrypt
   * @throws StartException if they are in use
   */
  public static DirectoryLock acquire(Disk disk, Path memberDir, Path walDir) throws IOException {
    return acquire(disk, memberDir, walDir, true);
  }

  /**
   * As {@link #acquire}, but creates nothing: directories without lock files are only checked for a
   * running etcd or older release.
   */
  public static DirectoryLock acquireExisting(Disk disk, Path memberDir, Path walDir)
      throws IOException {
    return acquire(disk, memberDir, walDir, false);
  }

  private static DirectoryLock acquire(Disk disk, Path memberDir, Path walDir, boolean create)
      throws IOException {

    DirectoryLock lock = new DirectoryLock();
    try {
      lock.lock(disk, memberDir, create);
      if (!walDir.toAbsolutePath().normalize().startsWith(memberDir.toAbsolutePath().normalize())) {
        lock.lock(disk, walDir, create);
      }
      LogLock.acquire(disk, walDir).close();
      return lock;
    } catch (WalLockedException e) {
      lock.close();
      throw new StartException("a server is running on " + walDir + ": stop it first", e);
    } catch (IOException | RuntimeException | Error e) {
      lock.close();
      throw e;
    }
  }

  private void lock(Disk disk, Path directory, boolean create) throws IOException {
    if (create) {
      disk.createDirectories(directory);
    }
    for (Path path :
        List.of(DirectoryEntry.JVM_LOCK.in(directory), DirectoryEntry.LOCK.in(directory))) {
      if (!create && !disk.exists(path)) {
        return;
      }
      DiskFile file = open(disk, path);
      held.push(file);
      if (!file.tryLock()) {
        throw new StartException(
            "a server is running on " + directory + ", or a tool is using it: stop it first");
      }
    }
  }

  private static DiskFile open(Disk disk, Path path) throws IOException {
    if (!disk.exists(path)) {
      try {
        DiskFile created = disk.open(path, Disk.Access.CREATE);
        try {
          disk.inheritOwner(path); // what root leaves behind must not lock the service out
        } catch (IOException | RuntimeException | Error e) {
          created.close();
          throw e;
        }
        return created;
      } catch (FileAlreadyExistsException createdByAnotherProcess) {
        return disk.open(path, Disk.Access.WRITE);
      }
    }
    return disk.open(path, Disk.Access.WRITE);
  }

  /** Releases the directories. The second call does nothing. */
  @Override
  public void close() throws IOException {
    DiskFile last = held.poll();
    if (last != null) {
      try {
        last.close();
      } finally {
        close();
      }
    }
  }
}
