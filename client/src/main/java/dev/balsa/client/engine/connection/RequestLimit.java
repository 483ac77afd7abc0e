package dev.balsa.client.engine.connection;

import io.grpc.Metadata;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Predicts when nginx ends a connection. By default it does so after 1,000 requests and without a
 * warning, which leaves the outcome of the writes on their way unknown. Thread-safe.
 */
public final class RequestLimit {

  private static final Metadata.Key<String> SERVER =
      Metadata.Key.of("server", Metadata.ASCII_STRING_MARSHALLER);

  /** Leaves room for probes, streams, and the requests that are just being sent. */
  private static final int MAX_REQUESTS = 900;

  private final AtomicInteger requests = new AtomicInteger();
  private volatile boolean answered;
  private volatile boolean nginx;

  /**
   * @param previous that of the last connection to the address; null for none. A burst can reach
   *     the limit before the first answer names the server.
   */
  RequestLimit(RequestLimit previous) {
    nginx = previous != null && previous.nginx;
  }

  /** Notes the headers of a response. */
  public void received(Metadata headers) {
    if (!answered) {
      String server = String.valueOf(headers.get(SERVER));
      nginx = server.startsWith("nginx") || server.startsWith("openresty");
      answered = true;
    }
  }

  /** Counts a request, and returns whether the connection is near its end. */
  public boolean isReachedAfterRequest() {
    return (nginx || !answered) && requests.incrementAndGet() >= MAX_REQUESTS && nginx;
  }
}
