package dev.balsa.server.api.calls;

import java.io.IOException;

/** The implementation of one unary method. */
@FunctionalInterface
public interface UnaryMethod {
  /**
   * Starts serving a request and returns without blocking; the call is answered or failed once, now
   * or later, on any thread.
   *
   * @param request the request's bytes
   * @throws IOException if the request cannot be parsed
   */
  void serve(byte[] request, UnaryCall call) throws IOException;

  /** Like {@link #serve}, but an exception fails the call. */
  default void serveOrFail(byte[] request, UnaryCall call) {
    try {
      serve(request, call);
    } catch (IOException e) {
      call.fail(StatusMapper.malformed(e));
    } catch (RuntimeException e) {
      call.fail(StatusMapper.of(e));
    }
  }
}
