package dev.balsa.server.member.leases;

import java.util.function.LongUnaryOperator;

/** Inherited leases that are all renewed in memory. */
record FixedTerms(LongUnaryOperator nanosLeft) implements InheritedLeases.Terms {

  @Override
  public long leftNanos(long id) {
    return nanosLeft.applyAsLong(id);
  }

  @Override
  public boolean isCheckpointed(long id) {
    return false;
  }

  @Override
  public boolean restartsAll() {
    return true;
  }
}
