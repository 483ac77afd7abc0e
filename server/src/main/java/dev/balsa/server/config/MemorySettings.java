package dev.balsa.server.config;

import dev.balsa.server.platform.memory.JvmHeap;
import dev.balsa.server.platform.memory.MemoryPlan;
import java.util.List;

/** Turns the settings for memory into a {@link MemoryPlan}. */
public final class MemorySettings {

  /** The names of the flags on which a plan depends. */
  public static final List<String> FLAGS =
      List.of(
          LimitSettings.MEMORY_BUDGET_BYTES.name(),
          LimitSettings.HEAP_SHARE_BYTES.name(),
          LimitSettings.MAX_REQUEST_BYTES.name());

  private MemorySettings() {}

  /**
   * The plan of a member in this JVM.
   *
   * @throws ConfigException if a size that the operator has set cannot be kept
   */
  public static MemoryPlan plan(BalsaConfig config) {
    return plan(config, JvmHeap.maxBytes());
  }

  static MemoryPlan plan(BalsaConfig config, long heapBytes) {
    long budget = withinHeap(config, LimitSettings.MEMORY_BUDGET_BYTES, heapBytes);
    long share = withinHeap(config, LimitSettings.HEAP_SHARE_BYTES, heapBytes);
    int guests = Math.toIntExact(config.get(DerivedSettings.EMBEDDED_MEMBERS));
    if (share == 0 && budget == 0 && config.isGiven(LimitSettings.HEAP_SHARE_BYTES)) {
      share = MemoryPlan.ofServer(heapBytes).shareBytes(); // so a given 0 also works when embedded
    }
    int maxRequestBytes = config.get(LimitSettings.MAX_REQUEST_BYTES);
    MemoryPlan plan =
        MemoryPlan.of(new MemoryPlan.Input(heapBytes, guests, budget, share, maxRequestBytes));
    int members = Math.max(1, guests);
    if (budget > 0 && members * plan.budgetBytes() > budget) {
      // A share that is not set grows with the budget, up to half of it.
      long needed =
          members * (share > 0 ? plan.budgetBytes() : 2 * (plan.budgetBytes() - plan.shareBytes()));
      throw new ConfigException(
          "--balsa-memory-budget-bytes is %s bytes, which is too little: raise it to %s (%s MiB)%s%s"
              .formatted(
                  budget,
                  needed,
                  (needed + (1 << 20) - 1) >> 20,
                  share > 0 ? ", or lower --balsa-heap-share-bytes" : "",
                  config.isGiven(LimitSettings.MAX_REQUEST_BYTES)
                      ? ", or lower --max-request-bytes"
                      : ""));
    }
    return plan;
  }

  private static long withinHeap(BalsaConfig config, Setting<Long> setting, long heapBytes) {
    long bytes = config.get(setting);
    if (bytes > heapBytes) {
      throw new ConfigException(
          "--%s is %s MiB, but the Java heap has only %s MiB: lower it, or raise -Xmx"
              .formatted(setting.name(), bytes >> 20, heapBytes >> 20));
    }
    return bytes;
  }
}
