package dev.balsa.mvcc.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Reads a bbolt file, written by Balsa or by etcd, without ever writing to it. Threads may share it
 * if they may share its source, but no cursor. Only the meta pages have a checksum; everything else
 * that can be wrong with a page is checked when it is read.
 */
public final class BoltFile implements Closeable {

  private static final int MIN_PAGE_BYTES = 1 << 10;
  private static final int MAX_PAGE_BYTES = 1 << 16;

  /** A larger node is checked before it is read: a damaged size must not exhaust the heap. */
  private static final int MAX_UNCHECKED_BYTES = 1 << 20;

  private final Path path;
  private final Source source;
  private final long fileBytes;
  private final Meta meta;

  /** The root of each bucket by name, in order of the names. */
  private final Map<String, Root> buckets = new LinkedHashMap<>();

  private record Meta(int pageBytes, long root, long freeList, long pages, long transaction) {}

  /**
   * The root of a tree.
   *
   * @param inline the only page of a bucket that is stored in the root's value; null for others
   */
  private record Root(long page, BoltPage inline) {}

  private BoltFile(Path path, Source source) throws IOException {
    this.path = path;
    this.source = source;
    this.fileBytes = source.sizeBytes();
    this.meta = newestMeta();
    if (meta.pages() * meta.pageBytes() > fileBytes) {
      throw damaged(
          0,
          "the meta page specifies "
              + meta.pages()
              + " pages of "
              + meta.pageBytes()
              + " bytes, but the file ends after "
              + fileBytes
              + " bytes");
    }
    readBuckets();
  }

  /**
   * Opens a file.
   *
   * @throws BoltDamagedException if it is not a bbolt file, is truncated, or its root is damaged
   */
  public static BoltFile open(Path path) throws IOException {
    FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
    return open(
        path,
        new Source() {
          @Override
          public int read(ByteBuffer target, long position) throws IOException {
            return channel.read(target, position);
          }

          @Override
          public long sizeBytes() throws IOException {
            return channel.size();
          }

          @Override
          public void close() throws IOException {
            channel.close();
          }
        });
  }

  /** The bytes of a file, which may be stored in another form. */
  public interface Source extends Closeable {

    /** As {@link FileChannel#read(ByteBuffer, long)}. */
    int read(ByteBuffer target, long position) throws IOException;

    long sizeBytes() throws IOException;
  }

  /**
   * Reads a file from elsewhere.
   *
   * @param path the name for messages
   * @param source closed with the result, or if opening fails
   * @throws BoltDamagedException if it is not a bbolt file, is truncated, or its root is damaged
   */
  public static BoltFile open(Path path, Source source) throws IOException {
    try {
      return new BoltFile(path, source);
    } catch (IOException | RuntimeException | Error e) {
      source.close();
      throw e;
    }
  }

  private Meta newestMeta() throws IOException {
    if (fileBytes < 2 * MIN_PAGE_BYTES) {
      throw damaged(0, "the file has only " + fileBytes + " bytes");
    }
    Meta newest = metaAt(0);
    for (int bytes = MIN_PAGE_BYTES; bytes <= MAX_PAGE_BYTES; bytes *= 2) {
      if (newest == null || newest.pageBytes() == bytes) {
        Meta second = metaAt(bytes);
        if (second != null && (newest == null || second.transaction() > newest.transaction())) {
          newest = second;
        }
      }
    }
    if (newest == null) {
      throw damaged(0, "not a bbolt file, or both meta pages are damaged");
    }
    return newest;
  }

  /** The meta page at an offset, or null if there is no valid one. */
  private Meta metaAt(int offset) throws IOException {
    if (offset + BoltFormat.PAGE_HEADER_BYTES + BoltFormat.META_BYTES > fileBytes) {
      return null;
    }
    ByteBuffer page = read(0, offset, BoltFormat.PAGE_HEADER_BYTES + BoltFormat.META_BYTES);
    int at = BoltFormat.PAGE_HEADER_BYTES;
    long checksum = BoltFormat.checksum(page, at, BoltFormat.META_BYTES - Long.BYTES);
    int pageBytes = page.getInt(at + 8);
    boolean valid =
        page.getInt(at) == BoltFormat.MAGIC
            && page.getInt(at + 4) == BoltFormat.VERSION
            && page.getLong(at + BoltFormat.META_BYTES - Long.BYTES) == checksum
            && pageBytes >= MIN_PAGE_BYTES
            && Integer.bitCount(pageBytes) == 1
            && pageBytes <= MAX_PAGE_BYTES
            && page.getLong(at + 40) > 0
            && page.getLong(at + 40) <= Long.MAX_VALUE / MAX_PAGE_BYTES;
    return valid
        ? new Meta(
            pageBytes,
            page.getLong(at + 16),
            page.getLong(at + 32),
            page.getLong(at + 40),
            page.getLong(at + 48))
        : null;
  }

