package dev.balsa.raft.node;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates request ids that are unique in the cluster.
 *
 * <pre>
 *   member id (low 2 bytes) | counter (6 bytes) with a random start value at each start
 * </pre>
 *
 * <p>An entry from before a restart must not answer a request that was made after it. A clock
 * cannot prevent that, because it may be set back; a random start value can. A crash leaves at most
 * 2^14 requests (by default) whose entries may still be applied, with consecutive ids. Even if a
 * million (2^20) new requests are made before the last of them is applied, the two ranges overlap
 * with a probability of about 2^20 / 2^48, one in 270 million crashes. The same holds for members
 * whose ids end in the same two bytes.
 */
final class RequestIds {

  private static final int MEMBER_SHIFT = 48;
  private static final long LOW_MASK = (1L << MEMBER_SHIFT) - 1;

  private final long prefix;
  private final AtomicLong low;

  /**
   * @param start a random number out of all longs
   */
  RequestIds(long memberId, long start) {
    this.prefix = memberId << MEMBER_SHIFT;
    this.low = new AtomicLong(start);
  }

  long next() {
    return prefix | (low.incrementAndGet() & LOW_MASK);
  }
}
