package dev.balsa.server.storage.archive;

import dev.balsa.raft.Entry;
import dev.balsa.server.state.history.EntryTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/**
 * Finds the last log entry before a point in time, to the second. It uses the times that leaders
 * write into entries, as a running cluster does. For logs without these times it uses those at
 * which entries were archived.
 */
public final class TimestampSearch {

  /** Maximum clock difference between a leader and the archiving member. */
  private static final Duration CLOCKS_DIFFER = Duration.ofMinutes(1);

  private final ArchiveDirectory directory;
  private final Archive.RestorePath way;

  public TimestampSearch(ArchiveDirectory directory, Archive.RestorePath way) {
    this.directory = directory;
    this.way = way;
  }

  /** The index of the last entry before the given second; at least that of the backup. */
  public long lastBefore(Instant moment) throws IOException {
    long from = way.indexAt(moment.minus(CLOCKS_DIFFER).toEpochMilli());
    boolean told = false;
    for (Archive.LogSegment piece : way.pieces()) {
      if (piece.name().lastIndex() <= from) {
        continue;
      }
      for (Chunk chunk : directory.read(piece.name())) {
        for (Entry entry : directory.entries(chunk)) {
          long second = entry.index() > from ? EntryTime.of(entry.data()) : 0;
          if (second >= moment.getEpochSecond()) {
            return entry.index() - 1;
          }
          told |= second != 0;
        }
      }
      if (!told && piece.lastMillis() > moment.plus(CLOCKS_DIFFER).toEpochMilli()) {
        return way.indexAt(moment.toEpochMilli());
      }
    }
    return told ? way.lastIndex() : way.indexAt(moment.toEpochMilli());
  }
}
