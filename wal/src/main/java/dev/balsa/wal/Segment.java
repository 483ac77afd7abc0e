package dev.balsa.wal;

import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An open segment. */
record Segment(SegmentName name, DiskFile file) implements Closeable {

  /** Opens and locks all segments of a log, oldest first; if one fails, it closes all. */
  static List<Segment> openAll(Disk disk, Path directory) throws IOException {
    List<Segment> segments = new ArrayList<>();
    try {
      for (SegmentName name : LogDirectory.segments(disk, directory)) {
        Path path = directory.resolve(name.fileName());
        DiskFile file = LogDirectory.open(disk, path, Disk.Access.WRITE);
        segments.add(new Segment(name, file));
        if (!file.tryLock()) {
          throw new WalLockedException(path);
        }
      }
    } catch (IOException | RuntimeException | Error e) {
      LogDirectory.closeAll(segments);
      throw e;
    }
    return segments;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
