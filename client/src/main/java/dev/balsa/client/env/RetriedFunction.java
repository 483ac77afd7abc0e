package dev.balsa.client.env;

import java.util.function.Supplier;

/**
 * One run of an application's function that may run again. A write from there would be repeated
 * with it, and would stay if the call fails, so every client refuses it.
 */
public final class RetriedFunction {

  /** The function that this thread is in; unbound or null for none. */
  private static final ScopedValue<RetriedFunction> CURRENT = ScopedValue.newInstance();

  private final String call;
  private volatile boolean returned;

  private RetriedFunction(String call) {
    this.call = call;
  }

  /**
   * Runs a function on this thread.
   *
   * @param call such as "compute"
   */
  public static <T> T run(String call, Supplier<T> function) {
    RetriedFunction run = new RetriedFunction(call);
    try {
      return ScopedValue.where(CURRENT, run).call(function::get);
    } finally {
      run.returned = true;
    }
  }

  /** Returns the function that this thread is in; null for none. */
  public static RetriedFunction current() {
    RetriedFunction run = CURRENT.isBound() ? CURRENT.get() : null;
    return run == null || run.returned ? null : run;
  }

  /**
   * Runs the callbacks of a read that this function has sent. They are part of it until it returns.
   */
  public void resume(Runnable callbacks) {
    ScopedValue.where(CURRENT, this).run(callbacks);
  }

  /** Runs work that is not part of a function, although it may have got that function's thread. */
  public static void runOutside(Runnable work) {
    if (CURRENT.isBound()) {
      ScopedValue.where(CURRENT, null).run(work);
    } else {
      work.run();
    }
  }

  /**
   * Precedes each write. A call of several steps checks before its first, so that it throws at once
   * and changes nothing.
   */
  public static void refuseWrite() {
    RetriedFunction run = current();
    if (run != null) {
      throw new IllegalStateException(
          ("the function of %s may run again, and would then repeat this write: make all writes"
                  + " through the tx of one Stm, or move this call out of the function")
              .formatted(run.call));
    }
  }
}
