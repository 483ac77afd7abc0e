package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.LoadPlan;
import java.util.List;

/**
 * A load for servers that were started for it.
 *
 * @param inFlight number of requests in flight over all connections
 * @param rate requests per second; 0: as many as are answered
 * @param prefix of its keys, which have 16 bytes
 */
public record ServerLoad(
    int connections, int inFlight, double rate, String prefix, long keys, int valueBytes) {
  private static final int KEY_BYTES = 16;

  /** A plan that uses each key once, in order. */
  public LoadPlan once(List<String> endpoints, List<Long> pids) {
    return plan(endpoints, pids, 0, 0, keys);
  }

  /** A plan that uses random keys for a duration. */
  public LoadPlan during(double seconds, double warmup, List<String> endpoints, List<Long> pids) {
    return plan(endpoints, pids, seconds, warmup, 0);
  }

  private LoadPlan plan(
      List<String> endpoints, List<Long> pids, double seconds, double warmup, long count) {
    return new LoadPlan(
        endpoints,
        connections,
        inFlight,
        1,
        rate,
        seconds,
        warmup,
        count,
        prefix,
        keys,
        KEY_BYTES,
        valueBytes,
        count == 0,
        pids);
  }
}
