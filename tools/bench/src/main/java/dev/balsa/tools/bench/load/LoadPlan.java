package dev.balsa.tools.bench.load;

import java.util.List;

/**
 * Describes a load.
 *
 * @param endpoints {@code host:port} of the servers; connections are assigned to them in rotation
 * @param inFlight number of requests in flight over all connections
 * @param threads number of event-loop threads that share the connections
 * @param rate requests per second over all connections, on a fixed schedule; 0: as many as are
 *     answered
 * @param seconds measured duration
 * @param warmupSeconds duration of the load before that
 * @param count ends after this number of requests instead of a duration; 0: limited by time
 * @param random whether keys are chosen at random instead of in order
 * @param serverPids the server processes whose processor time is measured; empty: none
 */
public record LoadPlan(
    List<String> endpoints,
    int connections,
    int inFlight,
    int threads,
    double rate,
    double seconds,
    double warmupSeconds,
    long count,
    String prefix,
    long keys,
    int keyBytes,
    int valueBytes,
    boolean random,
    List<Long> serverPids) {

  /** Rejects invalid combinations. */
  public LoadPlan {
    if (inFlight < connections) {
      throw new IllegalArgumentException(
          "--in-flight is the total over all connections and must be at least --connections"
              + " ("
              + connections
              + ")");
    }
  }
}
