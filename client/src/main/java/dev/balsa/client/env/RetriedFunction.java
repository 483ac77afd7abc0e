package dev.balsa.client.env;

import java.util.function.Supplier;

/**
 * Marks the thread of an application's function that may run again. A write from there would be
 * repeated with it, and would stay if the call fails, so every client refuses it.
 */
public final class RetriedFunction {

  /** The call whose function this thread is in; null for none. */
  private static final ThreadLocal<String> CALL = new ThreadLocal<>();

  private RetriedFunction() {}

  /**
   * Runs a function on this thread.
   *
   * @param call such as "compute"
   */
  public static <T> T run(String call, Supplier<T> function) {
    String outer = CALL.get();
    CALL.set(call);
    try {
      return function.get();
    } finally {
      CALL.set(outer);
    }
  }

  /** Runs work that is not part of a function, although it may have got that function's thread. */
  public static void runOutside(Runnable work) {
    String outer = CALL.get();
    if (outer != null) {
      CALL.set(null);
    }
    try {
      work.run();
    } finally {
      if (outer != null) {
        CALL.set(outer);
      }
    }
  }

  /**
   * Precedes each write. A call of several steps checks before its first, so that it throws at once
   * and changes nothing.
   */
  public static void refuseWrite() {
    String call = CALL.get();
    if (call != null) {
      throw new IllegalStateException(
          ("the function of %s may run again, and would then repeat this write: make all writes"
                  + " through the tx of one Stm, or move this call out of the function")
              .formatted(call));
    }
  }
}
