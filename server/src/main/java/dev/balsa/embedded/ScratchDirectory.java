package dev.balsa.embedded;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;

/**
 * A temporary directory that only this user can read. It is locked while it is in use, so that the
 * next process can delete the directories of processes that were killed.
 */
final class ScratchDirectory implements Closeable {

  private static final System.Logger LOG = System.getLogger("dev.balsa.embedded");
  private static final String PREFIX = "balsa-embedded-";
  private static final String LOCK = ".lock";

  private final Path path;
  private final FileChannel lock;

  private ScratchDirectory(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  /** Creates a directory in {@code parent}, and deletes the abandoned ones there. */
  static ScratchDirectory create(Path parent) throws IOException {
    ProcessHandle process = ProcessHandle.current();
    long started = process.info().startInstant().orElse(Instant.EPOCH).toEpochMilli();
    String ours = PREFIX + process.pid() + "-" + started + "-";
    Path path = Files.createTempDirectory(parent, ours);
    // Other processes must never see the lock file before it is locked.
    Path fresh = path.resolve(LOCK + ".new");
    FileChannel lock =
        FileChannel.open(fresh, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try {
      if (lock.tryLock() != null) {
        Files.move(fresh, path.resolve(LOCK));
      }
      sweep(parent, path, ours);
    } catch (IOException | DirectoryIteratorException e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot look for abandoned directories in " + parent, e);
    }
    return new ScratchDirectory(path, lock);
  }

  /** Skips the directories of this process: closing their lock files would release the locks. */
  private static void sweep(Path parent, Path own, String ours) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + "*")) {
      for (Path each : all) {
        try {
          if (!each.getFileName().toString().startsWith(ours)
              && Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS)
              && Files.getOwner(each, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))
              && isAbandoned(each)) {
            FileTree.delete(each);
          }
        } catch (IOException | UncheckedIOException e) { // another process may be deleting it
          LOG.log(System.Logger.Level.DEBUG, "cannot delete " + each, e);
        }
      }
    }
  }

  private static boolean isAbandoned(Path directory) throws IOException {
    try (FileChannel lock = FileChannel.open(directory.resolve(LOCK), StandardOpenOption.WRITE)) {
      return lock.tryLock() != null;
    } catch (OverlappingFileLockException sweptByAnotherThread) {
      return false;
    }
  }

  Path path() {
    return path;
  }

  /** Deletes the directory with everything in it. */
  @Override
  public void close() throws IOException {
    try (lock) {
      Files.deleteIfExists(path.resolve(LOCK)); // so that no other process deletes it as well
    }
    FileTree.delete(path);
  }
}
