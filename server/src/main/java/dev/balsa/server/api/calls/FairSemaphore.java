package dev.balsa.server.api.calls;

import java.util.LinkedHashSet;
import java.util.Set;

/** A semaphore that calls back instead of blocking, in the order of the requests. Thread-safe. */
public final class FairSemaphore {
  private final long capacity;

  // Guarded by this.
  private final Set<Permit> waiting = new LinkedHashSet<>();
  private long used;

  /** Whether a thread runs steps. A step may release a permit, which must not nest the next. */
  private boolean granting;

  public FairSemaphore(long capacity) {
    this.capacity = Math.max(1, capacity);
  }

  public long capacity() {
    return capacity;
  }

  /** A permit that has not been requested yet. One above the capacity is granted alone. */
  public Permit permit(long weight) {
    return new Permit(Math.min(weight, capacity));
  }

  private void grant() {
    synchronized (this) {
      if (granting) {
        return;
      }
      granting = true;
    }
    boolean finished = false;
    try {
      for (Runnable next = takeNext(); next != null; next = takeNext()) {
        next.run();
      }
      finished = true;
    } finally {
      if (!finished) {
        synchronized (this) {
          granting = false;
        }
      }
    }
  }

  private synchronized Runnable takeNext() {
    Permit first = waiting.isEmpty() ? null : waiting.iterator().next();
    if (first == null || used + first.weight > capacity) {
      granting = false;
      return null;
    }
    waiting.remove(first);
    used += first.weight;
    first.held = true;
    return first.whenGranted;
  }

  /** A part of the capacity, for one use. */
  public final class Permit {
    private final long weight;
    private Runnable whenGranted;
    private boolean held;
    private boolean released;

    private Permit(long weight) {
      this.weight = weight;
    }

    /** Runs a short step when the permit is granted: on any thread that uses the semaphore. */
    public void acquire(Runnable step) {
      synchronized (FairSemaphore.this) {
        if (!released) {
          whenGranted = step;
          waiting.add(this);
        }
      }
      grant();
    }

    /** Takes the permit if that needs no wait. */
    public boolean tryAcquire() {
      synchronized (FairSemaphore.this) {
        held = !released && waiting.isEmpty() && used + weight <= capacity;
        used += held ? weight : 0;
        return held;
      }
    }

    /** Returns the permit, or stops waiting for it. Idempotent. */
    public void release() {
      synchronized (FairSemaphore.this) {
        used -= held ? weight : 0;
        held = false;
        released = true;
        whenGranted = null;
        if (waiting.isEmpty()) {
          return;
        }
        waiting.remove(this);
      }
      grant();
    }
  }
}
