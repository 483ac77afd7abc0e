package dev.balsa.wal.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * A disk that delegates to another one: the base class of disks that measure, reject or fail some
 * operations. As thread-safe as the delegate.
 */
public abstract class ForwardingDisk implements Disk {

  private final Disk disk;

  /** Delegates to {@code disk}. */
  protected ForwardingDisk(Disk disk) {
    this.disk = Objects.requireNonNull(disk);
  }

  @Override
  public DiskFile open(Path file, Access access) throws IOException {
    return disk.open(file, access);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return disk.exists(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    disk.createDirectories(directory);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public boolean replacesOpenFiles() {
    return disk.replacesOpenFiles();
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    return disk.usableBytes(directory);
  }

  @Override
  public void inheritOwner(Path file) throws IOException {
    disk.inheritOwner(file);
  }

  @Override
  public void delete(Path path) throws IOException {
    disk.delete(path);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    disk.syncDirectory(directory);
  }
}
