package dev.balsa.client.env;

import java.util.function.Supplier;

/**
 * Marks the thread of an application's function that may run again. A write from there would be
 * repeated with it, and would stay if the call fails, so every client refuses it.
 */
public final class RetriedFunction {

  /** The call whose function this thread is in; unbound or null for none. */
  private static final ScopedValue<String> CALL = ScopedValue.newInstance();

  private RetriedFunction() {}

  /**
   * Runs a function on this thread.
   *
   * @param call such as "compute"
   */
  public static <T> T run(String call, Supplier<T> function) {
    return ScopedValue.where(CALL, call).call(function::get);
  }

  /** Returns the call whose function this thread is in; null for none. */
  public static String current() {
    return CALL.isBound() ? CALL.get() : null;
  }

  /** Runs work that is not part of a function, although it may have got that function's thread. */
  public static void runOutside(Runnable work) {
    if (CALL.isBound()) {
      ScopedValue.where(CALL, null).run(work);
    } else {
      work.run();
    }
  }

  /**
   * Precedes each write. A call of several steps checks before its first, so that it throws at once
   * and changes nothing.
   */
  public static void refuseWrite() {
    String call = current();
    if (call != null) {
      throw new IllegalStateException(
          ("the function of %s may run again, and would then repeat this write: make all writes"
                  + " through the tx of one Stm, or move this call out of the function")
              .formatted(call));
    }
  }
}
