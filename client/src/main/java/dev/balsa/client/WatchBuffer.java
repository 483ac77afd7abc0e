package dev.balsa.client;

import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.LongConsumer;

/** The calls that wait for the listener of a {@link Watcher}. Thread-safe. */
final class WatchBuffer implements BufferLimit.Buffer {

  /** One watch pauses at this size, so that a slow listener rarely has to read anything twice. */
  private static final long MAX_BYTES = 8 << 20;

  /**
   * A pending call.
   *
   * @param from the revision from which a watch would bring it again; 0 if it cannot be dropped
   * @param isBatch whether it needs demand
   */
  record Signal(Runnable delivery, long from, long bytes, boolean isBatch) {
    Signal(Runnable delivery) {
      this(delivery, 0, 0, false);
    }
  }

  private final BufferLimit limit;
  private final LongConsumer trim;
  private final Signal resume;

  // Guarded by this. An ArrayDeque that fails to grow would lose its content.
  private final Deque<Signal> signals = new ConcurrentLinkedDeque<>();
  private long bytes;
  private long since;
  private long demand;
  private boolean delivering;
  private boolean closed;
  private boolean paused;
  private long resumeAtBytes;

  /**
   * @param demand how many batches may be delivered before {@link #request} is called
   * @param trim has to call {@link #dropDownTo}, and rewind the watch
   * @param resume is delivered when a paused watch has room again; it has to call {@link #unpause}
   */
  WatchBuffer(BufferLimit limit, long demand, LongConsumer trim, Runnable resume) {
    this.limit = limit;
    this.demand = demand;
    this.trim = trim;
    this.resume = new Signal(resume);
  }

  synchronized void request(long batches) {
    demand = demand + batches < 0 ? Long.MAX_VALUE : demand + batches;
  }

  synchronized void add(Signal signal) {
    if (!closed) {
      signals.add(signal);
      long now = limit.add(signal.bytes());
      since = bytes == 0 ? now : since;
      bytes += signal.bytes();
    }
  }

  @Override
  public synchronized long bytes() {
    return bytes;
  }

  @Override
  public synchronized long since() {
    return since;
  }

  @Override
  public void trimTo(long left) {
    trim.accept(left);
  }

  /** Drops the newest changes, and returns the first revision that is missing; 0 for none. */
  synchronized long dropDownTo(long left) {
    long from = 0;
    for (Iterator<Signal> all = signals.descendingIterator(); bytes > left; ) {
      Signal each = all.next();
      if (each.from() > 0) {
        all.remove();
        release(each.bytes());
        from = each.from();
      }
    }
    return from;
  }

  /** Returns the first revision that waits; {@link Long#MAX_VALUE} for none. */
  synchronized long firstRevision() {
    return signals.stream()
        .mapToLong(Signal::from)
        .filter(from -> from > 0)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  private void release(long freed) {
    bytes -= freed;
    limit.release(freed);
  }

  synchronized boolean isFull() {
    return bytes > MAX_BYTES;
  }

  synchronized boolean isPaused() {
    return paused;
  }

  /** Has the watch resumed when half of what is waiting now has been delivered. */
  synchronized void pause() {
    paused = true;
    resumeAtBytes = bytes / 2;
  }

  /** Returns whether it was paused. */
  synchronized boolean unpause() {
    boolean was = paused;
    paused = false;
    return was;
  }

  /** Returns false if there is nothing to deliver, or another thread does it. */
  synchronized boolean beginDelivery() {
    boolean begins = !delivering && (canResume() || canDeliver());
    delivering |= begins;
    return begins;
  }

  private boolean canResume() {
    return paused && demand > 0 && bytes <= resumeAtBytes;
  }

  private boolean canDeliver() {
    Signal next = signals.peek();
    return next != null && (!next.isBatch() || demand > 0);
  }

  /** Returns null at the end of the delivery. */
  synchronized Signal take() {
    if (canResume()) {
      return resume;
    } else if (!canDeliver()) {
      delivering = false;
      return null;
    }
    Signal next = signals.remove();
    release(next.bytes());
    if (next.isBatch() && demand != Long.MAX_VALUE) {
      demand--;
    }
    return next;
  }

  /** Drops all calls, also later ones. */
  void close() {
    synchronized (this) {
      closed = true;
      signals.clear();
      release(bytes);
    }
    limit.unregister(this);
  }
}
