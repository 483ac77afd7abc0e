package dev.balsa.client;

import java.util.List;
import java.util.Optional;

/**
 * Decides which waiters in a queue may proceed, depending on the earlier ones that are still there.
 */
interface QueuePolicy {

  /** The value under the key of a reader, which shares the lock with other readers. */
  Bytes SHARING = Bytes.of("shared");

  /**
   * Narrows the read of the earlier waiters, which are returned latest first, to what the decision
   * needs.
   */
  Get read(Get before);

  /** Returns what has to change before this waiter may proceed; empty if it may proceed now. */
  Optional<Watch> awaited(List<KeyValue> before, Bytes queue);

  /**
   * One holder at a time. Each waiter watches its direct predecessor, so that a release wakes only
   * one.
   */
  static QueuePolicy exclusive() {
    return firstOf(1);
  }

  /** Up to {@code permits} holders at a time. */
  static QueuePolicy firstOf(int permits) {
    return new QueuePolicy() {
      @Override
      public Get read(Get before) {
        return before.limit(permits).keysOnly();
      }

      @Override
      public Optional<Watch> awaited(List<KeyValue> before, Bytes queue) {
        if (before.size() < permits) {
          return Optional.empty();
        }
        return Optional.of(
            permits == 1 ? Watch.key(before.get(0).key()) : Watch.range(KeyRange.prefix(queue)));
      }
    };
  }

  /** Shared with other readers, after all earlier writers. */
  static QueuePolicy sharing() {
    return new QueuePolicy() {
      @Override
      public Get read(Get before) {
        return before;
      }

      @Override
      public Optional<Watch> awaited(List<KeyValue> before, Bytes queue) {
        return before.stream()
            .filter(each -> !each.value().equals(SHARING))
            .findFirst()
            .map(each -> Watch.key(each.key()));
      }
    };
  }

  /** Any number of holders, without waiting. */
  static QueuePolicy free() {
    return new QueuePolicy() {
      @Override
      public Get read(Get before) {
        return before.limit(1).keysOnly();
      }

      @Override
      public Optional<Watch> awaited(List<KeyValue> before, Bytes queue) {
        return Optional.empty();
      }
    };
  }
}
