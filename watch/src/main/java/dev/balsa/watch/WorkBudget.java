package dev.balsa.watch;

/** The remaining amount of work for one call. */
final class WorkBudget {

  private long units;
  private long bytes;
  private boolean extended;

  WorkBudget(long units, long bytes) {
    this.units = units;
    this.bytes = bytes;
  }

  void charge(long usedUnits, long usedBytes) {
    units -= usedUnits;
    bytes -= usedBytes;
  }

  /** Allows more work, once. */
  void extend(long moreUnits, long moreBytes) {
    if (!extended && moreBytes > 0) {
      extended = true;
      charge(-moreUnits, -moreBytes);
    }
  }

  boolean isLeft() {
    return units > 0 && bytes > 0;
  }
}
