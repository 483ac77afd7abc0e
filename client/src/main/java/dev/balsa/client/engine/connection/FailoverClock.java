package dev.balsa.client.engine.connection;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.Recovery;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The time by which the client judges servers, and the policy that fits their latency. It counts
 * ticks, so a pause of this process is one tick long and makes no server look late. Thread-safe.
 *
 * <p>Ticks that nothing needs are counted, but skipped. So work that waits for an answer calls
 * {@link #wake} when it begins, and at each tick.
 */
public final class FailoverClock {

  public static final long TICK_MILLIS = 100;

  /** Some failures wake nothing, such as the death of an event loop. */
  private static final long MAX_SLEEP_MILLIS = 2_000;

  private final ClientSettings settings;
  private final ClientTimer timer;
  private final Runnable onTick;
  private final Consumer<FailoverClock> resume = FailoverClock::resume;
  private final AtomicReference<Tick> lastTick = new AtomicReference<>(new Tick(0, 0, 0));
  private volatile boolean needed = true;
  private volatile FailoverPolicy policy;

  /** A race may lose a sample, which only makes the estimate a little coarser. */
  private volatile long quickest = FailoverPolicy.NEVER;

  /** When the latest request that a quorum has answered was sent. A race may lose an update. */
  private volatile long lastProofSentAt = FailoverPolicy.NEVER;

  /** Written only if it changes, which it does about once a tick. */
  private volatile AnsweredWrite lastWrite =
      new AnsweredWrite(FailoverPolicy.NEVER, FailoverPolicy.NEVER);

  // Used only by the timer.
  private long finishedAt;
  private long dueAt;

  private record AnsweredWrite(long sentAt, long answeredAt) {}

  /** A tick that has run, and for how long the following ones may be skipped. */
  private record Tick(long at, long nanos, long skip) {}

  FailoverClock(ClientSettings settings, ClientTimer timer, Runnable onTick) {
    this.settings = settings;
    this.timer = timer;
    this.onTick = onTick;
    policy = new FailoverPolicy(settings.silenceLimit().toMillis(), 0);
  }

  public long now() {
    Tick last = lastTick.get();
    return last.skip() == 0 ? last.at() : last.at() + Math.min(last.skip(), floor(elapsed(last)));
  }

  /** Returns the time since a reading of this clock; NEVER for NEVER. */
  public long since(long reading) {
    return reading == FailoverPolicy.NEVER ? FailoverPolicy.NEVER : now() - reading;
  }

  public FailoverPolicy policy() {
    return policy;
  }

  /** Notes the latency of an answer that needed a quorum. */
  void answered(long sentAt) {
    long latency = now() - sentAt;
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
    long tick = now();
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

  void start() {
    schedule(0, TICK_MILLIS);
  }

  /** Has the next tick run. Never throws. */
  public void wake() {
    if (!needed) {
      needed = true;
      Recovery.run(resume, this);
    }
  }

  /** Has a tick run at this time. Called at each tick, and holds only until the next one. */
  public void wakeAt(long time) {
    dueAt = Math.min(dueAt, time);
  }

  private void resume() {
    Tick last = lastTick.get();
    long elapsed = last.skip() == 0 ? 0 : elapsed(last);
    if (elapsed < last.skip()) {
      schedule(last.at(), TICK_MILLIS - elapsed % TICK_MILLIS);
      lastTick.compareAndSet(last, new Tick(last.at(), last.nanos(), floor(elapsed)));
    }
  }

  private void schedule(long previous, long millis) {
    ClientTimer.Alarm ignored = timer.after(MILLISECONDS.toNanos(millis), () -> tick(previous));
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // written only by the timer
  private void tick(long previous) {
    if (previous < finishedAt) {
      return; // an earlier alarm has run this tick
    }
    long now = now() + TICK_MILLIS;
    for (long each = lastTick.getAndSet(new Tick(now, 0, 0)).at();
        each < now;
        each += TICK_MILLIS) {
      policy = policy.after(quickest);
      quickest = FailoverPolicy.NEVER;
    }
    dueAt = now + MAX_SLEEP_MILLIS;
    onTick.run();
    long skip = needed ? 0 : floor(Math.max(0, dueAt - now - 1));
    Tick ended = new Tick(now, settings.environment().nanoTime(), skip);
    schedule(now, skip + TICK_MILLIS);
    finishedAt = now;
    lastTick.set(ended);
    if (needed) {
      needed = false;
      Recovery.run(resume, this); // another thread may have called wake() just now
    }
  }

  private long elapsed(Tick since) {
    return NANOSECONDS.toMillis(settings.environment().nanoTime() - since.nanos());
  }

  private static long floor(long millis) {
    return millis - millis % TICK_MILLIS;
  }
}
