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
 * step. Later records may be half written.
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
        reader = WalReader.open(disk, directory);
      }
      return index < targetIndex && read();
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
      return disk.exists(reader.segments().get(0)) && repeat(gap("ends at entry " + index));
    } else if (record.type() == RecordType.SNAPSHOT) {
      index = Math.max(index, record.snapshot().index());
    } else if (record.type() == RecordType.ENTRY) {
      long next = record.entry().index();
      if (index == 0 && next > store.flushedAppliedIndex() + 1) {
        return repeat(gap("begins at entry " + next));
      }
      index = next;
    }
    return true;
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
