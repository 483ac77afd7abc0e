package dev.balsa.wal;

/**
 * The settings of a log. Immutable.
 *
 * @param segmentBytes the length at which a new segment starts; a segment may exceed it by one
 *     batch, or reach twice that length {@link Wal#saveSyncsWhile while the disk is slow}
 * @param maxSegments the maximum number of segments to keep once their content is released; 0 keeps
 *     all
 * @param allocateAheadBytes how far {@link Wal#doWork} preallocates ahead of the writes
 * @param unsafeNoSync never waits for the disk: faster, but a crash of the machine may lose
 *     acknowledged writes
 */
public record WalConfig(
    long segmentBytes, int maxSegments, long allocateAheadBytes, boolean unsafeNoSync) {

  /** So many segments are as long as one of etcd's, which has 64 MB. */
  private static final int SEGMENTS_PER_ETCD_FILE = 4;

  /**
   * Segments of 16 MB, as much of them as five of etcd's, 8 MiB of preallocation, and safe syncs.
   *
   * <p>Syncs wait while the disk discards the blocks of a deleted segment. That can take a
   * millisecond for 2 MB, so segments are shorter than etcd's.
   */
  public static final WalConfig DEFAULT =
      new WalConfig(16L * 1000 * 1000, 5 * SEGMENTS_PER_ETCD_FILE, 8L << 20, false);

  public WalConfig {
    if (segmentBytes < 1 || maxSegments < 0 || allocateAheadBytes < 0) {
      throw new IllegalArgumentException("WAL settings must not be negative");
    }
  }

  /** A copy with another segment length. */
  public WalConfig withSegmentBytes(long bytes) {
    return new WalConfig(bytes, maxSegments, allocateAheadBytes, unsafeNoSync);
  }

  /** A copy with another number of segments to keep; 0 keeps all. */
  public WalConfig withMaxSegments(int count) {
    return new WalConfig(segmentBytes, count, allocateAheadBytes, unsafeNoSync);
  }

  /** A copy that keeps as much as so many of etcd's log files; 0 keeps all. */
  public WalConfig withMaxEtcdFiles(long files) {
    long count = Math.min(files, Integer.MAX_VALUE / SEGMENTS_PER_ETCD_FILE);
    return withMaxSegments(Math.toIntExact(count * SEGMENTS_PER_ETCD_FILE));
  }

  /** A copy with another preallocation distance. */
  public WalConfig withAllocateAheadBytes(long bytes) {
    return new WalConfig(segmentBytes, maxSegments, bytes, unsafeNoSync);
  }

  /** A copy that does or does not wait for the disk. */
  public WalConfig withUnsafeNoSync(boolean unsafe) {
    return new WalConfig(segmentBytes, maxSegments, allocateAheadBytes, unsafe);
  }
}
