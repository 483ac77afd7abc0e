package dev.balsa.server.member.damage;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.FileCheck;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.wal.RecordType;
import dev.balsa.wal.WalDamagedException;
import dev.balsa.wal.WalReader;
import dev.balsa.wal.WalRecord;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Verifies the log of a running member, up to the entry that its store had applied at the first
 * step. Later records may be half written. As at a start, a mark must cover the entries before the
 * first one; it is written before their segment is released, so it may come after that entry.
 *
 * <p>The reader can meet a block that is being extended, or a segment that is being released. So a
 * finding counts only if the next attempt makes the same one.
 */
public final class LogFileCheck implements FileCheck {
  private static final int MAX_ATTEMPTS = 5;

  private final Disk disk;
  private final Path directory;
  private final Store store;

  /** Null between attempts. */
  private WalReader reader;

  private int attempts;
  private String lastFinding = "";
  private long targetIndex;

  /** The index that this attempt has reached; 0 before its first entry or mark. */
  private long index;

  /** The lowest entry of this attempt; 0 before the first. */
  private long firstIndex;

  /** The highest mark of this attempt. */
  private long markIndex;

  public LogFileCheck(Disk disk, Path directory, Store store) {
    this.disk = disk;
    this.directory = directory;
    this.store = store;
  }

  @Override
  public boolean step() throws IOException {
    try {
      if (reader == null) {
        targetIndex = attempts++ == 0 ? store.appliedIndex() : targetIndex;
        index = 0;
        firstIndex = 0;
        markIndex = 0;
        reader = WalReader.open(disk, directory);
      }
      return (index < targetIndex || lacksBeginning()) && read();
    } catch (WalDamagedException e) {
      // A log that turns over faster than it is read has no old records.
      return disk.exists(e.file()) && repeat(e);
    } catch (NoSuchFileException e) {
      return repeat(new IOException("a segment is missing in " + directory + ": " + e, e));
    }
  }

  private boolean read() throws IOException {
    WalRecord record = reader.next();
    if (record == null) {
      String where = lacksBeginning() ? "begins at entry " + firstIndex : "ends at entry " + index;
      return disk.exists(reader.segments().get(0)) && repeat(gap(where));
    } else if (record.type() == RecordType.SNAPSHOT) {
      markIndex = Math.max(markIndex, record.snapshot().index());
      index = Math.max(index, markIndex);
    } else if (record.type() == RecordType.ENTRY) {
      index = record.entry().index();
      firstIndex = firstIndex == 0 ? index : Math.min(firstIndex, index);
    }
    return true;
  }

  private boolean lacksBeginning() {
    return firstIndex > markIndex + 1;
  }

  private IOException gap(String where) {
    return new IOException("the log in " + directory + " " + where + ": a part of it is lost");
  }

  private boolean repeat(IOException finding) throws IOException {
    close();
    if (finding.getMessage().equals(lastFinding)) {
      throw new DataDamagedException("its log is damaged", finding);
    } else if (attempts == MAX_ATTEMPTS) {
      throw new IOException("the log changes while it is read: " + finding.getMessage());
    }
    lastFinding = finding.getMessage();
    return true;
  }

  @Override
  public void close() throws IOException {
    WalReader open = reader;
    reader = null;
    if (open != null) {
      open.close();
    }
  }
}
