package dev.balsa.server.storage.store;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.StoredPosition;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.Directories;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The directories of the current store, of replaced ones and of received snapshots; see the package
 * documentation. A directory's name shows its state, and every change of state is one rename.
 */
record StoreGenerations(Disk disk, Path parent, StoreBackends backends) {

  /** For stores in plain text. */
  StoreGenerations(Disk disk, Path parent) {
    this(disk, parent, StoreBackends.PLAIN);
  }

  static final String STORE = DirectoryEntry.STORE.label();

  /**
   * Free space that rewriting a store needs beside its size. A large store needs less than its
   * size, because it is compacted in parts.
   */
  private static final long MIN_REWRITING_BYTES = 16L << 20;

  private static final long MAX_REWRITING_BYTES = 4L << 30;

  Path path(String name) {
    return parent.resolve(name);
  }

  /** In the store's own directory, so that it goes wherever the store goes. */
  MarkerFile logMark() {
    return DirectoryEntry.HAS_LOG.marker(disk, path(STORE));
  }

  static String received(long index) {
    return DirectoryEntry.RECEIVED_STORE.with("%016x".formatted(index));
  }

  static String incoming(long index) {
    return DirectoryEntry.INCOMING_STORE.with("%016x".formatted(index));
  }

  static String copy(long number) {
    return DirectoryEntry.OUTGOING_STORE.with(number);
  }

  private static boolean isLeftover(String name) {
    return DirectoryEntry.INCOMING_STORE.matches(name)
        || DirectoryEntry.OUTGOING_STORE.matches(name)
        || DirectoryEntry.DELETED_STORE.matches(name);
  }

  /**
   * Cleans up after the last run: removes unfinished directories, and of several stores keeps the
   * first that has reached the log's mark, renaming it to {@code store}.
   *
   * <p>The store in use has reached every mark of its own, because it is flushed before the log is
   * marked. A mark that it has not reached belongs to a received snapshot.
   */
  void recover(long logMarkIndex) throws IOException {
    for (String name : disk.list(parent)) {
      if (isLeftover(name)) {
        Directories.deleteTree(disk, path(name));
      }
    }
    String chosen = choose(logMarkIndex).orElse(STORE);
    for (String name : stores()) {
      if (!name.equals(chosen)) {
        remove(name);
      }
    }
    if (!chosen.equals(STORE)) {
      rename(chosen, STORE);
    }
  }

  /** Sorted: the plain name first, then by index. */
  private List<String> stores() throws IOException {
    return Directories.names(disk, parent).stream().filter(DirectoryEntry::isStore).toList();
  }

  /**
   * Whether a store may have data of a member. One that cannot be read does.
   *
   * @param look whether to open it, if the names of its files do not tell
   */
  boolean wereUsed(boolean look) throws IOException {
    if (!stores().stream().allMatch(STORE::equals) || logMark().number() != 0) {
      return true;
    } else if (!look || !disk.exists(path(STORE).resolve("CURRENT"))) {
      return look
          && Directories.names(disk, path(STORE)).stream().anyMatch(name -> name.endsWith(".sst"));
    }
    try {
      return appliedIndexIn(path(STORE)) > 0;
    } catch (MvccException e) {
      if (e.kind() == MvccException.Kind.STORAGE) {
        throw e;
      }
      return e.kind() != MvccException.Kind.NEWER_FORMAT; // as an encrypted one is without its key
    }
  }

  /** The name of the store that counts; empty if there is none. */
  Optional<String> choose(long logMarkIndex) throws IOException {
    List<String> stores = stores();
    if (stores.size() < 2) {
      return stores.stream().findFirst();
    }
    for (String name : stores) {
      if (appliedIndexIn(path(name)) >= logMarkIndex) {
        return Optional.of(name);
      }
    }
    throw new StartException(
        "the log starts at index "
            + logMarkIndex
            + ", and none of "
            + String.join(", ", stores)
            + " in "
            + parent
            + " has been applied that far: log and store do not belong together",
        new DataDamagedException("a part of its store is lost"));
  }

  private long appliedIndexIn(Path directory) throws IOException {
    if (!disk.exists(directory.resolve("CURRENT"))) {
      return 0; // created, but never opened
    }
    try (Backend stored = backends.openReadOnly(directory)) {
      return StoredPosition.of(stored).appliedIndex();
    }
  }

  /** Whether a snapshot of the store is being sent. */
  boolean hasCopies() throws IOException {
    return disk.list(parent).stream().anyMatch(DirectoryEntry.OUTGOING_STORE::matches);
  }

  /** See {@link StoreDirectory#hasRoomToRewrite}. */
  boolean hasRoomToRewrite(long stored) {
    try {
      long usable = disk.usableBytes(parent);
      return usable >= MIN_REWRITING_BYTES + Math.min(stored, MAX_REWRITING_BYTES) && !hasCopies();
    } catch (IOException e) {
      return false;
    }
  }

  /** Removes all stores and all unfinished directories. */
  void removeAll() throws IOException {
    for (String name : disk.list(parent)) {
      if (isLeftover(name) || DirectoryEntry.isStore(name)) {
        remove(name);
      }
    }
  }

  /** Creates an empty directory; removes an existing one of that name. */
  Path createEmpty(String name) throws IOException {
    Path directory = path(name);
    Directories.deleteTree(disk, directory);
    disk.createDirectories(directory);
    return directory;
  }

  /** Renames a directory durably, which changes its state. */
  void rename(String from, String to) throws IOException {
    disk.rename(path(from), path(to));
    disk.syncDirectory(parent);
  }

  /** Removes a directory: renames it first, then deletes its files. */
  void remove(String name) throws IOException {
    if (!disk.exists(path(name))) {
      return;
    }
    String gone = name;
    if (!DirectoryEntry.DELETED_STORE.matches(name)) {
      gone = DirectoryEntry.DELETED_STORE.with(name);
      Directories.deleteTree(disk, path(gone));
      rename(name, gone);
    }
    Directories.deleteTree(disk, path(gone));
  }
}
