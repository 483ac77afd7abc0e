package dev.balsa.client;

/**
 * Ends a watch whose cluster was restored from a backup or replaced by another one, so that events
 * it has delivered may no longer be true. As after a compaction, read the keys again and watch from
 * the read's revision plus one. That revision may be lower than those seen before.
 */
public final class ClusterRestoredException extends CompactedException {

  private static final long serialVersionUID = 1L;

  ClusterRestoredException(String message, Throwable cause) {
    super(message, 0, cause);
  }

  @Override
  BalsaException copy() {
    return new ClusterRestoredException(getMessage(), reason());
  }
}