  private void readBuckets() throws IOException {
    BoltCursor root = new BoltCursor(this, load(meta.root()), true, null);
    while (root.next()) {
      byte[] value = root.value();
      if (!root.isBucket() || value.length < BoltFormat.BUCKET_BYTES) {
        throw root.damaged("the root has an entry that is not a bucket");
      }
      long page = BoltFormat.littleEndian(value).getLong(0);
      BoltPage inline = page == 0 ? inline(value, root.pageId()) : null;
      buckets.put(new String(root.key(), StandardCharsets.UTF_8), new Root(page, inline));
    }
  }

  private BoltPage inline(byte[] value, long holder) throws IOException {
    int length = value.length - BoltFormat.BUCKET_BYTES;
    if (length < BoltFormat.PAGE_HEADER_BYTES) {
      throw damaged(holder, "truncated inline bucket");
    }
    ByteBuffer bytes =
        ByteBuffer.wrap(value, BoltFormat.BUCKET_BYTES, length)
            .slice()
            .order(ByteOrder.LITTLE_ENDIAN);
    BoltPage page = new BoltPage((id, reason) -> damaged(holder, reason), holder, bytes);
    if (!page.isLeaf()) {
      throw damaged(holder, "an inline bucket is not a leaf");
    }
    return page;
  }

  /** The names of all buckets, ascending. */
  public List<String> buckets() {
    return new ArrayList<>(buckets.keySet());
  }

  /** Size of the file's pages in bytes, without anything after them, such as a checksum. */
  public long sizeBytes() {
    return meta.pages() * meta.pageBytes();
  }

  /** The number of pages. */
  public long pages() {
    return meta.pages();
  }

  /**
   * The records of a bucket in unsigned byte order; none if there is no such bucket.
   *
   * @param from the first key to return; null for all
   * @throws BoltDamagedException here or from the cursor, at the first damaged page
   */
  public BoltCursor cursor(String bucket, byte[] from) throws IOException {
    Root root = buckets.get(bucket);
    if (root == null) {
      return BoltCursor.empty();
    }
    BoltPage first = root.inline() != null ? root.inline() : load(root.page());
    return new BoltCursor(this, first, false, from);
  }

  /**
   * The highest key of a bucket; null if it has none.
   *
   * @throws BoltDamagedException if a page on the way is damaged
   */
  public byte[] lastKey(String bucket) throws IOException {
    Root root = buckets.get(bucket);
    if (root == null) {
      return null;
    }
    BoltPage page = root.inline() != null ? root.inline() : load(root.page());
    for (int levels = 1; !page.isLeaf(); levels++) {
      if (levels == BoltCursor.MAX_LEVELS) {
        throw page.damaged("the tree is more than " + levels + " levels deep");
      }
      page = load(page.child(page.count() - 1));
    }
    return page.count() == 0 ? null : page.key(page.count() - 1);
  }

  /**
   * Checks all trees and the free list: every page must be either in use exactly once or free.
   *
   * @param progress called regularly with the number of pages read
   * @return the number of records of each bucket
   * @throws BoltDamagedException at the first damage
   */
  public Map<String, Long> check(LongConsumer progress) throws IOException {
    PageUsageCheck census = new PageUsageCheck(this, meta.pages(), progress);
    census.use(0, 1);
    census.use(1, 1);
    if (meta.freeList() != BoltFormat.NO_FREE_LIST) {
      checkFreeList(census);
    }
    long unused = census.walk(load(meta.root()));
    Map<String, Long> records = new LinkedHashMap<>();
    for (Map.Entry<String, Root> bucket : buckets.entrySet()) {
      BoltPage inline = bucket.getValue().inline();
      long count = inline != null ? inline.count() : census.walk(load(bucket.getValue().page()));
      records.put(bucket.getKey(), count);
    }
    if (meta.freeList() != BoltFormat.NO_FREE_LIST) {
      census.requireAllSeen();
    }
    return records;
  }

