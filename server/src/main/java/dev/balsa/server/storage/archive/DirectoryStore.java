package dev.balsa.server.storage.archive;

import dev.balsa.client.pem.FileErrors;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.DiskInputStream;
import dev.balsa.wal.disk.DiskOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Keeps backups in a directory, which may contain other files and is created when needed. */
public record DirectoryStore(Disk disk, Path directory) implements BackupStore {

  @Override
  public List<String> list() throws IOException {
    return disk.exists(directory) ? disk.list(directory) : List.of();
  }

  @Override
  public InputStream open(String name) throws IOException {
    return new DiskInputStream(openFile(name));
  }

  @Override
  public Optional<Instant> timeAsFile() throws IOException {
    return Files.isRegularFile(directory)
        ? Optional.of(Files.getLastModifiedTime(directory).toInstant())
        : Optional.empty();
  }

  private DiskFile openFile(String name) throws IOException {
    try {
      return disk.open(path(name), Disk.Access.READ);
    } catch (AccessDeniedException e) {
      throw new UnreadableFileException(FileErrors.say(path(name), e), e);
    }
  }

  @Override
  public Map<String, Long> sizes(Set<String> names) throws IOException {
    Map<String, Long> sizes = new HashMap<>();
    for (String name : names) {
      try {
        sizes.put(name, sizeBytes(name));
      } catch (NoSuchFileException | UnreadableFileException e) {
        // an attempt to read the file reports the cause
      }
    }
    return sizes;
  }

  @Override
  public long sizeBytes(String name) throws IOException {
    try (DiskFile file = openFile(name)) {
      return file.sizeBytes();
    }
  }

  @Override
  public Upload create(String name, String temporaryName) throws IOException {
    disk.createDirectories(directory);
    delete(temporaryName); // left by an interrupted attempt
    DiskFile file = disk.open(path(temporaryName), Disk.Access.CREATE);
    try {
      return upload(file, name, temporaryName);
    } catch (OutOfMemoryError e) {
      file.close();
      throw e;
    }
  }

  private Upload upload(DiskFile file, String name, String temporaryName) {
    DiskOutputStream out = new DiskOutputStream(file);
    return new Upload() {
      @Override
      public OutputStream out() {
        return out;
      }

      @Override
      public long sizeBytes() {
        return out.position();
      }

      @Override
      public void commit() throws IOException {
        file.sync();
        file.close();
        disk.rename(path(temporaryName), path(name));
        disk.syncDirectory(directory);
      }

      @Override
      public void close() throws IOException {
        file.close();
        delete(temporaryName);
      }
    };
  }

  @Override
  public void deleteUnfinished(Predicate<String> names) throws IOException {
    for (String found : list()) {
      if (found.endsWith(BackupName.UNFINISHED)
          && names.test(found.substring(0, found.length() - BackupName.UNFINISHED.length()))) {
        delete(found);
      }
    }
  }

  @Override
  public void delete(String name) throws IOException {
    if (disk.exists(path(name))) {
      disk.delete(path(name));
    }
  }

  @Override
  public Path path(String name) {
    return directory.resolve(name);
  }

  @Override
  public boolean isLocal() {
    return true;
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return directory.toString();
  }
}
