package dev.balsa.wal.disk;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The operating system's disk.
 *
 * <p>Only the owner can access new directories (0700) and files (0600). Locks are those of the
 * operating system, so they also exclude other programs such as etcd. They belong to the process:
 * closing any other handle of a locked file in the same JVM releases its lock, unless both were
 * opened through the same instance of this class.
 *
 * <p>Every error names the file and the cause.
 *
 * <p>Files are {@link FileChannel}s: interrupting a thread inside one of their methods closes the
 * file. Do not interrupt threads that own a file.
 */
public final class FileDisk implements Disk {

  private static final boolean POSIX =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

  private final LockedFiles locked = new LockedFiles();

  @Override
  public DiskFile open(Path file, Access access) throws IOException {
    try {
      return openChannel(file, access);
    } catch (IOException e) {
      throw access == Access.CREATE
          ? FileFailures.of("open", file, e)
          : FileFailures.ofOpening(file, e);
    }
  }

  private DiskFile openChannel(Path file, Access access) throws IOException {
    if (access == Access.READ) {
      Object key = keyOf(file);
      FileChannel idle = locked.reuse(key);
      FileChannel channel = idle != null ? idle : FileChannel.open(file, StandardOpenOption.READ);
      try {
        return new ChannelFile(file, channel, key, locked);
      } catch (OutOfMemoryError e) {
        locked.close(key, channel);
        throw e;
      }
    }
    FileChannel channel =
        access == Access.CREATE
            ? FileChannel.open(file, CREATE_OPTIONS, permissions("rw-------"))
            : FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      // Only now: an overlay file system gives a file another key when it is opened for writing.
      return new ChannelFile(file, channel, keyOf(file), locked);
    } catch (IOException | RuntimeException | Error e) {
      channel.close();
      throw e;
    }
  }

  static Object keyOf(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  private static final Set<OpenOption> CREATE_OPTIONS =
      Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);

  /**
   * {@inheritDoc}
   *
   * <p>If the system cannot tell, this throws the {@link IOException} that {@link Disk} declares:
   * data that are merely unreadable must not pass for absent.
   */
  @Override
  public boolean exists(Path path) {
    try {
      Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      return true;
    } catch (NoSuchFileException absent) {
      return false;
    } catch (IOException e) {
      if (isBelowFile(path)) {
        return false;
      }
      throw FileDisk.<RuntimeException>undeclared(FileFailures.of("look up", path, e));
    }
  }

  /** The JDK has no type for the error "not a directory" of a path's parent. */
  private static boolean isBelowFile(Path path) {
    for (Path at = path.getParent(); at != null; at = at.getParent()) {
      if (Files.exists(at)) {
        return Files.isRegularFile(at);
      }
    }
    return false;
  }

  /**
   * Programs that call {@link #exists} on this class would not compile if it declared the error.
   */
  @SuppressWarnings("unchecked")
  private static <E extends Exception> AssertionError undeclared(IOException error) throws E {
    throw (E) error;
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    } catch (UncheckedIOException e) { // from reading the entries
      throw FileFailures.of("list", directory, e.getCause());
    } catch (IOException e) {
      throw FileFailures.of("list", directory, e);
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return; // also if it is a link to a directory
    }
    if (Files.isSymbolicLink(directory) && !Files.exists(directory)) {
      throw new NoSuchFileException(
          directory.toString(),
          null,
          "it is a symbolic link to "
              + Files.readSymbolicLink(directory)
              + ", which does not exist");
    }
    FileFailures.calling(
        "create", directory, () -> Files.createDirectories(directory, permissions("rwx------")));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    FileFailures.calling(
        "rename",
        from,
        () ->
            Files.move(
                from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    return FileFailures.calling(
        "read the free space", directory, () -> Files.getFileStore(directory).getUsableSpace());
  }

  @Override
  public boolean replacesOpenFiles() {
    return File.separatorChar == '/';
  }

  @Override
  public void inheritOwner(Path file) throws IOException {
    try {
      changeOwner(file);
    } catch (IOException e) {
      throw FileFailures.of("read the owner", file, e);
    }
  }

  private static void changeOwner(Path file) throws IOException {
    if (POSIX && Integer.valueOf(0).equals(Files.getAttribute(file, "unix:uid"))) {
      Object owner = Files.getAttribute(file.toAbsolutePath().getParent(), "unix:uid");
      if (!owner.equals(0)) {
        try {
          Files.setAttribute(file, "unix:uid", owner, LinkOption.NOFOLLOW_LINKS);
        } catch (FileSystemException notPermitted) {
          // Root in a container may lack the capability; its other files stay its own, too.
        }
      }
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    try {
      Files.delete(path);
    } catch (IOException e) {
      throw FileFailures.of("delete", path, e);
    }
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    if (!POSIX) {
      return; // Such systems journal names themselves and cannot open a directory.
    }
    if (!Files.isWritable(directory) || !Files.isReadable(directory)) {
      return; // A parent that this process cannot write to: it created no name there.
    }
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (IOException e) {
      throw FileFailures.of("sync the directory", directory, e);
    }
  }

  private static FileAttribute<?>[] permissions(String permissions) {
    return POSIX
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }
}
