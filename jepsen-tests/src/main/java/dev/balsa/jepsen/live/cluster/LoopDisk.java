package dev.balsa.jepsen.live.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * An ext4 file system in a file, mounted at the data directory of a stopped member. It can be
 * filled completely, and it becomes read-only under a running member as it does when a disk fails:
 * the kernel detects an error and refuses further writes. Mounting requires root. Not thread-safe.
 *
 * <pre>
 *   try (LoopDisk disk = LoopDisk.under(data)) {        what was in data is in it
 *     process.start();
 *     disk.fail();                  Read-only file system, from now on
 *     process.awaitExit(60);
 *     disk.repair();                what an operator does: unmount, fsck, mount
 *     process.start();
 *     disk.fill();                  no space left on device
 *     disk.makeRoom();
 *     process.terminate();
 *   }                               what is in data now, stays
 * </pre>
 */
public final class LoopDisk implements AutoCloseable {
  private static final long SPARE_BYTES = 256L << 20;
  private static final int CHUNK_BYTES = 1 << 20;
  private static final Path ERRORS = Path.of("/sys/fs/ext4");

  private final Path directory;
  private final Path image;
  private final Path aside;

  /** Unmounts the file system if this process is terminated early. */
  private final Thread unmounter = new Thread(this::unmountIfThere, "unmounter");

  private LoopDisk(Path directory) {
    this.directory = directory;
    this.image = directory.resolveSibling(directory.getFileName() + ".img");
    this.aside = directory.resolveSibling(directory.getFileName() + ".aside");
  }

  /**
   * The reason why it is not available on this machine; null if it is.
   *
   * @param scratch directory for a trial
   */
  public static String obstacle(Path scratch) throws IOException {
    try (LoopDisk trial = under(scratch.resolve("trial"))) {
      return Files.isWritable(trial.trigger())
          ? null
          : "this kernel does not support injecting disk errors";
    } catch (IOException e) {
      return e.getMessage();
    } finally {
      Files.deleteIfExists(scratch.resolve("trial"));
    }
  }

  /** Creates a file system, moves the content of a directory to it, and mounts it there. */
  public static LoopDisk under(Path directory) throws IOException {
    LoopDisk disk = new LoopDisk(directory);
    Files.createDirectories(directory);
    try (FileChannel file =
        FileChannel.open(disk.image, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate(1), sizeBytes(directory) + SPARE_BYTES);
    }
    Files.move(directory, disk.aside);
    Files.createDirectory(directory);
    try {
      must("mkfs.ext4", "-q", "-F", "-m", "0", disk.image.toString());
      disk.mount();
    } catch (IOException e) {
      Files.delete(disk.image);
      disk.putBack();
      throw e;
    }
    Runtime.getRuntime().addShutdownHook(disk.unmounter);
    must("cp", "-a", disk.aside + "/.", directory.toString());
    return disk;
  }

  private static long sizeBytes(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  private void putBack() throws IOException {
    Files.delete(directory);
    Files.move(aside, directory);
  }

  private void mount() throws IOException {
    must("mount", "-o", "loop,errors=remount-ro", image.toString(), directory.toString());
  }

  /** Writing to this file triggers an error of the file system. */
  private Path trigger() throws IOException {
    String device = run("findmnt", "-n", "-o", "SOURCE", directory.toString()).output();
    return ERRORS.resolve(Path.of(device).getFileName()).resolve("trigger_fs_error");
  }

  /** Makes the file system refuse every change from now on, also for open files. */
  public void fail() throws IOException {
    Files.write(trigger(), "1".getBytes(UTF_8));
  }

  /** Repairs it as an operator does after a failure; no file may be open. */
  public void repair() throws IOException {
    must("umount", directory.toString());
    // A mount namespace created in the meantime has a copy of the mount, which keeps the failed
    // file system in use. Deleting the mount point detaches all copies.
    Files.delete(directory);
    Files.createDirectory(directory);
    Said fsck = run("fsck.ext4", "-f", "-p", image.toString());
    if (fsck.exitCode() > 1) { // exit code 1: errors were corrected
      throw new IOException("fsck.ext4: exit code " + fsck.exitCode() + " " + fsck.output());
    }
    mount();
  }

  /** Makes it read-only or writable; no file may be open for writing. */
  public void readOnly(boolean readOnly) throws IOException {
    must("mount", "-o", readOnly ? "remount,ro" : "remount,rw", directory.toString());
  }

  /** Fills it completely, with decreasing chunk sizes. */
  public void fill() throws IOException {
    try (FileChannel channel =
        FileChannel.open(ballast(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      for (int bytes = CHUNK_BYTES; bytes > 0; bytes /= 2) {
        fill(channel, bytes);
      }
    }
  }

  private static void fill(FileChannel channel, int chunkBytes) throws IOException {
    try {
      while (true) {
        channel.write(ByteBuffer.allocate(chunkBytes));
      }
    } catch (IOException e) {
      if (!String.valueOf(e.getMessage()).contains("No space left")) {
        throw e;
      }
    }
  }

  private Path ballast() {
    return directory.resolve("ballast");
  }

  /** Frees the space again. */
  public void makeRoom() throws IOException {
    Files.deleteIfExists(ballast());
  }

  /** Moves the data back to the original directory; the member must not be running. */
  @Override
  public void close() throws IOException {
    makeRoom();
    must("rm", "-rf", aside.toString(), directory.resolve("lost+found").toString());
    must("cp", "-a", directory.toString(), aside.toString());
    must("umount", directory.toString());
    Runtime.getRuntime().removeShutdownHook(unmounter);
    Files.delete(image);
    putBack();
  }

  private void unmountIfThere() {
    try {
      Said unused = run("umount", "-l", directory.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private record Said(int exitCode, String output) {}

  private static void must(String... command) throws IOException {
    Said done = run(command);
    if (done.exitCode() != 0) {
      throw new IOException(
          String.join(" ", command) + ": exit code " + done.exitCode() + " " + done.output());
    }
  }

  private static Said run(String... command) throws IOException {
    Process process = new ProcessBuilder(List.of(command)).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    try {
      return new Said(process.waitFor(), output);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted during " + String.join(" ", command), e);
    }
  }
}
