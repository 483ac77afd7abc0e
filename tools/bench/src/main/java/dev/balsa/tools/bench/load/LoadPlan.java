package dev.balsa.tools.bench.load;

import dev.balsa.tools.bench.wire.Login;
import java.util.List;
import java.util.Optional;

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
 * @param login empty for servers without TLS and users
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
    List<Long> serverPids,
    Optional<Login> login) {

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

  /** A plan for servers without TLS and users. */
  public LoadPlan(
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
    this(
        endpoints,
        connections,
        inFlight,
        threads,
        rate,
        seconds,
        warmupSeconds,
        count,
        prefix,
        keys,
        keyBytes,
        valueBytes,
        random,
        serverPids,
        Optional.empty());
  }

  /** The same load with another login. */
  public LoadPlan with(Optional<Login> other) {
    return new LoadPlan(
        endpoints,
        connections,
        inFlight,
        threads,
        rate,
        seconds,
        warmupSeconds,
        count,
        prefix,
        keys,
        keyBytes,
        valueBytes,
        random,
        serverPids,
        other);
  }
}
