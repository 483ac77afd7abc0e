package dev.balsa.mvcc.bolt;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a file sequentially, page by page, with a layout that {@link BoltLayout} computed from the
 * same records. Not thread-safe; keeps one open page per level.
 */
@SuppressWarnings("ByteBufferBackingArray") // every page has its own array
public final class BoltWriter {

  static final long FIRST_TREE_PAGE = 4;

  private static final long FREE_LIST_PAGE = 2;
  private static final long ROOT_PAGE = 3;

  private final BoltPlan plan;
  private final TreeBuilder builder;

  /** Writes the meta pages, the free list and the root. */
  public BoltWriter(BoltPlan plan, PageSink sink) {
    this.plan = plan;
    this.builder = new TreeBuilder(FIRST_TREE_PAGE, sink);
    for (byte[] page :
        List.of(meta(0, plan.pages()), meta(1, plan.pages()), emptyFreeList(), root())) {
      sink.append(page.length).put(page);
    }
  }

  /** The first bytes of every file, up to its number of pages. */
  public static byte[] commonPrefix() {
    byte[] one = meta(0, 1);
    return Arrays.copyOf(one, Arrays.mismatch(one, meta(0, 2)));
  }

  /** Starts a bucket; names must ascend in unsigned byte order. */
  public void beginBucket(byte[] name) {
    builder.beginBucket(name);
  }

  /**
   * Writes a record of the current bucket; keys must ascend in unsigned byte order. The arrays must
   * not be modified afterwards.
   */
  public void add(byte[] key, byte[] value) {
    builder.add(key, value, value.length);
  }

  /**
   * Writes all open pages.
   *
   * @throws IllegalStateException if the records differ from those that the layout was computed
   *     from; the written file is then invalid
   */
  public void finish() {
    BoltPlan written = builder.finish();
    if (written.pages() != plan.pages() || !sameRoots(written.buckets(), plan.buckets())) {
      throw new IllegalStateException("the records have changed since they were measured");
    }
  }

  private static boolean sameRoots(List<BoltPlan.Bucket> a, List<BoltPlan.Bucket> b) {
    boolean same = a.size() == b.size();
    for (int i = 0; same && i < a.size(); i++) {
      same = a.get(i).rootPage() == b.get(i).rootPage();
    }
    return same;
  }

  private static byte[] emptyFreeList() {
    byte[] bytes = new byte[BoltFormat.PAGE_BYTES];
    BoltFormat.header(BoltFormat.littleEndian(bytes), FREE_LIST_PAGE, BoltFormat.FREE_LIST, 0, 0);
    return bytes;
  }

  private static byte[] meta(int number, long pages) {
    byte[] bytes = new byte[BoltFormat.PAGE_BYTES];
    ByteBuffer page = BoltFormat.littleEndian(bytes);
    BoltFormat.header(page, number, BoltFormat.META, 0, 0);
    page.position(BoltFormat.PAGE_HEADER_BYTES);
    page.putInt(BoltFormat.MAGIC)
        .putInt(BoltFormat.VERSION)
        .putInt(BoltFormat.PAGE_BYTES)
        .putInt(0);
    page.putLong(ROOT_PAGE).putLong(0).putLong(FREE_LIST_PAGE).putLong(pages);
    page.putLong(number);
    int content = page.position() - BoltFormat.PAGE_HEADER_BYTES;
    page.putLong(BoltFormat.checksum(page, BoltFormat.PAGE_HEADER_BYTES, content));
    return bytes;
  }

  private byte[] root() {
    List<BoltPlan.Bucket> buckets = plan.buckets();
    byte[] bytes = new byte[BoltFormat.PAGE_BYTES];
    ByteBuffer page = BoltFormat.littleEndian(bytes);
    BoltFormat.header(page, ROOT_PAGE, BoltFormat.LEAF, buckets.size(), 0);
    int element = BoltFormat.PAGE_HEADER_BYTES;
    int data = element + buckets.size() * BoltFormat.ELEMENT_BYTES;
    for (BoltPlan.Bucket bucket : buckets) {
      int end = data + bucket.name().length + BoltFormat.BUCKET_BYTES;
      if (end > BoltFormat.PAGE_BYTES) {
        throw new IllegalArgumentException("the bucket names do not fit into one page");
      }
      page.putInt(element, BoltFormat.BUCKET_FLAG);
      page.putInt(element + 4, data - element);
      page.putInt(element + 8, bucket.name().length);
      page.putInt(element + 12, BoltFormat.BUCKET_BYTES);
      page.put(data, bucket.name());
      page.putLong(data + bucket.name().length, bucket.rootPage());
      data = end;
      element += BoltFormat.ELEMENT_BYTES;
    }
    return bytes;
  }
}
