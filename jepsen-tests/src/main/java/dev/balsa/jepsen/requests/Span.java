package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.RangeRequest;
import java.util.NavigableMap;

/** A key and a range end, with etcd's meaning. */
record Span(ByteString key, ByteString end) {
  static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  static final Span ALL = new Span(ZERO, ZERO);

  static Span of(ByteString key) {
    return new Span(key, ByteString.EMPTY);
  }

  /** The keys with a prefix, whose last byte is not 0xff. */
  static Span below(ByteString prefix) {
    byte[] end = prefix.toByteArray();
    end[end.length - 1]++;
    return new Span(prefix, ByteString.copyFrom(end));
  }

  static Span below(String prefix) {
    return below(ByteString.copyFromUtf8(prefix));
  }

  /** The order of keys; much faster for long ones than protobuf's comparator. */
  static int compare(ByteString a, ByteString b) {
    int at = a.asReadOnlyByteBuffer().mismatch(b.asReadOnlyByteBuffer());
    return at < 0 || at == Math.min(a.size(), b.size())
        ? Integer.compare(a.size(), b.size())
        : Byte.compareUnsigned(a.byteAt(at), b.byteAt(at));
  }

  boolean contains(ByteString other) {
    return end.isEmpty()
        ? key.equals(other)
        : compare(key, other) <= 0 && (end.equals(ZERO) || compare(other, end) < 0);
  }

  <V> NavigableMap<ByteString, V> in(NavigableMap<ByteString, V> map) {
    if (end.equals(ZERO)) {
      return map.tailMap(key, true);
    }
    return compare(key, end) < 0
        ? map.subMap(key, true, end, false)
        : map.subMap(key, true, key, end.isEmpty());
  }

  RangeRequest.Builder range() {
    return RangeRequest.newBuilder().setKey(key).setRangeEnd(end);
  }

  DeleteRangeRequest.Builder delete() {
    return DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(end);
  }
}
