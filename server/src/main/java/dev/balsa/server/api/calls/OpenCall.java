package dev.balsa.server.api.calls;

import dev.balsa.server.platform.errors.EtcdError;
import java.util.function.Supplier;

/** A unary or streaming call that may have to wait in a queue of the member. */
public interface OpenCall {

  /**
   * Keeps the call's next step until the call ends, and supplies null from then on. A queue holds
   * only the supplier: the request of a cancelled call no longer counts towards any limit, so it
   * must not stay in memory. One step waits at a time.
   */
  <T> Supplier<T> whileOpen(T step);

  /** Ends the call with an error. */
  void fail(EtcdError error);
}
