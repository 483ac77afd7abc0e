package dev.balsa.tools.bench.load;

import com.google.protobuf.ByteString;
import dev.balsa.api.RangeRequest;

/**
 * Reads one key or several neighbouring keys: either with a range of exactly these keys, or the
 * first ones of a range that extends to the last key, as clients do that read page by page.
 */
final class RangeCall extends SingleCall {
  static final String PATH = "/etcdserverpb.KV/Range";
  private static final String STREAM_PATH = "/etcdserverpb.KV/RangeStream";

  /** The position of the range's end if that does not change. */
  private static final int NO_END = -1;

  private final NumberedKeys keys;
  private final byte[] request;
  private final int keyAt;
  private final int endAt;
  private final long width;
  private final long starts;

  /** The distance between the keys at which reads can start. */
  private long step = 1;

  /**
   * Creates a reader.
   *
   * @param minResponseBytes minimum size of a valid answer
   */
  RangeCall(
      NumberedKeys keys, long width, long keyCount, boolean serializable, int minResponseBytes) {
    this(
        PATH,
        keys,
        RangeRequest.newBuilder().setSerializable(serializable),
        width,
        keyCount,
        minResponseBytes);
  }

  /** Creates a reader whose range moves with its first key, unless the options set an end. */
  private RangeCall(
      String path,
      NumberedKeys keys,
      RangeRequest.Builder options,
      long width,
      long keyCount,
      int minResponseBytes) {
    super(path, minResponseBytes);
    this.keys = keys;
    this.width = width;
    starts = Math.max(1, keyCount - width + 1);
    byte[] key = keys.key(0);
    keyAt = headerBytes(key);
    boolean moves = width > 1 && options.getRangeEnd().isEmpty();
    endAt = moves ? keyAt + key.length + headerBytes(key) : NO_END;
    if (moves) {
      options.setRangeEnd(ByteString.copyFrom(key));
    }
    request = options.setKey(ByteString.copyFrom(key)).build().toByteArray();
  }

  /**
   * Creates a reader of {@code limit} keys, starting at some key.
   *
   * @param revision an old revision; 0: the current one
   */
  static RangeCall pages(
      NumberedKeys keys, long limit, long keyCount, long revision, int minResponseBytes) {
    RangeRequest.Builder page = page(keys, limit, keyCount).setRevision(revision);
    return new RangeCall(PATH, keys, page, limit, keyCount, minResponseBytes);
  }

  private static RangeRequest.Builder page(NumberedKeys keys, long limit, long keyCount) {
    return RangeRequest.newBuilder()
        .setRangeEnd(ByteString.copyFrom(keys.key(keyCount)))
        .setLimit(limit);
  }

  /** Creates a reader of ranges that do not overlap: number n of the keys selects range n. */
  static RangeCall disjoint(NumberedKeys keys, long width, long ranges, int minResponseBytes) {
    RangeCall call = new RangeCall(keys, width, ranges * width, false, minResponseBytes);
    call.step = width;
    return call;
  }

  /** The same with streamed ranges, which the server may split into any number of messages. */
  static RangeCall streams(NumberedKeys keys, long limit, long keyCount) {
    return new RangeCall(STREAM_PATH, keys, page(keys, limit, keyCount), limit, keyCount, 1);
  }

  /** Creates a reader of single keys at an old revision. */
  static RangeCall at(NumberedKeys keys, long keyCount, long revision, int minResponseBytes) {
    RangeRequest.Builder past = RangeRequest.newBuilder().setRevision(revision);
    return new RangeCall(PATH, keys, past, 1, keyCount, minResponseBytes);
  }

  @Override
  byte[] request() {
    long number = keys.next() * step % starts;
    keys.put(request, keyAt, number);
    if (endAt != NO_END) {
      keys.put(request, endAt, number + width);
    }
    return request;
  }
}
