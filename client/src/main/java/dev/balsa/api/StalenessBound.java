package dev.balsa.api;

import com.google.protobuf.UnknownFieldSet;
import java.time.Duration;
import java.util.List;

/**
 * How stale the data may be from which a member answers a {@link RangeRequest}, as field {@code
 * uint64 max_staleness_nanos = 1000}. etcd has no such field: its members ignore it, and answer
 * with a linearizable read.
 */
public final class StalenessBound {

  private static final int NUMBER = 1_000;

  private StalenessBound() {}

  /** Sets the bound; replaces an earlier one. */
  public static void set(RangeRequest.Builder request, Duration bound) {
    UnknownFieldSet.Field nanos =
        UnknownFieldSet.Field.newBuilder().addVarint(Math.max(0, saturatedNanos(bound))).build();
    request.setUnknownFields(UnknownFieldSet.newBuilder().addField(NUMBER, nanos).build());
  }

  private static long saturatedNanos(Duration bound) {
    try {
      return bound.toNanos();
    } catch (ArithmeticException tooLong) {
      return Long.MAX_VALUE;
    }
  }

  /** Returns the bound in nanoseconds; 0 if there is none. */
  public static long nanosOf(RangeRequest request) {
    if (request
        .getUnknownFields()
        .equals(UnknownFieldSet.getDefaultInstance())) { // as in most requests
      return 0;
    }
    List<Long> bounds = request.getUnknownFields().getField(NUMBER).getVarintList();
    return bounds.isEmpty() ? 0 : bounds.get(bounds.size() - 1);
  }
}