  private void checkFreeList(PageUsageCheck census) throws IOException {
    ByteBuffer list = loadPages(meta.freeList(), false);
    if (list.getShort(8) != BoltFormat.FREE_LIST) {
      throw damaged(meta.freeList(), "expected a freelist page");
    }
    census.use(meta.freeList(), list.limit() / meta.pageBytes());
    long count = Short.toUnsignedInt(list.getShort(10));
    int at = BoltFormat.PAGE_HEADER_BYTES;
    if (count == BoltFormat.COUNT_ELSEWHERE) {
      count = list.getLong(at);
      at += Long.BYTES;
    }
    if (count < 0 || count > (list.limit() - at) / Long.BYTES) {
      throw damaged(meta.freeList(), "the freelist count " + count + " exceeds the page size");
    }
    for (long i = 0; i < count; i++) {
      census.use(list.getLong(at + (int) i * Long.BYTES), 1);
    }
  }

  /** Reads and checks the node that starts at a page. */
  BoltPage load(long page) throws IOException {
    return new BoltPage(this::damaged, page, loadPages(page, true));
  }

  /** The number of pages of a node. */
  int pagesOf(BoltPage page) {
    return page.byteLength() / meta.pageBytes();
  }

  private ByteBuffer loadPages(long page, boolean isNode) throws IOException {
    if (page < 2 || page >= meta.pages()) {
      throw damaged(page, "page out of range; the page count is " + meta.pages());
    }
    long offset = page * meta.pageBytes();
    ByteBuffer first = read(page, offset, meta.pageBytes());
    if (first.getLong(0) != page) {
      throw damaged(page, "the header has the page ID " + Long.toUnsignedString(first.getLong(0)));
    }
    long overflow = Integer.toUnsignedLong(first.getInt(12));
    if (overflow == 0) {
      return first;
    }
    long bytes = (overflow + 1) * meta.pageBytes();
    if (page + overflow >= meta.pages() || bytes > Integer.MAX_VALUE - Long.BYTES) {
      throw damaged(page, overflow + " overflow pages extend beyond the end of the file");
    }
    if (isNode
        && bytes > MAX_UNCHECKED_BYTES
        && Math.abs(bytes - contentBytes(page, first)) > MAX_UNCHECKED_BYTES / 2) {
      throw damaged(page, overflow + " overflow pages do not match the size of the elements");
    }
    return read(page, offset, (int) bytes);
  }

  /** Where the last element of a node ends. */
  private long contentBytes(long page, ByteBuffer header) throws IOException {
    int last = Math.max(0, Short.toUnsignedInt(header.getShort(10)) - 1);
    long at = BoltFormat.PAGE_HEADER_BYTES + (long) last * BoltFormat.ELEMENT_BYTES;
    ByteBuffer element = read(page, page * meta.pageBytes() + at, BoltFormat.ELEMENT_BYTES);
    return header.getShort(8) == BoltFormat.LEAF
        ? at + element.getInt(4) + element.getInt(8) + element.getInt(12)
        : at + element.getInt(0) + element.getInt(4);
  }

  private ByteBuffer read(long page, long offset, int length) throws IOException {
    ByteBuffer bytes = BoltFormat.littleEndian(new byte[length]);
    while (bytes.hasRemaining()) {
      if (source.read(bytes, offset + bytes.position()) < 0) {
        throw new BoltDamagedException(path, page, offset, "the file ends inside the page");
      }
    }
    return bytes.flip();
  }

  IOException damaged(long page, String reason) {
    int pageBytes = meta == null ? BoltFormat.PAGE_BYTES : meta.pageBytes();
    return new BoltDamagedException(path, page, page * pageBytes, reason);
  }

  @Override
  public void close() throws IOException {
    source.close();
  }

  @Override
  public String toString() {
    return path + " " + buckets.keySet();
  }
}
