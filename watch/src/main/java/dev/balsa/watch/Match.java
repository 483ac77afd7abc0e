package dev.balsa.watch;

import java.util.Arrays;

/** The events of the change being published that a group matches. */
final class Match {

  final WatcherGroup group;
  private int[] positions = new int[4];
  private int size;
  private long heapBytes;
  private boolean large;

  Match(WatcherGroup group) {
    this.group = group;
  }

  /** Adds an event, unless the events are too large for a batch already. */
  void add(int position, long eventBytes, long maxBytes) {
    heapBytes += eventBytes;
    large |= size > 0 && heapBytes > maxBytes;
    if (large) {
      return;
    }
    if (size == positions.length) {
      positions = Arrays.copyOf(positions, size * 2);
    }
    positions[size++] = position;
  }

  int size() {
    return size;
  }

  int position(int i) {
    return positions[i];
  }

  /**
   * Whether the events have to be sent as a {@link LargeRevision}; their positions are unknown
   * then.
   */
  boolean isLarge() {
    return large;
  }
}
