package dev.balsa.server.api.wire;

/**
 * A {@code SnapshotResponse} whose blob is a slice of an array, which is not copied.
 *
 * @param version in UTF-8
 */
@SuppressWarnings("ArrayRecordComponent")
public record SnapshotBlob(
    long remainingBytes, byte[] bytes, int offset, int length, byte[] version)
    implements WireMessage {

  private static final int REMAINING_BYTES = 2;
  private static final int BLOB = 3;
  private static final int VERSION = 4;

  @Override
  public long size() {
    return WireOutput.numberSize(remainingBytes)
        + (length == 0 ? 0 : WireOutput.bytesSize(length))
        + WireOutput.bytesSize(version.length);
  }

  @Override
  public void writeTo(WireOutput out) {
    out.number(REMAINING_BYTES, remainingBytes);
    if (length > 0) {
      out.head(BLOB, length);
      out.raw(bytes, offset, length);
    }
    out.bytes(VERSION, version);
  }
}
