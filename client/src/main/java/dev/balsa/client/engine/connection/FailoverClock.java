package dev.balsa.client.engine.connection;

import java.time.Duration;

/**
 * The time by which the client judges servers, and the policy that fits their latency. It counts
 * the timer's ticks, so a pause of this process is one tick long and makes no server look late.
 * Only the timer advances it; any thread may use it.
 */
public final class FailoverClock {

  public static final long TICK_MILLIS = 100;

  private volatile long now;
  private volatile FailoverPolicy policy;

  /** A race may lose a sample, which only makes the estimate a little coarser. */
  private volatile long quickest = FailoverPolicy.NEVER;

  /** When the latest request that a quorum has answered was sent. A race may lose an update. */
  private volatile long lastProofSentAt = FailoverPolicy.NEVER;

  /** Written only if it changes, which it does about once a tick. */
  private volatile AnsweredWrite lastWrite =
      new AnsweredWrite(FailoverPolicy.NEVER, FailoverPolicy.NEVER);

  private record AnsweredWrite(long sentAt, long answeredAt) {}

  FailoverClock(Duration silenceLimit) {
    policy = new FailoverPolicy(silenceLimit.toMillis(), 0);
  }

  public long now() {
    return now;
  }

  /** Returns the time since a reading of this clock; NEVER for NEVER. */
  public long since(long reading) {
    return reading == FailoverPolicy.NEVER ? FailoverPolicy.NEVER : now - reading;
  }

  public FailoverPolicy policy() {
    return policy;
  }

  /** Notes the latency of an answer that needed a quorum. */
  void answered(long sentAt) {
    long latency = now - sentAt;
    if (quickest == FailoverPolicy.NEVER || latency < quickest) {
      quickest = latency;
    }
    if (sentAt > lastProofSentAt) {
      lastProofSentAt = sentAt;
    }
  }

  /** Whether a quorum has answered a request that was sent later than this, on any connection. */
  boolean hasAnsweredAfter(long sentAt) {
    return lastProofSentAt > sentAt;
  }

  /** Notes the answer to an attempt of a write. */
  public void writeAnswered(long sentAt) {
    AnsweredWrite last = lastWrite;
    long tick = now;
    if (sentAt > last.sentAt() || (sentAt == last.sentAt() && tick != last.answeredAt())) {
      lastWrite = new AnsweredWrite(sentAt, tick);
    }
  }

  /** Whether a write that was sent later than this has been answered. */
  boolean hasAnsweredWriteAfter(long sentAt) {
    return lastWrite.sentAt() > sentAt;
  }

  /** See {@link FailoverPolicy#writeAllowance}. */
  long writeAllowance(long sentAt) {
    AnsweredWrite last = lastWrite;
    return policy.writeAllowance(last.answeredAt() - last.sentAt(), sentAt - last.answeredAt());
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // written only by the timer
  void tick() {
    now = now + TICK_MILLIS;
    policy = policy.after(quickest);
    quickest = FailoverPolicy.NEVER;
  }
}
