package dev.balsa.jepsen.sweep;

import dev.balsa.jepsen.sweep.Failure.Span;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Records the points of one trial, or fails one of them. Thread-safe. */
final class Injector implements FileHook.Listener {

  /** A member cannot answer while the heap is full, so that has to end by itself. */
  private static final Duration FULL_HEAP = Duration.ofMillis(500);

  /** Expects to fail, and would hide the first real allocation of its task. */
  private static final String HEAP_PROBE = "HeapProbe.hasRoom";

  private final String directory;

  /** Null to record the points, as is {@link #failure}. */
  private final Point target;

  private final Failure failure;

  /** Runs the trial, and may look at the member's files. */
  private final Thread observer = Thread.currentThread();

  private final Set<Point> points = new LinkedHashSet<>();
  private final Set<String> seenSites = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean fired = new AtomicBoolean();

  private volatile boolean armed;
  private volatile long firedNanos;
  private volatile long lastFileCallNanos;
  private volatile String failedFile = "";

  /**
   * @param directory has all files of the member
   */
  Injector(Path directory, Point target, Failure failure) {
    this.directory = directory.toString();
    this.target = target;
    this.failure = failure;
  }

  /** Begins the part of the scenario that is swept. */
  void arm() {
    lastFileCallNanos = System.nanoTime();
    armed = true;
    FileHook.enable(target == null || !target.isAllocation());
  }

  /** Ends the failure. */
  void disarm() {
    armed = false;
    FileHook.enable(false);
  }

  boolean hasFired() {
    return fired.get();
  }

  /** Whether the point has failed at least this long ago. */
  boolean hasFiredBefore(Duration time) {
    return hasFired() && System.nanoTime() - firedNanos > time.toNanos();
  }

  /** Whether the member has not touched a file for this long. */
  boolean isQuietFor(Duration time) {
    return System.nanoTime() - lastFileCallNanos > time.toNanos();
  }

  /** Waits until allocations succeed again. */
  void awaitHeap() {
    if (hasFired() && target.isAllocation() && failure.span() == Span.LASTING) {
      Waiting.until(Waiting.HANG, () -> hasFiredBefore(FULL_HEAP));
    }
  }

  synchronized List<Point> points() {
    return List.copyOf(points);
  }

  private synchronized void record(Point point) {
    points.add(point);
  }

  @Override
  public int before(String call, String path) {
    if (!armed || Thread.currentThread().equals(observer) || !path.startsWith(directory)) {
      return 0;
    }
    lastFileCallNanos = System.nanoTime();
    String file = "." + path.substring(directory.length()).replace(' ', '-');
    if (target == null) {
      record(Point.ofCall(call, file));
      return 0;
    }
    return fails(call, file) ? failure.cause().errno : 0;
  }

  private boolean fails(String call, String file) {
    if (hasFired()) {
      return switch (failure.span()) {
        case ONCE -> false;
        case SECTOR -> call.equals(target.call()) && file.equals(failedFile);
        case LASTING -> failure.cause().affects(call);
      };
    } else if (target.isCall(call, file)) {
      failedFile = file;
      return fire();
    }
    return false;
  }

  private boolean fire() {
    firedNanos = System.nanoTime();
    return fired.compareAndSet(false, true);
  }

  /** Called at each allocation on a thread of the member. */
  void allocating(String site) {
    if (!armed) {
      return;
    } else if (target == null) {
      if (!site.equals(HEAP_PROBE)
          && seenSites.add(Thread.currentThread().getName() + site)
          && !initializesClass()) {
        record(Point.ofAllocation(site));
      }
    } else if (target.isAllocation() && isHeapFull(site)) {
      throw new OutOfMemoryError("Java heap space");
    }
  }

  private boolean isHeapFull(String site) {
    if (hasFired()) {
      return failure.span() == Span.LASTING && !hasFiredBefore(FULL_HEAP) && !initializesClass();
    }
    return site.equals(target.target())
        && Point.ofAllocation(site).equals(target)
        && !initializesClass()
        && fire();
  }

  /** The JVM never retries a failed initialization, which would spoil all later trials. */
  private static boolean initializesClass() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
  }
}
