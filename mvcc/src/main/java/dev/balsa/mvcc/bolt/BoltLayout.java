package dev.balsa.mvcc.bolt;

/**
 * Computes the layout of a file before it is written: the number of pages, and the root page of
 * each bucket. Takes the same calls as {@link BoltWriter}, without the values.
 */
public final class BoltLayout {

  private final TreeBuilder builder = new TreeBuilder(BoltWriter.FIRST_TREE_PAGE, null);

  /** Starts a bucket; names must ascend in unsigned byte order. */
  public void beginBucket(byte[] name) {
    builder.beginBucket(name);
  }

  /** Counts a record of the current bucket; keys must ascend in unsigned byte order. */
  public void measure(byte[] key, int valueBytes) {
    builder.add(key, null, valueBytes);
  }

  /** A lower bound of the size of the file; exact after {@link #finish}. */
  public long sizeBytes() {
    return builder.pages() * BoltFormat.PAGE_BYTES;
  }

  /** The computed layout. */
  public BoltPlan finish() {
    return builder.finish();
  }
}
