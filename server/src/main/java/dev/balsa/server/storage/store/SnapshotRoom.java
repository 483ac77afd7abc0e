package dev.balsa.server.storage.store;

import dev.balsa.mvcc.PreparedStore;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Refuses a snapshot for which the disk has no room, and remembers that for the operator: the
 * leader only tries again. Thread-safe.
 */
public final class SnapshotRoom {
  private final Disk disk;
  private final Path dataDir;
  private final Path memberDir;

  /** Null if the last snapshot had room. */
  private volatile String shortage;

  SnapshotRoom(Disk disk, Path dataDir, Path memberDir) {
    this.disk = disk;
    this.dataDir = dataDir;
    this.memberDir = memberDir;
  }

  /** The problem with its remedy, to follow the member's name; empty if there is none. */
  public Optional<String> shortage() {
    return Optional.ofNullable(shortage);
  }

  /** Forgets the shortage, because the member has got on without that snapshot. */
  public void forget() {
    shortage = null;
  }

  void require(long sizeBytes) throws IOException {
    long usable;
    try {
      usable = disk.usableBytes(memberDir);
    } catch (IOException unknown) { // as in a chroot; a write that fails still shows a full disk
      return;
    }
    if (usable < sizeBytes) {
      throw refusal("it takes %d bytes, and %d are usable".formatted(sizeBytes, usable), null);
    }
  }

  private IOException refusal(String evidence, IOException cause) throws IOException {
    List<Path> copies = new MemberFiles(disk, dataDir, memberDir).setAside();
    String remedy =
        copies.isEmpty()
            ? "free space on that disk, or enlarge it"
            : "move " + MemberFiles.text(copies) + " to another disk, or enlarge this one";
    String text = "has no room for a snapshot in %s (%s): %s".formatted(dataDir, evidence, remedy);
    shortage = text;
    return new IOException("this member " + text, cause);
  }

  private IOException explained(IOException failure) throws IOException {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (String.valueOf(each.getMessage()).matches("(?s).*(No space left|quota exceeded).*")) {
        return refusal("No space left on device", failure);
      }
    }
    return failure;
  }

  /**
   * Covers a snapshot that fills the disk all the same: its size is unknown, or not its size here.
   */
  StoreLocation.Incoming watch(StoreLocation.Incoming snapshot) {
    return new StoreLocation.Incoming() {
      @Override
      public void write(byte[] bytes) throws IOException {
        try {
          snapshot.write(bytes);
        } catch (IOException e) {
          throw explained(e);
        }
      }

      @Override
      public PreparedStore finish() throws IOException {
        try {
          PreparedStore received = snapshot.finish();
          forget();
          return received;
        } catch (IOException e) {
          throw explained(e);
        }
      }

      @Override
      public void abort(String reason) {
        snapshot.abort(reason);
      }

      @Override
      public void close() {
        snapshot.close();
      }
    };
  }
}
