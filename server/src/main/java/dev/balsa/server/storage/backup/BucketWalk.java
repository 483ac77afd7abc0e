package dev.balsa.server.storage.backup;

import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.Space;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Iterates over all records of a backup file, bucket by bucket in the order of their names. Two
 * walks over the same snapshot visit the same records.
 */
final class BucketWalk implements AutoCloseable {

  /** Receives the buckets and records. */
  interface Visitor {
    void bucket(byte[] name);

    void record(BackendSnapshot.Cursor at);
  }

  private static final List<Space> IN_ORDER =
      Stream.of(Space.values())
          .sorted(Comparator.comparing(Space::bucketName, Arrays::compareUnsigned))
          .toList();

  private final BackendSnapshot snapshot;
  private final String version;
  private final Visitor visitor;
  private final Iterator<Space> spaces = IN_ORDER.iterator();
  private BackendSnapshot.Cursor cursor;

  BucketWalk(BackendSnapshot snapshot, String version, Visitor visitor) {
    this.snapshot = snapshot;
    this.version = version;
    this.visitor = visitor;
  }

  /**
   * Visits the next record, and the buckets that start before it; false when all have been visited.
   */
  boolean step() {
    while (cursor == null || !cursor.next()) {
      close();
      if (!spaces.hasNext()) {
        return false;
      }
      Space space = spaces.next();
      visitor.bucket(space.bucketName());
      cursor = open(space);
    }
    visitor.record(cursor);
    return true;
  }

  private BackendSnapshot.Cursor open(Space space) {
    return switch (space) {
      case META -> new Few(EtcdMeta.meta(snapshot, version).entrySet().iterator());
      case CLUSTER -> new Few(EtcdMeta.cluster(snapshot, version).entrySet().iterator());
      default -> snapshot.cursor(space);
    };
  }

  @Override
  public void close() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }

  /** A cursor over a few records in memory. */
  private static final class Few implements BackendSnapshot.Cursor {
    private final Iterator<Map.Entry<byte[], byte[]>> records;
    private Map.Entry<byte[], byte[]> at;

    Few(Iterator<Map.Entry<byte[], byte[]>> records) {
      this.records = records;
    }

    @Override
    public boolean next() {
      at = records.hasNext() ? records.next() : null;
      return at != null;
    }

    @Override
    public byte[] key() {
      return at.getKey();
    }

    @Override
    public byte[] value() {
      return at.getValue();
    }

    @Override
    public int valueLength() {
      return at.getValue().length;
    }

    @Override
    public void close() {
      // nothing to release
    }
  }
}
