package dev.balsa.server.cluster.join;

import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The times at which damaged data were set aside on this disk. Each is the name of an empty file in
 * the data directory, which outlasts the member's own files and has no content to be damaged.
 */
record RebuildHistory(Disk disk, Path dataDir, Clock clock) {

  /** How long ago the rebuilds were that still count. */
  List<Duration> recent() throws IOException {
    return marker().values().stream().map(this::age).filter(RebuildHistory::counts).toList();
  }

  /** Records a rebuild at this moment, and forgets those that no longer count. */
  void add() throws IOException {
    Set<String> times = new TreeSet<>(marker().values());
    times.removeIf(time -> !counts(age(time)));
    times.add(String.valueOf(clock.wallMillis()));
    marker().set(List.copyOf(times));
  }

  private MarkerFile marker() {
    return DirectoryEntry.REBUILT.marker(disk, dataDir);
  }

  private Duration age(String time) {
    return Duration.ofMillis(clock.wallMillis() - Long.parseLong(time));
  }

  /** A time in the future comes from a clock that was wrong, and would hold up every rebuild. */
  private static boolean counts(Duration age) {
    return !age.isNegative() && age.compareTo(DamagePolicy.MEMORY) < 0;
  }
}
