package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.SavedIndex;
import dev.balsa.mvcc.Store;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Checks that a store's saved key index can be read and matches the history. Both indexes are
 * written in the saved format and compared: equal indexes give equal files.
 */
final class IndexCheck implements SavedIndex {

  private final StoppedMemberDirectories member;
  private final Path directory;
  private final Path file;
  private long expected;

  /**
   * False during a compaction: then two indexes of one history may keep different amounts of it.
   */
  private boolean comparable;

  private String problem;
  private String summary = "";

  IndexCheck(StoppedMemberDirectories member, Path directory) {
    this.member = member;
    this.directory = directory;
    this.file = DirectoryEntry.KEY_INDEX.in(directory);
  }

  boolean exists() {
    return Files.exists(file);
  }

  /** Records the index of a store that was built from the whole history. */
  void expect(Store store) throws IOException {
    comparable = store.finishedCompactRevision() == store.view().compactRevision();
    if (exists() && comparable) {
      expected = digest(store);
    }
  }

  /** Opens the store with the saved index. */
  void read(PrintWriter err) throws IOException {
    try (Store store = member.openStore(directory, err, this)) {
      if (problem == null && comparable && digest(store) != expected) {
        problem = file + ": the index is readable but does not match the history";
      }
    }
  }

  /** The damage, with file and offset; null if there is none. */
  String problem() {
    return problem;
  }

  String summary() {
    return summary;
  }

  private static long digest(Store store) throws IOException {
    CRC32C crc = new CRC32C();
    OutputStream sink = new CheckedOutputStream(OutputStream.nullOutputStream(), crc);
    store.view().saveIndex(Channels.newChannel(sink));
    return crc.getValue();
  }

  @Override
  public ReadableByteChannel open() throws IOException {
    return Channels.newChannel(new DiskInputStream(member.disk().open(file, Disk.Access.READ)));
  }

  @Override
  public void used(long savedRevision, long revision) {
    summary = "saved at revision " + savedRevision + ", " + sizeBytes() + " bytes";
  }

  private long sizeBytes() {
    return file.toFile().length();
  }

  @Override
  public void refused(String reason) {
    problem = file + ": " + reason + "; the next start reads the history instead";
  }

  @Override
  public void outOfDate(String reason) {
    summary = "not used by the next start, which reads the history instead: " + reason;
  }
}
