package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The path of a directory as passed to RocksDB, valid until this is closed.
 *
 * <p>JNI passes strings to native code in modified UTF-8. This differs from the name on disk if a
 * character is beyond U+FFFF, or if the JVM encodes file names differently. Such a directory is
 * opened and passed by its descriptor, {@code /proc/self/fd/N}. Systems without that path get the
 * name unchanged.
 */
final class EnginePath implements AutoCloseable {

  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  private final String name;
  private final FileChannel directory;

  /**
   * RocksDB detects a second opening in one process by the path, which differs for each descriptor,
   * so this lock does it instead.
   */
  private final FileChannel lock;

  private EnginePath(String name, FileChannel directory, FileChannel lock) {
    this.name = name;
    this.directory = directory;
    this.lock = lock;
  }

  /** The path for reading only. */
  static EnginePath of(Path directory) {
    return of(directory, false);
  }

  /**
   * @param exclusive whether it is opened for writing
   * @throws MvccException STORAGE if the name cannot be passed to RocksDB
   */
  static EnginePath of(Path directory, boolean exclusive) {
    if (isPlain(directory.toString()) || !Files.isDirectory(DESCRIPTORS)) {
      return new EnginePath(directory.toString(), null, null);
    }
    FileChannel lock = null;
    try {
      lock = exclusive ? lock(directory.resolve("LOCK")) : null;
      return anchored(directory, lock);
    } catch (IOException | OverlappingFileLockException e) {
      close(lock);
      String reason =
          e instanceof IOException ? e.getMessage() : "it is already open in this process";
      throw new MvccException(Kind.STORAGE, "cannot open " + directory + ": " + reason, e);
    }
  }

  /** Whether native code receives the same bytes as the name on disk. */
  private static boolean isPlain(String name) {
    boolean utf8 = "UTF-8".equalsIgnoreCase(System.getProperty("sun.jnu.encoding"));
    return name.chars().allMatch(c -> c < 0x80 || (utf8 && !Character.isSurrogate((char) c)));
  }

  private static FileChannel lock(Path file) throws IOException {
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() == null) {
        throw new IOException("it is locked by another process");
      }
      return channel;
    } catch (IOException | OverlappingFileLockException e) {
      channel.close();
      throw e;
    }
  }

  private static synchronized EnginePath anchored(Path directory, FileChannel lock)
      throws IOException {
    Set<Path> before = descriptorsOf(directory);
    FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ);
    Set<Path> added = descriptorsOf(directory);
    added.removeAll(before);
    if (added.size() != 1) {
      channel.close();
      throw new IOException(added.size() + " new descriptors of " + directory);
    }
    return new EnginePath(added.iterator().next().toString(), channel, lock);
  }

  private static Set<Path> descriptorsOf(Path directory) throws IOException {
    Path real = directory.toRealPath();
    Set<Path> found = new HashSet<>();
    try (Stream<Path> all = Files.list(DESCRIPTORS)) {
      for (Path each : (Iterable<Path>) all::iterator) {
        if (Files.exists(each) && Files.readSymbolicLink(each).equals(real)) {
          found.add(each);
        }
      }
    }
    return found;
  }

  @Override
  public String toString() {
    return name;
  }

  /** The path of a child of this directory, which need not exist. */
  String resolve(Path child) {
    return name + "/" + child.getFileName();
  }

  @Override
  public void close() {
    close(directory);
    close(lock);
  }

  private static void close(FileChannel channel) {
    if (channel == null) {
      return;
    }
    try {
      channel.close();
    } catch (IOException e) {
      throw new MvccException(Kind.STORAGE, "cannot close directory: " + e.getMessage(), e);
    }
  }
}
