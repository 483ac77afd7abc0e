package dev.balsa.api;

import io.grpc.Context;

/**
 * Implemented by an interceptor that needs something from the caller's thread, because another
 * thread sends a request that has had to wait. For Balsa's own use.
 */
public interface CallerContext {
  /** Is true in the context of a request with which the client only checks a member. */
  Context.Key<Boolean> PROBE = Context.keyWithDefault("balsa-probe", false);

  /** Returns the context for all attempts of a request. Called on the thread that makes it. */
  Context capture(Context current);
}
