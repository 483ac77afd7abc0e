package dev.balsa.tools.clients;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;

/** The total allocation of this process's threads at one time. */
final class Allocation {
  private static final com.sun.management.ThreadMXBean THREADS =
      (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final Map<Long, Long> byThread = new HashMap<>();

  private Allocation() {}

  static Allocation now() {
    Allocation now = new Allocation();
    long[] threads = THREADS.getAllThreadIds();
    long[] bytes = THREADS.getThreadAllocatedBytes(threads);
    for (int i = 0; i < threads.length; i++) {
      now.byThread.put(threads[i], Math.max(0, bytes[i]));
    }
    return now;
  }

  /** Counts only threads that still exist; allocations of ended threads are missing. */
  long bytesSince() {
    long sum = 0;
    for (Map.Entry<Long, Long> thread : now().byThread.entrySet()) {
      sum += thread.getValue() - byThread.getOrDefault(thread.getKey(), 0L);
    }
    return sum;
  }
}
