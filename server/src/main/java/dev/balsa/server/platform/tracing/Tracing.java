package dev.balsa.server.platform.tracing;

import io.grpc.Metadata;

/** Records calls as spans. Thread-safe; no method blocks except {@link #close}. */
public interface Tracing extends AutoCloseable {

  /**
   * Begins the trace of a call.
   *
   * @param method its full name, such as {@code etcdserverpb.KV/Put}
   * @param headers may contain the client's span, which becomes the parent
   * @return null if this call is not recorded
   */
  CallTrace begin(String method, Metadata headers);

  /** Sends the remaining spans, for two seconds at most, and ends the exporter's threads. */
  @Override
  void close();
}
