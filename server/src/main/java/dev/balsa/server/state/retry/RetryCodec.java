package dev.balsa.server.state.retry;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The stored form of the {@link RetryCache}.
 *
 * <pre>
 *   meta   balsaRetries                 epoch, horizon, clock, last time in the log; 8 B each
 *          balsaRetries | page (8 B)    the records whose position / 16 is that page, each with:
 *                                       position, slot (8 B), sequence, second, user, kind,
 *                                       length of the outcome, its numbers; as protobuf's varints
 * </pre>
 *
 * <p>The writes of a batch have adjacent positions, so they cost the storage engine only a few
 * puts.
 */
public final class RetryCodec {
  static final int PAGE_POSITIONS = 16;

  private static final int FIELDS = 7;
  private static final int MAX_VARINT_BYTES = 10;
  private static final int MAX_CHAR_BYTES = 3;
  private static final byte[] PREFIX = "balsaRetries".getBytes(StandardCharsets.US_ASCII);

  private RetryCodec() {}

  /** Whether a key in {@code meta} belongs to the cache. */
  public static boolean ownsKey(byte[] key) {
    return key.length >= PREFIX.length
        && Arrays.equals(key, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
  }

  static byte[] headerKey() {
    return PREFIX.clone();
  }

  static byte[] pageKey(long page) {
    return ByteBuffer.allocate(PREFIX.length + Long.BYTES).put(PREFIX).putLong(page).array();
  }

  static byte[] encodePage(List<WriteRecord> records) {
    int most = 0;
    for (WriteRecord each : records) {
      most +=
          MAX_VARINT_BYTES * (FIELDS + each.outcome().length)
              + MAX_CHAR_BYTES * each.user().length();
    }
    byte[] bytes = new byte[most];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      for (WriteRecord each : records) {
        out.writeUInt64NoTag(each.position());
        out.writeFixed64NoTag(each.slot());
        out.writeUInt64NoTag(each.sequence());
        out.writeUInt64NoTag(each.second());
        out.writeStringNoTag(each.user());
        out.writeUInt32NoTag(each.kind());
        out.writeUInt32NoTag(each.outcome().length);
        for (long number : each.outcome()) {
          out.writeUInt64NoTag(number);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to memory", e);
    }
    return Arrays.copyOf(bytes, out.getTotalBytesWritten());
  }

  /**
   * Decodes a page.
   *
   * @throws IllegalArgumentException if it is damaged
   */
  static List<WriteRecord> decodePage(byte[] page) {
    List<WriteRecord> records = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(page);
    try {
      while (!in.isAtEnd()) {
        records.add(
            new WriteRecord(
                in.readUInt64(),
                in.readFixed64(),
                in.readUInt64(),
                in.readUInt64(),
                in.readString(),
                in.readUInt32(),
                readOutcome(in)));
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("a page of the retry cache is damaged", e);
    }
    return records;
  }

  private static long[] readOutcome(CodedInputStream in) throws IOException {
    LongStream.Builder numbers = LongStream.builder();
    for (int left = in.readUInt32(); left > 0; left--) {
      numbers.add(in.readUInt64());
    }
    return numbers.build().toArray();
  }
}
