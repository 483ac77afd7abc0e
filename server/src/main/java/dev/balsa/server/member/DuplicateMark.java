package dev.balsa.server.member;

import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A file beside the log that says that another process runs under this member's ID. It outlasts the
 * process: restarted during a partition, a copy could otherwise complete a second quorum.
 */
public record DuplicateMark(Disk disk, Path walDirectory) {

  /** Sets the mark durably. */
  public void set() throws IOException {
    file().setNumber(1);
  }

  void clear() throws IOException {
    file().setNumber(0);
  }

  /** Refuses to start with marked data. */
  public void requireAbsent() throws IOException {
    if (file().number() != 0) {
      throw refusal();
    }
  }

  public StartException refusal() {
    return new StartException(
        ("another process runs or ran with a copy of this member's data, and has the member's ID."
                + " To run a member here, move this data directory away and add it as a new one (with"
                + " --balsa-join, just start it). Only if the other process is gone for good and"
                + " nothing was written since the copy, delete %s instead")
            .formatted(walDirectory.resolve(DirectoryEntry.DUPLICATE.with(1))));
  }

  private MarkerFile file() {
    return DirectoryEntry.DUPLICATE.marker(disk, walDirectory);
  }
}
